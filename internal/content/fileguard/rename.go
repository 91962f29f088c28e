package fileguard

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/hooks"
)

type renameKey struct{}

// WithRename returns a context with which Create of a store calls before, as hooks.Store.FollowRename does.
func WithRename(ctx context.Context, before func(hooks.Rename) error) context.Context {
	return context.WithValue(ctx, renameKey{}, before)
}

// RenameFrom returns the function of WithRename, or nil.
func RenameFrom(ctx context.Context) func(hooks.Rename) error {
	before, _ := ctx.Value(renameKey{}).(func(hooks.Rename) error)
	return before
}

// Follow copies the receipts of renamed files to their new names. The old names keep theirs,
// because the rename may fail, and the sender may still delete them.
func (s *Receipts) Follow(rename hooks.Rename) error {
	var copies []Receipt
	for from, to := range rename.Files {
		r := s.Get(from)
		r.Name = to
		copies = append(copies, r)
	}
	return s.Put(copies...)
}
