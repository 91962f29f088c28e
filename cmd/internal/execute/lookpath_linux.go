package execute

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// LookPath is like exec.LookPath, but avoids the system call faccessat2 if the process has a filter,
// because Android would kill it.
func LookPath(name string) (string, error) {
	if !disk.HasSyscallFilter() {
		return exec.LookPath(name)
	}
	return lookPathPlainly(name)
}

func lookPathPlainly(name string) (string, error) {
	if strings.Contains(name, "/") {
		if err := checkExecutable(name); err != nil {
			return "", &exec.Error{Name: name, Err: err}
		}
		return name, nil
	}
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		path := filepath.Join(dir, name)
		switch {
		case checkExecutable(path) != nil:
		case filepath.IsAbs(path):
			return path, nil
		default:
			return path, &exec.Error{Name: name, Err: exec.ErrDot}
		}
	}
	return "", &exec.Error{Name: name, Err: exec.ErrNotFound}
}

func checkExecutable(path string) error {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return syscall.EISDIR
	case errors.Is(syscall.Access(path, unix.X_OK), fs.ErrPermission):
		return fs.ErrPermission
	}
	return nil
}
