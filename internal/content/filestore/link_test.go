package filestore

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestLinkFilesPublishTheirTargets(t *testing.T) {
	long.Only(t)
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		data := t.TempDir()
		cfg.Links = []string{t.TempDir(), data}
		write(t, data, "deep/movie", "first")
		write(t, cfg.Dir, "films/movie.mkv.ln", filepath.Join(data, "deep", "movie")+"\r\nand more\n")
		s := open(t, cfg)
		e := entries(t, s, "films/movie.mkv")["films/movie.mkv"]
		if e.Size != 5 {
			t.Errorf("%v", &e)
		}
		write(t, data, "deep/movie", "secnd") // the same length as the first
		becomes(t, s, "films/movie.mkv", "secnd")
		c, err := s.Open(t.Context(), "films/movie.mkv")
		if err != nil {
			t.Fatal(err)
		}
		buf := make([]byte, 5)
		if _, err := c.ReadAt(buf, 0); err != nil || string(buf) != "secnd" {
			t.Errorf("%q, %v", buf, err)
		}
		_ = c.Close()

		write(t, cfg.Dir, "films/movie.mkv", "a file hides a link")
		becomes(t, s, "films/movie.mkv", "a file hides a link")
		if err := os.Remove(filepath.Join(cfg.Dir, "films", "movie.mkv")); err != nil {
			t.Fatal(err)
		}
		becomes(t, s, "films/movie.mkv", "secnd")

		write(t, data, "other", "other")
		write(t, cfg.Dir, "films/movie.mkv.ln", "\ufeff"+filepath.Join(data, "other")) // as Notepad saves it
		becomes(t, s, "films/movie.mkv", "other")
		if err := os.Remove(filepath.Join(data, "other")); err != nil {
			t.Fatal(err)
		}
		entries(t, s)
		write(t, data, "other", "back")
		becomes(t, s, "films/movie.mkv", "back")
		if err := s.Delete(t.Context(), "films/movie.mkv", time.Now()); err != nil {
			t.Fatal(err)
		}
		entries(t, s)
		if _, err := os.Stat(filepath.Join(data, "other")); err != nil {
			t.Errorf("the file itself has gone: %v", err)
		}
		if _, err := os.Stat(filepath.Join(cfg.Dir, "films")); err == nil {
			t.Error("the link is still there")
		}
	})
}

func TestLinkFilesCannotEscapeAllowedDirectories(t *testing.T) {
	t.Parallel()
	top := t.TempDir()
	data := filepath.Join(top, "data")
	cfg := quick(t.TempDir())
	cfg.Links = []string{data}
	write(t, top, "secret", "secret")
	write(t, top, "database", "secret")
	write(t, data, "sub/x", "fine")
	for name, target := range map[string]string{"out": "../secret", "in": "sub/x", "outdir": "..", "abs": filepath.Join(top, "secret")} {
		if err := os.Symlink(target, filepath.Join(data, name)); err != nil {
			t.Skip(err)
		}
	}
	pipe(t, filepath.Join(data, "pipe"))
	for name, target := range map[string]string{
		"outside":    filepath.Join(top, "secret"),
		"sibling":    filepath.Join(top, "database"),
		"up":         data + "/../secret",
		"updown":     data + "/sub/../../secret",
		"root":       data,
		"folder":     filepath.Join(data, "sub"),
		"out":        filepath.Join(data, "out"),
		"outdir":     filepath.Join(data, "outdir", "secret"),
		"abs":        filepath.Join(data, "abs"),
		"pipe":       filepath.Join(data, "pipe"),
		"relative":   "sub/x",
		"device":     "/dev/zero",
		"empty":      "",
		"nul":        filepath.Join(data, "sub/x") + "\x00",
		"long":       data + "/" + strings.Repeat("./", maxTarget) + "sub/x",
		"not there":  filepath.Join(data, "nothing"),
		"unprinting": "\xff\xfe",
		"good":       filepath.Join(data, "sub", "..", "sub", "x"),
		"in":         filepath.Join(data, "in"), // a link that stays inside
	} {
		write(t, cfg.Dir, name+".ln", target+"\n")
	}
	s := open(t, cfg)
	entries(t, s, "good", "in")
	write(t, cfg.Dir, "z.ln", filepath.Join(data, "sub", "x"))
	entries(t, s, "good", "in", "z")
}

func TestFilesArePublishedInPlace(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, cfg Config) {
		data := t.TempDir()
		file := filepath.Join(data, "movie")
		write(t, data, "movie", "first")
		s := open(t, cfg)
		if err := s.Link("films/one", file); err != nil {
			t.Fatal(err)
		}
		becomes(t, s, "films/one", "first")
		write(t, data, "movie", "secnd")
		becomes(t, s, "films/one", "secnd")
		write(t, cfg.Dir, "films/one", "a file hides it")
		becomes(t, s, "films/one", "a file hides it")
		if err := s.Delete(t.Context(), "films/one", time.Now()); err != nil {
			t.Fatal(err)
		}
		becomes(t, s, "films/one", "secnd")
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}

		s = open(t, cfg) // the store logs the problem again
		if err := s.Link("films/one", file); err != nil {
			t.Fatal(err)
		}
		if err := s.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
		if r := s.index.get("films/one"); r == nil || r.entry.Deleted || r.entry.Size != 5 {
			t.Errorf("settled, and not published: %+v", r)
		}
		becomes(t, s, "films/one", "secnd")
		if !s.Unlink("films/one") || s.Unlink("films/one") {
			t.Error("not unlinked once")
		}
		entries(t, s)
		if got := stat(t, file).Size(); got != 5 {
			t.Errorf("the file has %d bytes now", got)
		}
		pipe(t, filepath.Join(data, "pipe"))
		for _, path := range []string{data, filepath.Join(data, "nothing"), filepath.Join(data, "pipe")} {
			if err := s.Link("x", path); err == nil {
				t.Errorf("%s was published", path)
			}
		}
		for _, name := range []string{"../x", "x.ln", ".x"} {
			if err := s.Link(name, file); !errors.Is(err, engine.ErrName) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
