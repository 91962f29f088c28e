package filestore

import (
	"bytes"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func archiving(dir string) Config {
	cfg := preserving(dir)
	cfg.Archive = true
	return cfg
}

func deliverLink(t *testing.T, s *Store, name, target string) error {
	want := announced(name, nil)
	describeLink(&want, target)
	p, err := s.Create(t.Context(), want)
	if err != nil {
		return err
	}
	check.Must(p.WriteAt([]byte(target), 0))
	_, err = p.Commit(t.Context(), want)
	return err
}

func TestLinksAndFilesReplaceEachOtherOnEveryDisk(t *testing.T) {
	if ranInNamespace(t) {
		return
	}
	withUmask(t, 0o022)
	dir := t.TempDir()
	mountAt(t, filepath.Join(dir, "disk"), "none", "tmpfs", 0, "size=1m")
	s := open(t, archiving(dir))
	for _, name := range []string{"a", "disk/a"} {
		path := filepath.Join(dir, name)
		check.NoError(t, deliverLink(t, s, name, "first"))
		check.NoError(t, deliver(t, s, name, []byte("first")))
		check.Equal(t, "the mode of the file", hosttest.Mode(path), "-rw-r--r--")
		check.NoError(t, deliverLink(t, s, name, "second"))
		check.Equal(t, "the time of the link", check.Must(os.Lstat(path)).ModTime().Unix(), announced("", nil).ModTime.Unix())
	}
	check.Equal(t, "the tree", hosttest.Tree(t, dir), "a->second disk/a->second")
	noParts(t, dir)
}

func TestUnusableLinksAreRefused(t *testing.T) {
	s := open(t, archiving(t.TempDir()))
	for what, err := range map[string]error{
		"a plain store": deliverLink(t, open(t, quick(t.TempDir())), "a", "b"),
		"no target":     deliverLink(t, s, "a", ""),
		"a long target": deliverLink(t, s, "a", strings.Repeat("x", treeentry.MaxTarget+1)),
	} {
		check.Equal(t, what, errors.Is(err, engine.ErrName), true)
	}
}

func TestNothingGoesThroughALinkThatHasReplacedADirectory(t *testing.T) {
	dir := t.TempDir()
	cfg := archiving(dir)
	cfg.Quiet = time.Hour // so that the store keeps its record of a/f
	s := open(t, cfg)
	check.NoError(t, deliver(t, s, "a/f", []byte("x")))
	arriving := announced("a/new", nil)
	p := check.Must(s.Create(t.Context(), arriving))
	check.NoError(t, os.Rename(filepath.Join(dir, "a"), filepath.Join(dir, "b")))
	check.NoError(t, deliverLink(t, s, "a", "b"))

	_, err := p.Commit(t.Context(), arriving)
	check.Equal(t, "a write is refused", errors.Is(err, fs.ErrExist), true)
	_, err = s.Open(t.Context(), "a/f")
	check.Equal(t, "a read is refused", errors.Is(err, fs.ErrNotExist), true)
	err = s.SetModes(t.Context(), filemq.Entry{Path: "a/empty", Modes: "700/"}, fileguard.Terms{})
	check.Equal(t, "a directory is refused", errors.Is(err, fs.ErrExist), true)
	check.NoError(t, s.Delete(t.Context(), "a/f", time.Now()))
	check.Equal(t, "the tree", hosttest.Tree(t, dir), "a->b b/f=x")
}

func TestZerosBecomeHoles(t *testing.T) {
	dir := t.TempDir()
	image := make([]byte, 4<<20)
	image[1<<20] = 1
	check.NoError(t, deliver(t, open(t, archiving(dir)), "image", image))
	path := filepath.Join(dir, "image")
	check.Equal(t, "the content is equal", bytes.Equal(check.Must(os.ReadFile(path)), image), true)
	if used := stat(t, path).Sys().(*syscall.Stat_t).Blocks * 512; used > int64(len(image))/4 {
		t.Errorf("the file uses %d bytes", used)
	}
}

func TestSparseWritesMatchPlainOnes(t *testing.T) {
	file := check.Must(os.Create(filepath.Join(t.TempDir(), "f")))
	defer file.Close()
	rng := rand.New(rand.NewPCG(1, 2))
	var want []byte
	for range 200 {
		off, b := rng.IntN(len(want)+2*holeSize), make([]byte, 1+rng.IntN(4*holeSize))
		for range rng.IntN(3) {
			b[rng.IntN(len(b))] = 1
		}
		want = append(want, make([]byte, max(0, off+len(b)-len(want)))...)
		copy(want[off:], b)
		check.Equal(t, "the count", check.Must(sparseFile{file}.WriteAt(b, int64(off))), len(b))
		if !bytes.Equal(check.Must(os.ReadFile(file.Name())), want) {
			t.Fatalf("wrong content after %d bytes at %d", len(b), off)
		}
	}
}
