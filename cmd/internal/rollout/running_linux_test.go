package rollout

import (
	"path/filepath"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestANamedPipeIsNotAVersionFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "version")
	check.NoError(t, syscall.Mkfifo(path, 0o600))
	if got, err := readVersion(path); err == nil {
		t.Errorf("got %q, want an error", got)
	}
}
