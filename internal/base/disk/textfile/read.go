package textfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// Errors for use with errors.Is.
var (
	// ErrMode means that a file's permissions give other users too much access.
	ErrMode = errors.New("open to other users")
	// ErrSize means that a file exceeds its size limit.
	ErrSize = errors.New("file too large")
)

// Access is the set of permission bits that a regular file must not have.
type Access fs.FileMode

// The kinds of Access.
const (
	Anyone      Access = 0     // a plan or a result
	OwnerWrites Access = 0o022 // a record that only this user maintains
	GroupWrites Access = 0o002 // a list that administrators share
	OwnerReads  Access = 0o077 // a secret
)

// Bytes reads a file of at most limit bytes. Errors include the file's path.
func Bytes(path string, limit int, access Access) ([]byte, error) {
	// Without O_NONBLOCK, opening a named pipe would wait for a writer.
	f, err := disk.OS.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, disk.Explain(path, err)
	}
	defer f.Close() // read-only, so the error does not matter
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if err := Check(path, info, access); err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if err != nil {
		return nil, err
	}
	if len(data) > limit {
		return nil, errtext.New(fmt.Sprintf("%s is larger than %d bytes", path, limit), ErrSize)
	}
	return data, nil
}

// Read reads a text file of at most limit bytes, and decodes it as Decode does.
func Read(path string, limit int) (string, error) { return read(path, limit, Anyone, Decode) }

// ReadStored is like Read, but decodes the file as DecodeStored does, and checks its permissions.
func ReadStored(path string, limit int, access Access) (string, error) {
	return read(path, limit, access, DecodeStored)
}

func read(path string, limit int, access Access, decode func([]byte) (string, error)) (string, error) {
	data, err := Bytes(path, limit, access)
	if err != nil {
		return "", err
	}
	defer clear(data)
	text, err := decode(data)
	return text, disk.InFile(path, err)
}

// leftovers are the suffixes of backup and metadata files that editors and systems create.
var leftovers = []string{"~", ".bak", ".old", ".orig", ".rej", ".swp", ".swo", ".tmp", ".part", ".crdownload", ".dpkg-old",
	".dpkg-dist", ".rpmsave", ".rpmnew", "thumbs.db", "desktop.ini", "ehthumbs.db"}

// IsLeftover reports whether a file should be skipped when reading a directory of text files, because
// it is hidden, an editor's backup, or a system file.
func IsLeftover(name string) bool {
	lower := strings.ToLower(name)
	isAutosave := strings.HasPrefix(name, "#") && strings.HasSuffix(name, "#")
	return strings.HasPrefix(name, ".") || isAutosave ||
		slices.ContainsFunc(leftovers, func(end string) bool { return strings.HasSuffix(lower, end) })
}

// Check returns an error that matches ErrMode if a regular file or directory has any of the permission
// bits in access. It accepts the credentials of a systemd service, and accepts everything on Windows,
// which has no such modes.
func Check(path string, info fs.FileInfo, access Access) error {
	open := info.Mode().Perm() & fs.FileMode(access)
	isSpecial := !info.Mode().IsRegular() && !info.IsDir()
	if open == 0 || isSpecial || runtime.GOOS == "windows" {
		return nil
	}
	if open == aclRead && isCredential(path) {
		return nil
	}
	verb, remedy := "write to", "600"
	switch access {
	case OwnerReads:
		verb = "read"
	case GroupWrites:
		remedy = "o-w"
	}
	text := fmt.Sprintf("%s has mode %#o, and others can %s it: run chmod %s %[1]s", path, info.Mode().Perm(), verb, remedy)
	if info.Mode().Perm() == fs.ModePerm && info.Mode().IsRegular() {
		text += ", or mount the disk with umask=077 if its file system has no permissions (FAT, exFAT)"
	}
	return errtext.New(text, ErrMode)
}

// aclRead is the mode bit that an access control list sets when it lets a named user read a file.
const aclRead fs.FileMode = 0o040

// isCredential reports whether systemd has provided a file to this service with LoadCredential.
// Such a file belongs to root, and has an access control list for the service's user, so its mode
// looks as if a group could read it.
func isCredential(path string) bool {
	credentials, err := os.Stat(os.Getenv("CREDENTIALS_DIRECTORY"))
	if err != nil {
		return false
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return false
	}
	parent, err := os.Stat(filepath.Dir(target))
	return err == nil && os.SameFile(parent, credentials)
}
