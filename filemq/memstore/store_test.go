package memstore_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

var at = time.Unix(1_700_000_000, 5)

func put(t *testing.T, s *memstore.Store, path, data string) {
	t.Helper()
	if err := s.Put(path, []byte(data), at); err != nil {
		t.Fatal(err)
	}
}

// paths lists the paths of a state. A deleted one has a minus.
func paths(st filemq.State) (list []string) {
	for _, e := range st.Entries {
		if e.Deleted {
			e.Path = "-" + e.Path
		}
		list = append(list, e.Path)
	}
	return list
}

func TestSnapshotIsSortedAndKeepsDeletions(t *testing.T) {
	s := memstore.New(memstore.Options{})
	put(t, s, "b", "")
	put(t, s, "a", "1")
	_ = s.Delete(t.Context(), "b", at)
	_ = s.Delete(t.Context(), "never", at)
	st, err := s.Snapshot(t.Context())
	if got := paths(st); err != nil || !slices.Equal(got, []string{"a", "-b"}) {
		t.Errorf("%v, %v", got, err)
	}
}

func TestChangesListEachPathOnceInOrder(t *testing.T) {
	s := memstore.New(memstore.Options{})
	st, _ := s.Snapshot(t.Context())
	for _, path := range []string{"a", "b", "c", "a"} {
		put(t, s, path, path)
	}
	_ = s.Delete(t.Context(), "b", at)
	news, err := s.Changes(t.Context(), st.Revision)
	if got := paths(news); err != nil || !slices.Equal(got, []string{"c", "a", "-b"}) {
		t.Errorf("%v, %v", got, err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Changes(ended, news.Revision); !errors.Is(err, context.Canceled) {
		t.Errorf("nothing changed, and Changes says %v", err)
	}
	if _, err := s.Changes(t.Context(), 1<<40); !errors.Is(err, filemq.ErrRevision) {
		t.Errorf("of a revision to come: %v", err)
	}
}

func TestTooManyDeletionsAreForgotten(t *testing.T) {
	s := memstore.New(memstore.Options{Deletions: 4})
	st, _ := s.Snapshot(t.Context())
	for i := range 5 {
		path := fmt.Sprint(i)
		put(t, s, path, path)
		_ = s.Delete(t.Context(), path, at)
	}
	if _, err := s.Changes(t.Context(), st.Revision); !errors.Is(err, filemq.ErrRevision) {
		t.Errorf("changes with a gap: %v", err)
	}
	st, _ = s.Snapshot(t.Context())
	if got := paths(st); !slices.Equal(got, []string{"-3", "-4"}) {
		t.Errorf("%v", got)
	}
}

func TestOpenContentDoesNotChange(t *testing.T) {
	s := memstore.New(memstore.Options{})
	put(t, s, "a", "old")
	c, err := s.Open(t.Context(), "a")
	if err != nil {
		t.Fatal(err)
	}
	put(t, s, "a", "newer")
	got, err := io.ReadAll(io.NewSectionReader(c, 0, c.Entry().Size))
	if err != nil || string(got) != "old" {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := s.Open(t.Context(), "b"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("opened nothing: %v", err)
	}
}

// wanted returns the entry of a content as a server would announce it.
func wanted(t *testing.T, path string, data []byte) filemq.Entry {
	t.Helper()
	s := memstore.New(memstore.Options{})
	if err := s.Put(path, data, at); err != nil {
		t.Fatal(err)
	}
	st, _ := s.Snapshot(t.Context())
	return st.Entries[0]
}

func TestPartialResumesInAnyOrder(t *testing.T) {
	s := memstore.New(memstore.Options{})
	data := []byte("0123456789")
	want := wanted(t, "f", data)
	p, err := s.Create(t.Context(), want)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Create(t.Context(), want); !errors.Is(err, filemq.ErrBusy) {
		t.Errorf("two at a time: %v", err)
	}
	for _, span := range [][2]int64{{7, 10}, {0, 2}, {5, 7}} {
		if _, err := p.WriteAt(data[span[0]:span[1]], span[0]); err != nil {
			t.Fatal(err)
		}
	}
	_ = p.Close()
	if _, ok := s.Get("f"); ok {
		t.Error("what is not whole has its name")
	}
	begun, _ := s.Partials(t.Context())
	spans := []filemq.Span{{Start: 0, End: 2}, {Start: 5, End: 10}}
	if len(begun) != 1 || !slices.Equal(begun[0].Have, spans) {
		t.Fatalf("%+v", begun)
	}
	p, _ = s.Create(t.Context(), want)
	buf := make([]byte, 3)
	if n, err := p.ReadAt(buf, 1); n != 1 || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("read %d bytes, %v", n, err)
	}
	_, _ = p.WriteAt(data[2:5], 2)
	got, err := p.Commit(t.Context(), want)
	if back, _ := s.Get("f"); err != nil || got != want || !bytes.Equal(back, data) {
		t.Errorf("%v, %q, %v", got, back, err)
	}
	if _, err := p.WriteAt(data, 0); !errors.Is(err, filemq.ErrEnded) {
		t.Errorf("written after Commit: %v", err)
	}
}

func TestUnexpectedContentIsDropped(t *testing.T) {
	for _, c := range []struct {
		name string
		data string
		is   func(*filemq.Entry)
	}{
		{"digest", "0123456780", func(*filemq.Entry) {}},
		{"short", "012345678", func(*filemq.Entry) {}},
		{"other size", "0123456789", func(e *filemq.Entry) { e.Size = 9 }},
	} {
		s := memstore.New(memstore.Options{})
		want := wanted(t, "f", []byte("0123456789"))
		p, _ := s.Create(t.Context(), want)
		_, _ = p.WriteAt([]byte(c.data), 0)
		c.is(&want)
		_, err := p.Commit(t.Context(), want)
		begun, _ := s.Partials(t.Context())
		if _, ok := s.Get("f"); !errors.Is(err, filemq.ErrContent) || ok || len(begun) > 0 {
			t.Errorf("%s: %v, there: %v, begun: %v", c.name, err, ok, begun)
		}
	}
}

func TestUnknownSizeCannotBeResumed(t *testing.T) {
	s := memstore.New(memstore.Options{})
	for range 2 {
		p, err := s.Create(t.Context(), filemq.Entry{Path: "f", Size: filemq.Unknown})
		if err != nil || len(p.Have()) > 0 {
			t.Fatalf("%v", err)
		}
		_, _ = p.WriteAt([]byte("x"), 0)
		_ = p.Close()
	}
	p, _ := s.Create(t.Context(), filemq.Entry{Path: "f", Size: filemq.Unknown})
	if got, err := p.Commit(t.Context(), filemq.Entry{Path: "f", Size: 0}); err != nil || got.SHA1.String()[:8] != "DA39A3EE" {
		t.Errorf("%v, %v", got, err)
	}
}

func TestRefusals(t *testing.T) {
	s := memstore.New(memstore.Options{Bytes: 10})
	put(t, s, "dir/f", "123")
	for _, c := range []struct {
		path string
		size int64
		want error
	}{
		{"../f", 1, engine.ErrName},
		{"dir", 1, fs.ErrExist},
		{"dir/f/g", 1, fs.ErrExist},
		{"g", 8, filemq.ErrFull},
	} {
		if _, err := s.Create(t.Context(), filemq.Entry{Path: c.path, Size: c.size}); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.path, err, c.want)
		}
	}
	p, _ := s.Create(t.Context(), filemq.Entry{Path: "g", Size: filemq.Unknown})
	if _, err := p.WriteAt(make([]byte, 8), 0); !errors.Is(err, filemq.ErrFull) {
		t.Errorf("over the bound: %v", err)
	}
	_ = p.Discard()
	put(t, s, "g", "1234567")
}
