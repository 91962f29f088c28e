package cli

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestZerosAreNotAPassphrase(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	for _, intact := range []string{"", "corr"} {
		hosttest.WriteFile(t, path, intact+strings.Repeat("\x00", 24))
		if _, err := readSecret(path); !errors.Is(err, textfile.ErrZeros) {
			t.Errorf("%q and zeros: %v", intact, err)
		}
	}
}
