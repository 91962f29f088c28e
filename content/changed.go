package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// errTaken means that a name belongs to another sender, or to the owner of the inbox.
var errTaken = errors.New("a file of that name did not come from this sender: remove it to receive this one")

// check returns an error unless the sender may give a name the content next, which is zero
// if it is unknown, and for a deletion. It returns the digest of the present file, if any.
func (b *inbox) check(ctx context.Context, name string, next filemq.SHA256, digest fileguard.Digester) (present filemq.SHA256, err error) {
	if !b.owns(name) {
		if _, err := b.senders.Root().Lstat(filepath.FromSlash(name)); err != nil {
			return present, nil // the store reports names that the system refuses
		}
		return present, errTaken
	}
	present, err = b.senders.Check(ctx, name, next, digest)
	if errors.Is(err, fileguard.ErrChanged) {
		if b.rights.c.opt.Overwrite && !present.IsZero() { // a link or a folder has no digest
			return present, nil
		}
		err = fmt.Errorf("%w, so it stays: rename or remove it to receive this version", err)
	}
	return present, err
}

// isAsDelivered reports whether the store knows that a file has not been changed.
func (b *inbox) isAsDelivered(ctx context.Context, name string) bool {
	f, err := b.Store.Open(ctx, name)
	if err != nil {
		return false
	}
	defer f.Close() // it was only read
	return b.senders.Get(name).Covers(f.Entry().SHA256)
}

// lastCheck is like check, right before the change. It asks the rules last, because reading the
// present file may take long.
func (b *inbox) lastCheck(ctx context.Context, name string, next filemq.SHA256) (present filemq.SHA256, err error) {
	present, err = b.check(ctx, name, next, b.senders.ReadDigest)
	return present, cmp.Or(b.rights.check(name), err)
}

// precheck is like check, before a file travels. It saves reading, and may miss a change.
func (b *inbox) precheck(ctx context.Context, name string, next filemq.SHA256) error {
	_, err := b.check(ctx, name, next, b.quickDigest(next))
	if err == nil {
		return nil
	}
	if conflict := b.Conflict(name); conflict != nil {
		return conflict // the name has another spelling, or is that of a folder
	}
	return fmt.Errorf("content: %q: %w", name, err)
}

// followRename renames a file of the sender, or its folder, if the sender has changed only the
// case of that name and the file system ignores case.
func (b *inbox) followRename(want filemq.Entry) error {
	return hooks.Of(b.Store).FollowRename(want, func(r hooks.Rename) error {
		if !b.owns(r.Cause) && !b.senders.Missing(r.Cause) {
			return fmt.Errorf("this file system takes it for %q: %w", r.Cause, errTaken)
		}
		for old := range r.Files {
			if err := b.rights.check(old); err != nil {
				return err
			}
		}
		return b.senders.Follow(r)
	})
}

// quickDigest returns a Digester that trusts the store while size, time and inode are the same.
// It still reads a file that seems to be next already, because no commit would check that one.
func (b *inbox) quickDigest(next filemq.SHA256) fileguard.Digester {
	return func(ctx context.Context, name string) (filemq.SHA256, error) {
		f, err := b.Store.Open(ctx, name)
		if err != nil {
			return b.senders.ReadDigest(ctx, name)
		}
		known := f.Entry().SHA256
		_ = f.Close() // it was only read
		if known == next {
			return b.senders.ReadDigest(ctx, name)
		}
		return known, nil
	}
}
