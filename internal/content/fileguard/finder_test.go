package fileguard

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestAFinderAgreesWithItsRoot(t *testing.T) {
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	outside := t.TempDir()
	err = errors.Join(root.MkdirAll("dir/sub", 0o700), root.WriteFile("dir/file", nil, 0o600), os.WriteFile(filepath.Join(outside, "file"), nil, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(root.Symlink(outside, "dir/out"), root.Symlink("dir", "in")); err != nil {
		t.Skip(err)
	}
	f := NewFinder(root)
	defer f.Close()
	plain := []string{"dir", "dir/file", "dir/sub", "dir/out", "dir/none", "none/none"}
	indirect := []string{"dir/file/none", "in/file", "in/none", "dir/out/file", "dir/out/none", "../none"}
	for _, name := range append(plain, "../none") {
		got, gotErr := f.Lstat(name)
		want, wantErr := root.Lstat(filepath.FromSlash(name))
		switch {
		case (gotErr == nil) != (wantErr == nil), errors.Is(gotErr, fs.ErrNotExist) != errors.Is(wantErr, fs.ErrNotExist):
			t.Errorf("%s: the error is %v, want %v", name, gotErr, wantErr)
		case gotErr == nil && !os.SameFile(got, want):
			t.Errorf("%s: found another file: %v", name, got)
		}
	}
	for _, name := range indirect {
		if _, ok := f.Direct(name); ok {
			t.Errorf("the parents of %s count as directories", name)
		}
	}
	for _, f := range []*Finder{f, {root: root}} { // The second one has no help from the kernel.
		for _, name := range indirect {
			if _, err := f.Lstat(name); err == nil {
				t.Errorf("found %s", name)
			}
		}
		for _, name := range append(indirect, "in") {
			if _, err := f.OpenFile(name, os.O_RDONLY, 0); err == nil {
				t.Errorf("opened %s", name)
			}
		}
	}
}
