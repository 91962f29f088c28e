//go:build unix

package textfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyASystemdCredentialMayLookGroupReadable(t *testing.T) {
	credentials, other := t.TempDir(), t.TempDir()
	for _, c := range []struct {
		variable, dir string
		mode          fs.FileMode
		want          error
	}{
		{credentials, credentials, 0o440, nil},
		{credentials + "/", credentials, 0o400, nil},
		{credentials, credentials, 0o444, ErrMode},
		{credentials, credentials, 0o460, ErrMode},
		{credentials, other, 0o440, ErrMode},
		{"", credentials, 0o440, ErrMode},
	} {
		t.Setenv("CREDENTIALS_DIRECTORY", c.variable)
		file := filepath.Join(c.dir, "secret")
		link := filepath.Join(t.TempDir(), "link")
		if err := errors.Join(os.RemoveAll(file), os.WriteFile(file, []byte("x"), 0o600), os.Chmod(file, c.mode), os.Symlink(file, link)); err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{file, link} {
			if _, err := ReadStored(path, 1, OwnerReads); !errors.Is(err, c.want) {
				t.Errorf("%s, %+v: got %v", path, c, err)
			}
		}
	}
}
