package fileguard

import (
	"context"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// CheckSideFile returns a final error if giving name the content next would change a side file of a store that the
// user keeps in the directory. A planted write-ahead log would replace the content of its database. The inbox of
// files from other hosts must call it before a commit.
func (s *Receipts) CheckSideFile(ctx context.Context, name string, next engine.SHA256) error {
	store := s.storeOf(name)
	if store == "" {
		return nil
	}
	if present, _ := s.digestOf(ctx, name, s.ReadDigest); present == next { // An unreadable file counts as different.
		return nil
	}
	return errtext.New("the name is reserved for "+store+" on the receiving host: send the file under another name", verdict.ErrFinal)
}

// storeOf describes the store that has name, or one of its parents, as a side file, or "".
func (s *Receipts) storeOf(name string) string {
	for end := len(name); end > 0; end = strings.LastIndexByte(name[:end], '/') {
		// A collector also trusts a token that is older than its log.
		if strings.EqualFold(name[max(end-len(formats.TokenSuffix), 0):end], formats.TokenSuffix) {
			return "the page of a log"
		}
		for _, suffix := range formats.SideSuffixes {
			cut := end - len(suffix)
			if cut > 0 && strings.EqualFold(name[cut:end], suffix) && s.isUsersStore(name[:cut]) {
				return "the program that uses " + name[:cut]
			}
		}
	}
	return ""
}

// isUsersStore reports whether name has our lock file, and is not a received copy. It does not open the file, because
// that would release this process's locks on it.
func (s *Receipts) isUsersStore(name string) bool {
	_, noFile := s.Lstat(name)
	return noFile == nil && s.Get(name).IsTombstone() && s.isOurLock(name+".lock")
}

// isOurLock reports whether a file may be empty or contain only an inode number, unlike a Gemfile.lock.
func (s *Receipts) isOurLock(name string) bool {
	const maxDigits = 20
	if info, err := s.Lstat(name); err != nil || !info.Mode().IsRegular() || info.Size() > maxDigits {
		return false
	}
	text, _ := s.root.ReadFile(filepath.FromSlash(name)) // An unreadable one may be another user's.
	return strings.Trim(string(text), "0123456789") == ""
}
