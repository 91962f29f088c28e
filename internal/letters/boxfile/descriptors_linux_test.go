package boxfile

import (
	"errors"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// Each limit makes another connection fail.
func TestALackOfDescriptorsIsNamed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file.db")
	use := func() error {
		return Use(t.Context(), path, func(*File) error { return nil })
	}
	check.NoError(t, use())
	next := check.Must(syscall.Open(path, syscall.O_RDONLY, 0))
	check.NoError(t, syscall.Close(next))
	var limit syscall.Rlimit
	check.NoError(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	for spare := range 8 {
		check.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: uint64(next + spare), Max: limit.Max}))
		err := use()
		check.NoError(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit))
		if (err != nil || spare == 0) && !errors.Is(err, syscall.EMFILE) {
			t.Errorf("with %d descriptors: %v", spare, err)
		}
	}
}
