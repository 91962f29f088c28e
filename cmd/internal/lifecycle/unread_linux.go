package lifecycle

import (
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// unreadBytes returns how much of our output a pipe, socket or serial line still holds, or 0 if that is
// unknown. It changes with every read, whereas a blocked write resumes only after many.
func unreadBytes(f *os.File, info fs.FileInfo) (n int) {
	if info == nil {
		return 0
	}
	request := uint(unix.TIOCOUTQ)
	if info.Mode()&fs.ModeNamedPipe != 0 {
		request = unix.TIOCINQ
	}
	if conn, err := f.SyscallConn(); err == nil {
		_ = conn.Control(func(fd uintptr) { n, _ = unix.IoctlGetInt(int(fd), request) }) // n stays 0 after an error.
	}
	return n
}
