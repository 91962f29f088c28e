// Package savefile writes files whose path a user chose. It changes the content
// and leaves alone what the user set up around it: links, mode, owner, devices
// and named pipes.
package savefile

import (
	"bufio"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/disk/durable"
)

// tempPrefix begins the name of the file that becomes the new content. Programs that
// read a folder of keys skip names that begin with a dot.
const tempPrefix = ".zyre-save-"

// maxLinks is how many symbolic links in a row are followed.
const maxLinks = 40

// Write gives the file at path the content that write produces.
//
//   - A symbolic link stays, and the file that it leads to is written.
//   - A regular file keeps its mode and owner. Readers see the old content or the
//     new one, never a part, and after an error the old content is still there.
//   - Where a file can't be replaced, because its folder is read-only, its owner is
//     another user or it is mounted by itself, the new content is copied into it.
//   - A device, a named pipe or a descriptor such as /dev/stdout gets the content
//     as it is produced.
//   - A new file gets the mode perm before umask.
//
// Access control lists are not copied.
func Write(path string, perm fs.FileMode, write func(io.Writer) error) error {
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir():
		return &fs.PathError{Op: "write", Path: path, Err: errors.New("it is a folder: want a file")}
	case err == nil && !info.Mode().IsRegular():
		return stream(path, os.O_WRONLY, write)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	target, err := follow(path)
	if err != nil {
		return err
	}
	if isDescriptor(target) {
		return stream(path, os.O_WRONLY|os.O_APPEND, write)
	}
	return replace(target, info, perm, write)
}

// Bytes is like Write for content that is in memory.
func Bytes(path string, perm fs.FileMode, content []byte) error {
	return Write(path, perm, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// Create makes a file with the mode perm before umask: all of it or nothing, and only
// once if several processes try. If there is one, it stays, and the error matches
// fs.ErrExist. A symbolic link that leads to no file stays too, and the file is made
// where it leads.
func Create(path string, perm fs.FileMode, content []byte) error {
	target, err := follow(path)
	if err != nil {
		return err
	}
	temp, err := createTemp(filepath.Dir(target), perm)
	if err != nil {
		return &fs.PathError{Op: "create", Path: path, Err: errors.Unwrap(err)}
	}
	defer os.Remove(temp.Name()) // the content has another name by now
	if err := finish(temp, content); err != nil {
		return named(err, temp.Name(), path)
	}
	err = os.Link(temp.Name(), target)
	if errors.Is(err, fs.ErrExist) {
		return &fs.PathError{Op: "create", Path: path, Err: fs.ErrExist}
	}
	if err == nil {
		return FlushName(target)
	}
	// A file system without hard links. A rename would replace a file that another
	// process has created meanwhile.
	f, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	if err := finish(f, content); err != nil {
		return errors.Join(err, os.Remove(target))
	}
	return FlushName(target)
}

// finish gives a new file its content and closes it.
func finish(f *os.File, content []byte) error {
	_, err := f.Write(content)
	return errors.Join(err, f.Sync(), f.Close())
}

// Check returns an error if Write can't write to path now, for a program that has its
// content much later. It changes nothing.
func Check(path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return nil // a pipe may have no reader yet
	}
	if err == nil {
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return f.Close()
	}
	target, err := follow(path)
	if err != nil {
		return err
	}
	f, err := createTemp(filepath.Dir(target), 0o600)
	if err != nil {
		return &fs.PathError{Op: "write", Path: path, Err: errors.Unwrap(err)}
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// stream writes straight into what is at path.
func stream(path string, flag int, write func(io.Writer) error) error {
	f, err := os.OpenFile(path, flag, 0)
	if err != nil {
		return err
	}
	return errors.Join(fill(f, write), f.Close())
}

// follow returns the path that symbolic links lead to, whether a file is there or
// not. The links of a process's descriptors are not followed.
func follow(path string) (string, error) {
	for range maxLinks {
		to, err := os.Readlink(path)
		if err != nil || isDescriptor(path) {
			return path, nil // no link, or nothing there
		}
		if !filepath.IsAbs(to) {
			// Not filepath.Join: it would drop "x/..", which differs if x is a link.
			to = filepath.Dir(path) + string(filepath.Separator) + to
		}
		path = to
	}
	return "", &fs.PathError{Op: "write", Path: path, Err: errors.New("too many symbolic links")}
}

// Replaces reports whether a second Write to path replaces the first. A device, a named pipe or a
// descriptor would get both.
func Replaces(path string) bool {
	target, err := Store(path)
	return err == nil && !isDescriptor(target)
}

// isDescriptor reports whether path stands for an open file of a process.
func isDescriptor(path string) bool {
	return strings.HasPrefix(path, "/proc/") || strings.HasPrefix(path, "/dev/fd/")
}

// replace writes the new content beside the file and renames it, or copies it into
// the file if that is not possible. old is nil if there is no file yet.
func replace(path string, old fs.FileInfo, perm fs.FileMode, write func(io.Writer) error) error {
	if old != nil {
		perm = 0o600 // until like: the old content may be secret
	}
	temp, err := createTemp(filepath.Dir(path), perm)
	beside := err == nil
	if !beside && old != nil {
		temp, err = createTemp(os.TempDir(), perm)
	}
	if err != nil {
		return &fs.PathError{Op: "write", Path: path, Err: errors.Unwrap(err)}
	}
	err = errors.Join(fill(temp, write), temp.Close())
	if err != nil {
		return errors.Join(named(err, temp.Name(), path), os.Remove(temp.Name()))
	}
	if beside && like(temp.Name(), old) == nil && os.Rename(temp.Name(), path) == nil {
		return FlushName(path)
	}
	return copyInto(path, temp.Name())
}

// createTemp creates a file with a random name. Its errors are *fs.PathError.
func createTemp(dir string, perm fs.FileMode) (*os.File, error) {
	return os.OpenFile(filepath.Join(dir, tempPrefix+rand.Text()), os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
}

// named lets an error about the file temp name path, which the user knows.
func named(err error, temp, path string) error {
	if failed := (*fs.PathError)(nil); errors.As(err, &failed) && failed.Path == temp {
		failed.Path = path
	}
	return err
}

// fill writes the content of f and flushes it to the disk.
func fill(f *os.File, write func(io.Writer) error) error {
	w := bufio.NewWriterSize(f, 64<<10)
	if err := errors.Join(write(w), w.Flush()); err != nil {
		return err
	}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		return err
	}
	return f.Sync()
}

// like gives a new file the owner and the mode of the one that it replaces, or nothing if
// old is nil.
func like(path string, old fs.FileInfo) error {
	if old == nil {
		return nil
	}
	// The owner comes first: a change of owner clears bits of the mode.
	if err := takeOwner(path, old); err != nil {
		return err
	}
	return os.Chmod(path, old.Mode())
}

// copyInto overwrites the file at path with the content of temp and removes temp. If
// that fails halfway, temp stays and the error names it.
func copyInto(path, temp string) error {
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return errors.Join(err, os.Remove(temp)) // nothing has changed
	}
	from, err := os.Open(temp)
	if err != nil {
		return errors.Join(err, to.Close())
	}
	size, err := io.Copy(to, from)
	if err == nil {
		err = to.Truncate(size)
	}
	if err = errors.Join(err, to.Sync(), to.Close(), from.Close()); err != nil {
		return fmt.Errorf("%s is written in part, and its new content is in %s: %w", path, temp, err)
	}
	return os.Remove(temp)
}

// FlushName makes the name of a file survive a power cut. It reports only a failing disk, because
// network and FUSE file systems reject the flush of a directory with all kinds of errors.
func FlushName(path string) error {
	if err := durable.FlushDir(filepath.Dir(path)); errors.Is(err, syscall.EIO) {
		return fmt.Errorf("%s was written, but may be lost in a power cut: %w", path, err)
	}
	return nil
}
