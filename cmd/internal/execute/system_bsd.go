//go:build unix && !linux

package execute

import (
	"os"
	"syscall"
)

// guardIsSubreaper is false: here, orphans are found by their process group and their environment.
const guardIsSubreaper = false

func selfPath() (string, error) { return os.Executable() }

func becomeGuard() bool { return false }

func commandAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

func hasUnreadPipe(int, os.FileInfo) bool { return false }
