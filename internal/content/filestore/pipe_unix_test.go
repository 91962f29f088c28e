//go:build unix

package filestore

import (
	"syscall"
	"testing"
)

// pipe makes a named pipe without a writer.
func pipe(t *testing.T, name string) {
	if err := syscall.Mkfifo(name, 0o666); err != nil {
		t.Logf("no pipe: %v", err)
	}
}
