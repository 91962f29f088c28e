package fileguard

import (
	"context"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

// sideSuffixes turn the name of a log, box, map or voter's file into those of the files that its program trusts.
var sideSuffixes = []string{"-wal", "-shm", "-journal", "-spool", "-rotate", "-page.token", ".id", ".new", ".recovering"}

// checkSideFile returns an error if giving name the content next would change a side file of a store that the user
// keeps in the directory. A planted write-ahead log would replace the content of its database.
func (s *Receipts) checkSideFile(ctx context.Context, name string, next engine.SHA256) error {
	store := s.storeOf(name)
	if store == "" {
		return nil
	}
	if present, _ := s.digestOf(ctx, name, s.ReadDigest); present == next { // An unreadable file counts as different.
		return nil
	}
	return fmt.Errorf("the name is reserved for %s, which a program on the receiving host uses: send the file under another name", store)
}

// storeOf returns the user's store that has name, or one of its parents, as a side file, or "".
func (s *Receipts) storeOf(name string) string {
	for end := len(name); end > 0; end = strings.LastIndexByte(name[:end], '/') {
		for _, suffix := range sideSuffixes {
			cut := end - len(suffix)
			if cut > 0 && strings.EqualFold(name[cut:end], suffix) && s.isUsersStore(name[:cut]) {
				return name[:cut]
			}
		}
	}
	return ""
}

// isUsersStore reports whether name has a lock file, and is not a received copy. It does not open the file, because
// that would release this process's locks on it.
func (s *Receipts) isUsersStore(name string) bool {
	_, noFile := s.Lstat(name)
	_, noLock := s.Lstat(name + ".lock")
	return noFile == nil && noLock == nil && s.Get(name).IsTombstone()
}
