package filestore

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestAFileThatChangesWhileItIsSent(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(file string) error{
		"grows":                func(file string) error { return appendTo(file, "more") },
		"shrinks":              func(file string) error { return os.Truncate(file, 100) },
		"is written in place":  func(file string) error { return overwrite(file, "XXXX") },
		"is emptied and again": func(file string) error { return os.WriteFile(file, bytes.Repeat([]byte("y"), 1000), 0o666) },
	} {
		cfg := scanOnceConfig(t.TempDir())
		cfg.Quiet = -1
		write(t, cfg.Dir, "f", string(bytes.Repeat([]byte("x"), 1000)))
		s := open(t, cfg)
		entries(t, s, "f")
		c, err := s.Open(t.Context(), "f")
		if err != nil {
			t.Fatal(err)
		}
		buf := make([]byte, 500)
		if _, err := c.ReadAt(buf, 0); err != nil {
			t.Fatal(err)
		}
		if err := change(filepath.Join(cfg.Dir, "f")); err != nil {
			t.Fatal(err)
		}
		n, err := c.ReadAt(buf, 500)
		if !errors.Is(err, filemq.ErrChanged) || n > 0 {
			t.Errorf("%s: read %d bytes, %v", name, n, err)
		}
		_ = c.Close()
		if c, err := s.Open(t.Context(), "f"); !errors.Is(err, filemq.ErrChanged) {
			t.Errorf("%s: opened %v, %v", name, c, err)
		}
	}
}

func appendTo(file, text string) error { return edit(file, os.O_APPEND, text) }

func overwrite(file, text string) error { return edit(file, 0, text) }

func edit(file string, flag int, text string) error {
	f, err := os.OpenFile(file, os.O_WRONLY|flag, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

func TestOpenFileKeepsItsContentWhenReplaced(t *testing.T) {
	cfg := scanOnceConfig(t.TempDir())
	s := open(t, cfg)
	if err := deliver(t, s, "f", bytes.Repeat([]byte("old."), 1000)); err != nil {
		t.Fatal(err)
	}
	c, err := s.Open(t.Context(), "f")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	write(t, cfg.Dir, "new", "new")
	if err := os.Rename(filepath.Join(cfg.Dir, "new"), filepath.Join(cfg.Dir, "f")); err != nil {
		t.Skip(err)
	}
	got, err := io.ReadAll(io.NewSectionReader(c, 0, 1<<30))
	if want := c.Entry(); err != nil || sha256.Sum256(got) != want.SHA256 {
		t.Errorf("%d bytes, %v", len(got), err)
	}
}

// A file is rewritten repeatedly while it is read, in two steps, so that it is half old and half
// new in between. A read that reaches the end without an error has the published digest.
func TestSuccessfulReadMatchesThePublishedDigest(t *testing.T) {
	both(t, func(t *testing.T, cfg Config) {
		t.Parallel()
		// A write sets the times before it copies the bytes. If it is interrupted in
		// between for longer than Quiet, the store can't notice the write.
		cfg.Quiet = 300 * time.Millisecond
		s := open(t, cfg)
		bursts := long.Pick(2, 6)
		proceed := make(chan bool, bursts)
		var writer sync.WaitGroup
		writer.Go(func() {
			for burst := range bursts {
				for i := range 20 {
					rewrite(t, filepath.Join(cfg.Dir, "f"), byte(20*burst+i))
				}
				<-proceed
			}
		})
		rev, read := filemq.Revision(1), 0
		for burst := range bursts {
			rev = next(t, s, filemq.State{Revision: rev}).Revision
			during := burst%2 == 0
			if during {
				proceed <- true
			}
			switch err := readPublished(t, s, "f"); {
			case err == nil:
				read++
			case !errors.Is(err, filemq.ErrChanged):
				t.Error(err)
			}
			if !during {
				proceed <- true
			}
		}
		writer.Wait()
		if read == 0 {
			t.Error("nothing could be read to the end")
		}
	})
}

// rewrite fills a file with one byte, in two steps.
func rewrite(t *testing.T, name string, b byte) {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		t.Error(err)
		return
	}
	defer file.Close()
	for half := range int64(2) {
		if _, err := file.WriteAt(bytes.Repeat([]byte{b}, 300_000), half*300_000); err != nil {
			t.Error(err)
		}
	}
}

// readPublished reads a file and checks its digest.
func readPublished(t *testing.T, s *Store, name string) error {
	c, err := s.Open(t.Context(), name)
	if err != nil {
		return err
	}
	defer c.Close()
	e := c.Entry()
	got := make([]byte, e.Size)
	if _, err := c.ReadAt(got, 0); err != nil {
		return err
	}
	if sha256.Sum256(got) != e.SHA256 {
		t.Errorf("%v: the content has another digest", &e)
	}
	return nil
}
