package filestore

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// A large file can be read while it is being hashed, but a small one cannot.
func TestALargeFileCanBeReadBeforeItIsPublished(t *testing.T) {
	cfg := quick(t.TempDir())
	large := bytes.Repeat([]byte("0123456789abcdef"), ReadingFrom/16)
	for name, data := range map[string][]byte{"large": large, "small": large[1:]} {
		if err := os.WriteFile(filepath.Join(cfg.Dir, name), data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	reading, digests := make(chan filemq.Entry), make(chan filemq.SHA256, 1)
	cfg.Reading = func(is filemq.Entry) func(filemq.SHA256) {
		reading <- is
		reading <- is
		return func(sha256 filemq.SHA256) { digests <- sha256 }
	}
	s := open(t, cfg)
	is := <-reading
	if is.Path != "large" || is.Size != ReadingFrom || !is.SHA256.IsZero() || is.ModTime.IsZero() {
		t.Errorf("%+v", is)
	}
	f, err := s.OpenReading("large")
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(io.NewSectionReader(f, 0, is.Size))
	if err = errors.Join(err, f.Close()); err != nil || !bytes.Equal(got, large) {
		t.Errorf("%d bytes, %v", len(got), err)
	}
	if _, err := s.OpenReading("small"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("small: %v", err)
	}
	<-reading
	if got := <-digests; got != sha256.Sum256(large) {
		t.Errorf("%s", got)
	}
	becomes(t, s, "large", string(large))
	if _, err := s.OpenReading("large"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("afterwards: %v", err)
	}
}

// Resume continues a part if a digest is missing on either side, even after a restart, and Create
// does not.
func TestResumeNeedsNoDigest(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	data := bytes.Repeat([]byte("0123456789abcdef"), 1<<16)
	known := announced("f", data)
	unknown := known
	unknown.SHA256 = filemq.SHA256{}
	other := announced("f", slices.Concat(data[1:], data[:1]))
	for i, step := range []struct {
		want    filemq.Entry
		create  bool
		already int64
	}{
		{want: unknown},
		{want: unknown, already: 100_000},
		{want: known, already: 100_000},
		{want: unknown, already: 100_000},
		{want: known, already: 100_000},
		{want: other},
		{want: unknown, already: 100_000},
		{want: known, create: true},
	} {
		s := open(t, cfg)
		begin := s.Resume
		if step.create {
			begin = s.CreateWith
		}
		p, err := begin(step.want, fileguard.Terms{})
		if err != nil {
			t.Fatal(err)
		}
		if have := filemq.Within(p.Have(), 0); have != step.already {
			t.Errorf("%d: %d bytes are there, want %d", i, have, step.already)
		}
		if _, err := p.WriteAt(data[:100_000], 0); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(p.Close(), s.Close()); err != nil {
			t.Fatal(err)
		}
	}

	s := open(t, cfg)
	p, err := s.Resume(unknown, fileguard.Terms{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.WriteAt(data[100_000:], 100_000); err != nil {
		t.Fatal(err)
	}
	if got, err := p.Commit(t.Context(), known); err != nil || got.SHA256 != known.SHA256 {
		t.Errorf("%+v, %v", got, err)
	}
}
