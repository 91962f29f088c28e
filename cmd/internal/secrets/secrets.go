package secrets

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
)

// ErrWithheld is the error of a command that was asked to send a secret.
var ErrWithheld = errors.New(Kinds + " are not sent: to send one on purpose, put it in an archive")

// A Set contains the secret files and directories that a command uses. They are recognized by
// identity, so links and other spellings of a path match too, and so does a file that replaces one. The zero value is empty.
type Set struct {
	// WasSent, if not nil, reports whether this version of a file has been sent before, so that it need not be opened.
	WasSent func(path string, info fs.FileInfo) bool

	inUse      []usedFile
	givenNames []string // base names of the files that the user has named
}

type usedFile struct {
	path string      // absolute, and without links
	info fs.FileInfo // when the command started
}

// InUse returns the set of those paths that exist. A roster directory also adds its key files.
func InUse(paths ...string) Set {
	var s Set
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			continue
		}
		s.inUse = append(s.inUse, usedFile{disk.ResolveExisting(path), info})
		if info.IsDir() {
			s.inUse = append(s.inUse, InUse(rosterfile.Dir(path).SecretFiles()...).inUse...)
		}
	}
	return s
}

// Contains reports whether info describes a member of the set.
func (s Set) Contains(info fs.FileInfo) bool {
	return slices.ContainsFunc(s.inUse, func(used usedFile) bool { return os.SameFile(used.info, info) || used.isReplacedBy(info) })
}

func (u usedFile) isReplacedBy(info fs.FileInfo) bool {
	if !strings.EqualFold(info.Name(), filepath.Base(u.path)) {
		return false
	}
	now, err := os.Stat(u.path)
	return err == nil && os.SameFile(now, info)
}

// IsSecret reports whether path, after following links, is in the set, or satisfies IsStored or IsBackup.
func (s Set) IsSecret(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && s.In(filepath.Dir(path))(path, info)
}

// isOriginal is like IsSecret, but ignores backups.
func (s Set) isOriginal(path string) bool {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return false
	}
	info, err := os.Lstat(target)
	return err == nil && (s.Contains(info) || IsStored(target, info))
}

// IsBackup reports whether path is named like a backup of a key or of a secret next to it, such as NAME~ or
// .NAME.swp, or like the temporary file with which this program saves any file.
func (s Set) IsBackup(path string) bool {
	dir, name := filepath.Split(path)
	if !textfile.IsLeftover(name) {
		return false
	}
	if strings.HasPrefix(name, ".zyre-save-") {
		return true
	}
	for end := len(name) - 1; end > 1; end-- {
		isSuffix := strings.ContainsRune(".~#", rune(name[end]))
		original := strings.TrimLeft(name[:end], ".#")
		if !isSuffix || original == "" {
			continue
		}
		isKey := matchesAny(keyNames, original) || matchesAny(rosterNames, original)
		if isKey || s.isOriginal(dir+original) || s.isOriginal(dir+name[:end]) {
			return true
		}
	}
	return false
}

// In returns a function like IsSecret for the entries of dir, which examines dir only once. info must
// come from os.Lstat.
func (s Set) In(dir string) (isSecret func(path string, info fs.FileInfo) bool) {
	isState := isInChatState(dir)
	return func(path string, info fs.FileInfo) bool {
		if info.Mode()&fs.ModeSymlink != 0 {
			target, err := filepath.EvalSymlinks(path)
			return s.IsBackup(path) || (err == nil && s.IsSecret(target))
		}
		if isState || s.Contains(info) || s.IsBackup(path) {
			return true
		}
		wasSent := s.WasSent != nil && s.WasSent(path, info)
		return !wasSent && isStoredItself(path, info)
	}
}
