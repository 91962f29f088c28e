package disk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

var (
	// ErrDamaged means that the content of a file was read and found invalid. No other error allows a
	// program to repair the file or to set it aside.
	ErrDamaged = errors.New("damaged")
	// ErrNewer means that a later release has written the file.
	ErrNewer = errors.New("written by a newer version of zyre")
	// ErrDanglingLink means that a symbolic link leads nowhere. It does not match fs.ErrNotExist, because
	// the file may be on a disk that is not mounted.
	ErrDanglingLink = errors.New("dangling symbolic link")

	errExplained = errors.New("the error already has a remedy")
)

// Newer returns the error for a file whose format version is too high. It matches ErrNewer.
func Newer(path string, found, supported int) error {
	return errtext.New(fmt.Sprintf("%s has version %d, but this program supports only up to %d: use a newer go-zyre", path, found, supported), ErrNewer)
}

// Damaged keeps a copy of a file whose content is invalid, with [CopyAside], unless it already has one.
// The returned error names the file and its copy, and matches ErrDamaged.
func Damaged(path string) error {
	aside := path + AsideSuffix
	content, _ := os.ReadFile(path) // CopyAside reports an error
	if kept, err := os.ReadFile(aside); err != nil || string(kept) != string(content) {
		if aside, err = CopyAside(OS, path); err != nil {
			return errtext.New(fmt.Sprintf("%s is damaged, and no copy could be made (%v)", path, err), ErrDamaged)
		}
	}
	return fmt.Errorf("%s is %w, and is kept as %s", path, ErrDamaged, filepath.Base(aside))
}

// Explain adds the path and a remedy to an error of the operating system that the user can resolve. The
// result matches err, unless it matches ErrDanglingLink. Other errors, and nil, are returned unchanged.
func Explain(path string, err error) error {
	var remedy string
	switch {
	case errors.Is(err, errExplained):
		return err
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrExist):
		return orDanglingLink(path, err)
	case errors.Is(err, fs.ErrPermission):
		remedy = "check the owner and mode of the file and its directory, or run as their owner"
	case errors.Is(err, syscall.EROFS):
		remedy = "remount it for writing, or choose another location"
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE):
		remedy = "raise the limit (ulimit -n)"
	case IsFull(err):
		remedy = "free some space on that disk"
	case err != nil && strings.HasSuffix(err.Error(), "path escapes from parent"): // os.Root does not export it
		remedy = "replace the symbolic link with the file that it leads to"
	default:
		return err
	}
	return errtext.New(InFile(path, err).Error()+": "+remedy, err, errExplained)
}

// InFile makes the text of an error include path. It returns nil if err is nil.
func InFile(path string, err error) error {
	if err == nil || strings.Contains(err.Error(), path+":") || strings.Contains(err.Error(), path+" ") {
		return err
	}
	// The error of an os.Root has only the end of the path.
	if failed, ok := errors.AsType[*fs.PathError](err); ok && strings.HasSuffix(path, failed.Path) {
		return errtext.New(strings.Replace(err.Error(), failed.Op+" "+failed.Path, path, 1), err)
	}
	return fmt.Errorf("%s: %w", path, err)
}

// orDanglingLink returns an error that matches ErrDanglingLink if path or one of its directories is a
// dangling link, and otherwise err.
func orDanglingLink(path string, err error) error {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if _, statErr := os.Stat(path); !errors.Is(statErr, fs.ErrNotExist) {
			break
		}
		if to, linkErr := os.Readlink(path); linkErr == nil {
			return fmt.Errorf("%s is a %w to %s: mount or restore its target, or remove the link", path, ErrDanglingLink, to)
		}
	}
	return err
}

// MayCreate reports whether reading path failed because the file has not been created yet. A link that
// [PrepareStore] accepts counts, because users make one to choose where a file will be created.
func MayCreate(path string, err error) bool {
	_, unusable := PrepareStore(path)
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, ErrDanglingLink) && unusable == nil
}

// ReadFile is like os.ReadFile, and passes errors to [Explain].
func ReadFile(path string) ([]byte, error) {
	if err := checkPath(path); err != nil {
		return nil, err
	}
	content, err := os.ReadFile(path)
	return content, Explain(path, err)
}

// ReadHead returns the first limit bytes of a file, or all of a shorter one. With an error, it returns what it has read.
func ReadHead(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close() // It was only read.
	return io.ReadAll(io.LimitReader(file, limit))
}
