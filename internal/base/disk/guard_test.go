package disk

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestEveryOperationAsksTheGuard(t *testing.T) {
	barred, free := t.TempDir(), filepath.Join(t.TempDir(), "free")
	errBarred := errors.New("barred")
	Guard(func(path string) error {
		if strings.HasPrefix(path, barred) || path == os.DevNull {
			return errBarred
		}
		return nil
	})
	defer guard.Store(nil)
	old, fresh := filepath.Join(barred, "old"), filepath.Join(barred, "fresh")
	check.NoError(t, errors.Join(os.WriteFile(old, []byte("old"), 0o600), os.WriteFile(free, nil, 0o600)))
	errorOf := func(_ any, err error) error { return err }
	for name, err := range map[string]error{
		"OpenFile":      errorOf(OpenFile(OS, fresh, os.O_WRONLY|os.O_CREATE, 0o600)),
		"OpenRoot":      errorOf(OS.OpenRoot(barred)),
		"WriteFile":     OS.WriteFile(old, nil, 0o600),
		"Mkdir":         Mkdir(OS, fresh, 0o700),
		"MkdirAll":      MkdirAll(fresh, 0o700),
		"Lstat":         errorOf(OS.Lstat(old)),
		"Rename from":   OS.Rename(old, free),
		"Rename to":     OS.Rename(free, fresh),
		"Remove":        OS.Remove(old),
		"ReadFile":      errorOf(ReadFile(old)),
		"Save":          SaveBytes(old, 0o600, nil),
		"Save a device": SaveBytes(os.DevNull, 0o600, nil),
		"CheckSavable":  CheckSavable(old),
		"Create":        Create(fresh, 0o600, nil),
		"PrepareStore":  errorOf(PrepareStore(old)),
		"SetAside":      errorOf(SetAside(OS, old)),
		"LockBeside":    errorOf(LockBeside(old)),
	} {
		check.Equal(t, name+" is refused", errors.Is(err, errBarred), true)
	}
	check.Equal(t, "the entries", len(check.Must(os.ReadDir(barred))), 1)
	check.Equal(t, "the content", string(check.Must(os.ReadFile(old))), "old")
}

// The guard would refuse a link itself, which must remain removable.
func TestTheGuardIsNotAskedAboutANameThatIsNotFollowed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "link")
	check.NoError(t, os.WriteFile(path, nil, 0o600))
	Guard(func(asked string) error {
		check.Equal(t, "the path", filepath.Clean(asked), filepath.Dir(path))
		return nil
	})
	defer guard.Store(nil)
	check.NoError(t, errors.Join(OS.Rename(path, path+"2"), OS.Remove(path+"2")))
}
