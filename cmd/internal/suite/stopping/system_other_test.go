//go:build long && !unix

package stopping

import (
	"os"
	"syscall"
)

// These functions are never called, because the cells run only on Unix.

func hasRoom(*os.File) bool { return false }

func withoutTerminal() *syscall.SysProcAttr { return nil }
