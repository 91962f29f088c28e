package storetest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
)

func (s *suite) names() {
	for _, name := range []string{
		"", "/", ".", "..", "../x", "a/../x", "a/..", "/etc/x", "a//b", "a/", "a/./b", "a\x00b", "a\nb", "\xff",
		strings.Repeat("x", engine.MaxSegment+1), strings.Repeat("x/", engine.MaxName),
	} {
		_, err := s.Store.Create(s.Context(), entry(name, nil))
		s.is(err, engine.ErrName, "Create")
		_, err = s.Store.Open(s.Context(), name)
		s.is(err, engine.ErrName, "Open")
		s.is(s.Store.Delete(s.Context(), name, at), engine.ErrName, "Delete")
	}
	for _, name := range []string{"a b", "ä/ö/日本.txt", "x..y", "-", "a.b.c/d"} {
		s.deliver(name, digits)
		s.holds(name, digits)
	}
}

func (s *suite) fileAndDir() {
	s.deliver("dir/file", digits)
	for _, name := range []string{"dir", "dir/file/x", "dir/file/x/y"} {
		_, err := s.Store.Create(s.Context(), entry(name, digits))
		s.is(err, fs.ErrExist, "Create "+name)
	}
	s.holds("dir/file", digits)
	s.must(s.Store.Delete(s.Context(), "dir/file", at))
	s.deliver("dir", digits)
	s.holds("dir", digits)

	// A directory appears with the name of a file that is arriving.
	p := s.create(entry("new", digits))
	s.write(p, digits, 0, 10)
	s.deliver("new/file", digits)
	_, err := p.Commit(s.Context(), entry("new", digits))
	s.is(err, fs.ErrExist, "Commit")
	s.holds("new/file", digits)
	if begun, err := s.Store.Partials(s.Context()); err != nil || len(begun) != 1 {
		s.Errorf("incomplete files %v, %v; want the one whose Commit failed", begun, err)
	}
}

func (s *suite) deletions() {
	s.must(s.Store.Delete(s.Context(), "never", at))
	s.deliver("a", digits)
	s.deliver("b/c", digits)
	s.must(s.Store.Delete(s.Context(), "b/c", at.Add(time.Hour)))
	st := s.snapshot()
	if got := words(st); !slices.Equal(got, []string{"a", "-b/c"}) {
		s.Fatalf("%v", got)
	}
	if e, want := st.Entries[1], (filemq.Entry{Path: "b/c", Deleted: true, ModTime: st.Entries[1].ModTime}); e != want || !e.ModTime.Equal(at.Add(time.Hour)) {
		s.Errorf("the entry of a deletion is %+v", e)
	}
	s.lacks("b/c")
	s.deliver("b/c", digits)
	if got := words(s.snapshot()); !slices.Equal(got, []string{"a", "b/c"}) {
		s.Errorf("%v", got)
	}
}

func (s *suite) changes() {
	st := s.snapshot()
	if len(st.Entries) > 0 {
		s.Errorf("a new store has %v", words(st))
	}
	for _, path := range []string{"a", "b", "c", "a"} {
		s.deliver(path, []byte(path+time.Now().String()))
	}
	s.must(s.Store.Delete(s.Context(), "b", at))
	news, err := s.Store.Changes(s.Context(), st.Revision)
	if got := words(news); err != nil || !slices.Equal(got, []string{"c", "a", "-b"}) {
		s.Errorf("%v, %v", got, err)
	}
	if all := s.snapshot(); all.Revision != news.Revision || news.Revision <= st.Revision {
		s.Errorf("revisions %d, %d, %d", st.Revision, news.Revision, all.Revision)
	}
	s.deliver("d", digits)
	news, err = s.Store.Changes(s.Context(), news.Revision)
	if got := words(news); err != nil || !slices.Equal(got, []string{"d"}) {
		s.Errorf("%v, %v", got, err)
	}
}

func (s *suite) waiting() {
	st := s.snapshot()
	_, err := s.Store.Changes(s.Context(), st.Revision+1000)
	s.is(err, filemq.ErrRevision, "Changes after a future revision")
	ended, cancel := context.WithCancel(s.Context())
	cancel()
	_, err = s.Store.Changes(ended, st.Revision)
	s.is(err, context.Canceled, "Changes with a canceled context")
	got := make(chan filemq.State, 1)
	go func() {
		st, _ := s.Store.Changes(s.Context(), st.Revision)
		got <- st
	}()
	s.deliver("file", digits)
	if st := <-got; !slices.Equal(words(st), []string{"file"}) {
		s.Errorf("%v", words(st))
	}
}

func (s *suite) contentStays() {
	old, new := bytes.Repeat(digits, 10_000), bytes.Repeat([]byte("abcdefghij"), 9_000)
	s.deliver("file", old)
	c, err := s.Store.Open(s.Context(), "file")
	s.must(err)
	defer c.Close()
	half := make([]byte, 50_000)
	_, err = c.ReadAt(half, 0)
	s.must(err)
	s.deliver("file", new)
	s.must(s.Store.Delete(s.Context(), "file", at))
	rest, err := io.ReadAll(io.NewSectionReader(c, 50_000, 1<<40))
	if e, want := c.Entry(), entry("file", old); !e.SameContent(&want) {
		s.Errorf("the entry has changed to %v", &e)
	}
	hasOtherContent := err == nil && string(half)+string(rest) != string(old)
	hasOtherError := err != nil && !errors.Is(err, filemq.ErrChanged)
	if hasOtherContent || hasOtherError {
		s.Errorf("the content has changed, or reading it fails with %v, want ErrChanged", err)
	}
	if n, err := c.ReadAt(half, int64(len(old))); n > 0 || err == nil {
		s.Errorf("read %d bytes after the end, %v", n, err)
	}
}

func (s *suite) others() {
	if s.Put == nil || s.Remove == nil {
		s.Skip("only the store can change its files")
	}
	has := func(path string, data []byte) func(filemq.Entry) bool {
		want := entry(path, data)
		return func(e filemq.Entry) bool { return e.Path == path && e.SameContent(&want) }
	}
	st := s.snapshot()
	s.Put("dir/file", digits)
	st = s.await(st, "a new file", has("dir/file", digits))
	s.holds("dir/file", digits)
	equal := []byte("9876543210")
	s.Put("dir/file", equal)
	st = s.await(st, "an edit of equal size", has("dir/file", equal))
	s.Put("dir/file", nil)
	st = s.await(st, "a file that shrinks", has("dir/file", nil))
	s.deliver("got", digits)
	s.Remove("got")
	st = s.await(st, "the deletion of a delivered file", func(e filemq.Entry) bool { return e.Path == "got" && e.Deleted })
	s.Remove("dir/file")
	s.await(st, "a deletion", func(e filemq.Entry) bool { return e.Path == "dir/file" && e.Deleted })
	s.lacks("dir/file")
}

func (s *suite) reopened() {
	if s.Reopen == nil {
		s.Skip("the content of this store is lost when it closes")
	}
	want := entry("part", digits)
	s.deliver("kept", digits)
	s.deliver("dir/gone", digits)
	s.must(s.Store.Delete(s.Context(), "dir/gone", at))
	p := s.create(want)
	s.write(p, digits, 2, 4)
	s.write(p, digits, 6, 8)
	s.must(p.Close())
	open := s.create(entry("open", digits))
	s.write(open, digits, 0, 3) // leave it open

	s.Store = s.Reopen()
	if got := words(s.snapshot()); !slices.Equal(got, []string{"-dir/gone", "kept"}) {
		s.Errorf("%v", got)
	}
	s.holds("kept", digits)
	begun, err := s.Store.Partials(s.Context())
	s.must(err)
	if len(begun) != 2 || begun[0].Entry.Path != "open" || !slices.Equal(begun[0].Have, []filemq.Span{{Start: 0, End: 3}}) ||
		!begun[1].Entry.SameContent(&want) || !slices.Equal(begun[1].Have, []filemq.Span{{Start: 2, End: 4}, {Start: 6, End: 8}}) {
		s.Errorf("begun: %+v", begun)
	}
	p = s.create(want)
	for _, c := range [][2]int{{0, 2}, {4, 6}, {8, 10}} {
		s.write(p, digits, c[0], c[1])
	}
	_, err = p.Commit(s.Context(), want)
	s.must(err)
	s.holds("part", digits)
	s.deliver("dir/gone", digits)

	s.Store = s.Reopen()
	if got := words(s.snapshot()); !slices.Equal(got, []string{"dir/gone", "kept", "part"}) {
		s.Errorf("%v", got)
	}
}
