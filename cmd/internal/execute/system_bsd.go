//go:build unix && !linux

package execute

import (
	"os"
	"syscall"
)

func selfPath() (string, error) { return os.Executable() }

func becomeGuard() bool { return false }

func commandAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

func hasUnreadPipe(int, os.FileInfo) bool { return false }
