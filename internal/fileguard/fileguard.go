// Package fileguard lets package content protect files of a dirstore.Store, without adding
// to the public names of either.
package fileguard

import (
	"context"
	"errors"
)

// ErrKept means that an inbox keeps a file because its owner has changed it.
var ErrKept = errors.New("the receiver has changed its copy, and keeps it")

// A Guard returns an error if a file must stay as it is. next is the SHA-256 of the verified
// content that would get its name, or zero for a deletion.
//
// The store calls a Guard without a lock, so it may read the whole file. If the file changes
// meanwhile, the store leaves it alone and returns an error.
type Guard func(next [32]byte) error

type key struct{}

// With returns a context with which Commit and Delete of a store call guard first.
func With(ctx context.Context, guard Guard) context.Context {
	return context.WithValue(ctx, key{}, guard)
}

// From returns the Guard of a context, or nil.
func From(ctx context.Context) Guard {
	guard, _ := ctx.Value(key{}).(Guard)
	return guard
}

// FirstDigests returns, by name, the oldest SHA-256 in the journal of a folder. It is zero
// if the times show that this content was written in place, not delivered. Package dirstore
// sets the function.
var FirstDigests func(dir string) map[string][32]byte
