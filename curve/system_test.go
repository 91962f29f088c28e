package curve

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// saved generates a certificate and saves it to a file.
func saved(t *testing.T) (c *Cert, path string) {
	t.Helper()
	c, err := Generate()
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(t.TempDir(), "node")
	if err := c.Save(path); err != nil {
		t.Fatal(err)
	}
	return c, path
}

func TestGeneratedKeysDiffer(t *testing.T) {
	a, err := Generate()
	if err != nil {
		t.Fatal(err)
	}
	b, err := Generate()
	if err != nil {
		t.Fatal(err)
	}
	if a.PublicKey() == b.PublicKey() || !a.HasSecret() {
		t.Errorf("%v and %v", a, b)
	}
}

func TestLoadPrefersTheSecretFile(t *testing.T) {
	c, path := saved(t)
	got, err := Load(path)
	if err != nil || !got.HasSecret() || got.secret.bytes != c.secret.bytes {
		t.Fatalf("%v, %v", got, err)
	}
	if err := os.Remove(path + secretSuffix); err != nil {
		t.Fatal(err)
	}
	if got, err = Load(path); err != nil || got.HasSecret() || got.PublicKey() != c.PublicKey() {
		t.Errorf("%v, %v", got, err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
}

func TestSecretFilesAreReadableOnlyByTheOwner(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("modes mean nothing here")
	}
	_, path := saved(t)
	info, err := os.Stat(path + secretSuffix)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("mode %v, %v", info.Mode(), err)
	}
	for _, mode := range []fs.FileMode{0o640, 0o604, 0o620, 0o601} {
		if err := os.Chmod(path+secretSuffix, mode); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path); !errors.Is(err, ErrCert) || !strings.Contains(err.Error(), "chmod 600 "+path) {
			t.Errorf("mode %v: %v", mode, err)
		}
	}
}

func TestSaveReplacesNothing(t *testing.T) {
	c, path := saved(t)
	other, err := Generate()
	if err != nil {
		t.Fatal(err)
	}
	if err := other.Save(path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("both there: %v", err)
	}
	if err := os.Remove(path + secretSuffix); err != nil {
		t.Fatal(err)
	}
	if err := other.Save(path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("the public one there: %v", err)
	}
	if _, err := os.Stat(path + secretSuffix); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("left half a certificate: %v", err)
	}
	if err := other.SavePublic(path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("SavePublic: %v", err)
	}
	if got, err := Load(path); err != nil || got.PublicKey() != c.PublicKey() {
		t.Errorf("%v, %v", got, err)
	}
}

func TestLoadRejectsInvalidCertificates(t *testing.T) {
	dir := t.TempDir()
	if _, err := Load(dir); !errors.Is(err, ErrCert) {
		t.Errorf("a folder: %v", err)
	}
	large := filepath.Join(dir, "large")
	if err := os.WriteFile(large, make([]byte, maxCert+1), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(large); !errors.Is(err, ErrCert) || !strings.Contains(err.Error(), large) {
		t.Errorf("a large file: %v", err)
	}
}

func TestSaveFollowsSymlinks(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "node")
	if err := os.Symlink("real", path); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	c, err := Generate()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Save(path); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "real")); err != nil {
		t.Error(err)
	}
}
