package disk

import (
	"bufio"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
)

// tempPrefix begins the name of the temporary file for the new content. The leading dot makes programs
// that read a key directory skip it.
const tempPrefix = ".zyre-save-"

// maxLinks is the maximum length of a chain of symbolic links.
const maxLinks = 40

// Save replaces the content of the file at path with the output of write.
//
//   - A symbolic link is preserved, and its target is written.
//   - A regular file keeps its mode and owner. The replacement is atomic, and after
//     an error the old content is intact.
//   - If the file can't be replaced, because its directory is read-only, it belongs to
//     another user or it is a mount point, it is overwritten in place.
//   - A device, a named pipe or a descriptor such as /dev/stdout receives the content
//     as it is produced.
//   - A new file gets the mode perm before umask, and its owner as in [OpenFile].
//
// Access control lists are not copied.
func Save(path string, perm fs.FileMode, write func(io.Writer) error) error {
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir():
		return &fs.PathError{Op: "write", Path: path, Err: errors.New("it is a directory: expected a file")}
	case err == nil && !info.Mode().IsRegular():
		return stream(path, os.O_WRONLY, write)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return Explain(path, err)
	}
	target, err := follow(OS, path)
	if err != nil {
		return err
	}
	if isDescriptor(target) {
		return stream(path, os.O_WRONLY|os.O_APPEND, write)
	}
	return Explain(path, replace(target, info, perm, write))
}

// SaveBytes is like Save for content that is in memory.
func SaveBytes(path string, perm fs.FileMode, content []byte) error {
	return Save(path, perm, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// Create atomically creates a file with the mode perm before umask, and its owner as in [OpenFile]. If
// several processes try, only one succeeds. An existing file is left unchanged, and the error matches
// fs.ErrExist. If path is a symbolic link to a missing file, Create creates that.
func Create(path string, perm fs.FileMode, content []byte) error {
	return Explain(path, create(path, perm, content, giveToDirOwner))
}

// CreateOwn is like Create, but the file always belongs to this user. It is for a secret that is not part of
// a program's state, and that the owner of the directory may not be meant to read.
func CreateOwn(path string, perm fs.FileMode, content []byte) error {
	return Explain(path, create(path, perm, content, func(Dir, string, *os.File) {}))
}

func create(path string, perm fs.FileMode, content []byte, setOwner func(Dir, string, *os.File)) error {
	target, err := follow(OS, path)
	if err != nil {
		return err
	}
	writeNew := func(name string) error {
		f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
		if err != nil {
			return withPath(err, name, path)
		}
		setOwner(OS, name, f)
		_, err = f.Write(content)
		if err = cmp.Or(err, Flush(f), f.Close()); err != nil {
			return errors.Join(withPath(err, name, path), os.Remove(name))
		}
		return nil
	}
	temp := tempName(filepath.Dir(target))
	if err := writeNew(temp); err != nil {
		return err
	}
	defer os.Remove(temp) // on success, the content is linked under its final name
	if os.Link(temp, target) != nil {
		// The file exists, or the file system has no hard links. A rename is not safe, because it would
		// replace a file that another process has just created.
		err = writeNew(target)
	}
	if err != nil {
		return err
	}
	return FlushName(target)
}

// CheckSavable returns an error if Save would fail for path. It lets a program fail early, before it has
// produced the content. It changes nothing.
func CheckSavable(path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return nil // a pipe may have no reader yet
	}
	if err == nil {
		f, err := OS.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return Explain(path, err)
		}
		return f.Close()
	}
	target, err := follow(OS, path)
	if err != nil {
		return err
	}
	f, err := createTemp(filepath.Dir(target), path, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// stream writes directly to path, without a temporary file.
func stream(path string, flag int, write func(io.Writer) error) error {
	f, err := OS.OpenFile(path, flag, 0)
	if err != nil {
		return err
	}
	return errors.Join(fill(f, write), f.Close())
}

// follow resolves symbolic links, even if the final target does not exist. It does not follow the links
// that represent a process's file descriptors.
func follow(dir Dir, path string) (string, error) {
	if dir == OS { // The guard would find no link in the result.
		if err := checkPath(path); err != nil {
			return "", err
		}
	}
	for range maxLinks {
		to, err := dir.Readlink(path)
		if err != nil || isDescriptor(path) {
			return path, nil // not a link, or missing
		}
		if !filepath.IsAbs(to) {
			// Not filepath.Join: it would drop "x/..", which differs if x is a link.
			to = filepath.Dir(path) + string(filepath.Separator) + to
		}
		path = to
	}
	return "", &fs.PathError{Op: "write", Path: path, Err: errors.New("too many symbolic links")}
}

// SaveReplaces reports whether a second Save to path replaces the first. A device, a named pipe or a
// descriptor would receive both.
func SaveReplaces(path string) bool {
	target, err := PrepareStore(path)
	return err == nil && !isDescriptor(target)
}

// isDescriptor reports whether path refers to a process's file descriptor.
func isDescriptor(path string) bool {
	return strings.HasPrefix(path, "/proc/") || strings.HasPrefix(path, "/dev/fd/")
}

// replace writes the new content to a temporary file and renames that to path, or overwrites path in
// place if renaming is not possible. old is nil if the file does not exist yet.
func replace(path string, old fs.FileInfo, perm fs.FileMode, write func(io.Writer) error) error {
	if old != nil {
		perm = 0o600 // until CopyOwnerAndMode runs, because the content may be secret
	}
	temp, err := createTemp(filepath.Dir(path), path, perm)
	beside := err == nil
	if !beside && old != nil {
		temp, err = createTemp(os.TempDir(), path, perm)
	}
	if err != nil {
		return err
	}
	if err := tempdir.Add(temp.Name()); err != nil {
		return errors.Join(err, temp.Close())
	}
	if old == nil {
		giveToDirOwner(OS, temp.Name(), temp)
	}
	canRename := beside && CopyOwnerAndMode(temp, old) == nil
	err = errors.Join(fill(temp, write), temp.Close())
	tempdir.Keep(temp.Name()) // While copyInto overwrites path, this is the only complete copy.
	if err != nil {
		return errors.Join(withPath(err, temp.Name(), path), os.Remove(temp.Name()))
	}
	if canRename && os.Rename(temp.Name(), path) == nil {
		return FlushName(path)
	}
	return copyInto(path, temp.Name())
}

func tempName(dir string) string { return filepath.Join(dir, tempPrefix+rand.Text()) }

// createTemp creates a file with a random name in dir. An error refers to path instead.
func createTemp(dir, path string, perm fs.FileMode) (*os.File, error) {
	name := tempName(dir)
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	return file, Explain(path, withPath(err, name, path))
}

// withPath replaces the temporary file's name in an error with path, which the user knows.
func withPath(err error, temp, path string) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok && failed.Path == temp {
		failed.Path = path
	}
	return err
}

// fill writes the content of f and flushes it to the disk.
func fill(f *os.File, write func(io.Writer) error) error {
	w := bufio.NewWriterSize(f, 64<<10)
	// After a failed write, Flush only repeats its error.
	if err := cmp.Or(write(w), w.Flush()); err != nil {
		return err
	}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		return err
	}
	return Flush(f)
}

// CopyOwnerAndMode gives a new file the group, mode and owner of old by the rule of [Copy], and returns an
// error if not all of that is permitted. It does nothing if old is nil.
func CopyOwnerAndMode(file *os.File, old fs.FileInfo) error {
	info, err := file.Stat()
	if err != nil || old == nil {
		return err
	}
	was := AccessOf(old)
	rule := Copy{Source: was, Replaced: &was}
	now, err := rule.Apply(file, AccessOf(info))
	if err == nil && !rule.IsSetIn(now) {
		return fs.ErrPermission
	}
	return err
}

// copyInto overwrites the file at path with the content of temp, and removes temp. If the copy fails
// partway, temp is kept and the error includes its path.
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
		return fmt.Errorf("%s was only partly written, and its new content is in %s: %w", path, temp, err)
	}
	return os.Remove(temp)
}

// FlushName syncs the directory entry of a file, so that it survives a power failure. It reports only
// I/O errors, because network and FUSE file systems reject a directory sync with all kinds of errors.
func FlushName(path string) error { return flushName(OS, path) }

func flushName(dir Dir, name string) error {
	if err := FlushDirIn(dir, filepath.Dir(name)); errors.Is(err, syscall.EIO) {
		return fmt.Errorf("%s was written, but may be lost in a power cut: %w", filepath.Join(dir.Name(), name), err)
	}
	return nil
}
