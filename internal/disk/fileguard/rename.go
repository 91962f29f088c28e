package fileguard

import "github.com/zyremesh/go-zyre/filemq"

// A Rename changes only the case of a name.
type Rename struct {
	// Cause is the old name of the file that arrives.
	Cause string
	// Files has the new name of each file by its old one. There are several if a folder is renamed.
	Files map[string]string
}

// FollowRename makes room for a file whose name was changed only in case, if store, a
// *dirstore.Store, takes both names for one. It calls before first, and returns its error. The
// store does the same in Create, without asking. Package dirstore sets the function.
var FollowRename func(store filemq.Store, want filemq.Entry, before func(Rename) error) error

// Follow copies the receipts of renamed files to their new names. The old names keep theirs,
// because the rename may fail, and the sender may still delete them.
func (s *Receipts) Follow(rename Rename) error {
	for from, to := range rename.Files {
		r := s.Get(from)
		r.Name = to
		if err := s.Put(r); err != nil {
			return err
		}
	}
	return nil
}
