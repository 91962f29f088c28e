//go:build unix

package execute

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestStartErrorsNameTheCause(t *testing.T) {
	header := "\x7fELF\x02\x01\x01" + strings.Repeat("\x00", 11)
	for _, c := range []struct {
		errno         syscall.Errno
		content, want string
	}{
		{syscall.ENOEXEC, header + "\xb7\x00", "an ELF binary for aarch64"},
		{syscall.ENOEXEC, "MZ\x00", "a Windows binary"},
		{syscall.ENOEXEC, "\xcf\xfa\xed\xfe\x00", "a macOS binary"},
		{syscall.ENOEXEC, "echo", "needs a first line"},
		{syscall.ENOEXEC, "\ufeff#!/bin/sh\n", "byte-order mark"},
		{syscall.ENOENT, "#!/bin/sh\r\n", "Windows line endings"},
		{syscall.ENOENT, "#!/bin/none\n", `interpreter "/bin/none"`},
		{syscall.ENOENT, header, "dynamic loader"},
		{syscall.EACCES, "", "chmod +x"},
	} {
		dir := t.TempDir()
		os.WriteFile(filepath.Join(dir, "run"), []byte(c.content), 0o600)
		if err := explainStart(c.errno, dir, "./run"); !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v", c.content, err)
		}
	}
}
