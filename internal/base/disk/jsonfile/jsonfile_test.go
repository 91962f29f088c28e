package jsonfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

type setting struct{ Version, Size int }

func TestOnlyInvalidContentIsCopiedAndReplaced(t *testing.T) {
	for text, want := range map[string]error{
		"\ufeff" + `{"version":1,"size":7}`: nil,
		"":                                  disk.ErrDamaged,
		`{"version":1,"si`:                  disk.ErrDamaged,
		`{"size":7}` + "\x00":               disk.ErrDamaged,
		`{"version":1,"size":"large"}`:      disk.ErrDamaged,
		`{"version":1,"size":-1}`:           disk.ErrDamaged,
		`{"version":2,"size":"large"}`:      disk.ErrNewer,
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, "file")
		check.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		got, err := Read(dir, "file", 1, func(s setting) bool { return s.Size > 0 })
		if !errors.Is(err, want) || (got == setting{}) != (want != nil) {
			t.Errorf("%q: got %v with the error %v, want the error %v", text, got, err, want)
		}
		_, _ = Read[setting](dir, "file", 1, nil)
		if _, err := os.Stat(path + disk.AsideSuffix + "-latest"); err == nil {
			t.Errorf("%q: a second Read has made another copy", text)
		}
		_, copyErr := os.Stat(path + disk.AsideSuffix)
		check.Equal(t, text+" is copied", copyErr == nil, errors.Is(want, disk.ErrDamaged))
		isNewer := errors.Is(want, disk.ErrNewer)
		check.Equal(t, text+" makes Write fail", Write(dir, "file", 1, setting{1, 8}) != nil, isNewer)
		check.Equal(t, text+" is unchanged", string(check.Must(os.ReadFile(path))) == text, isNewer)
	}
}

func TestAMissingFileIsTheZeroValue(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	check.Equal(t, "before Write", check.Must(Read[setting](dir, "file", 1, nil)), setting{})
	check.NoError(t, Write(dir, "file", 1, setting{1, 8}))
	check.Equal(t, "after Write", check.Must(Read[setting](dir, "file", 1, nil)), setting{1, 8})
}

func TestADanglingLinkIsNeitherMissingNorReplaced(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink("target", filepath.Join(dir, "file")); err != nil {
		t.Skip(err)
	}
	_, err := Read[setting](dir, "file", 1, nil)
	check.Equal(t, "Read reports the link", errors.Is(err, disk.ErrDanglingLink), true)
	check.Equal(t, "Write reports the link", errors.Is(Write(dir, "file", 1, setting{}), disk.ErrDanglingLink), true)
}
