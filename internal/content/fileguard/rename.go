package fileguard

import (
	"context"
)

type renameKey struct{}

// WithRename returns a context with which Create of a store calls before, as filestore.Store.FollowRename does.
func WithRename(ctx context.Context, before func(Rename) error) context.Context {
	return context.WithValue(ctx, renameKey{}, before)
}

// RenameFrom returns the function of WithRename, or nil.
func RenameFrom(ctx context.Context) func(Rename) error {
	before, _ := ctx.Value(renameKey{}).(func(Rename) error)
	return before
}

// Follow copies the receipts of renamed files to their new names. The old names keep theirs,
// because the rename may fail, and the sender may still delete them.
func (s *Receipts) Follow(rename Rename) error {
	var copies []Receipt
	for from, to := range rename.Files {
		r := s.Get(from)
		r.Name = to
		copies = append(copies, r)
	}
	return s.Put(copies...)
}

// Rename describes a rename that changes only the case of a name.
type Rename struct {
	// Cause is the old name of the incoming file.
	Cause string
	// Files maps old names to new ones. It has several entries if a directory is renamed.
	Files map[string]string
}
