package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// errNameTaken means that the name is owned by another sender or by the local user.
var errNameTaken = errors.New("an existing file with that name did not come from this sender: remove it to receive this one")

// check returns an error unless the sender may replace the file name with the content next. next is zero
// for a deletion, or if the digest is unknown. It returns the digest of the existing file, if any.
func (b *inbox) check(ctx context.Context, name string, next filemq.SHA256, digest fileguard.Digester) (present filemq.SHA256, err error) {
	if !b.owns(name) {
		if _, err := b.senders.Lstat(name); err != nil {
			return present, nil // the store reports names that the OS rejects
		}
		return present, errNameTaken
	}
	present, err = b.senders.Check(ctx, name, next, digest)
	if err == nil && !present.IsZero() && present == next { // The caller may confirm the file.
		err = hooks.Of(b.Store).AwaitFlushed(name)
	}
	if errors.Is(err, fileguard.ErrChanged) {
		if b.rights.c.opt.Overwrite && !present.IsZero() { // a link or directory has no digest
			return present, nil
		}
		err = fmt.Errorf("%w, so it was not replaced: rename or remove it to receive this version", err)
	}
	return present, err
}

// isUnmodified reports whether the store knows that a file is unmodified since its delivery.
func (b *inbox) isUnmodified(ctx context.Context, name string) bool {
	f, err := b.Store.Open(ctx, name)
	if err != nil {
		return false
	}
	defer f.Close() // opened read-only
	return b.senders.Get(name).Covers(f.Entry().SHA256)
}

// lastCheck is like check, but runs immediately before the change. It checks permissions last, because
// they may change while the existing file is being hashed.
func (b *inbox) lastCheck(ctx context.Context, name string, next filemq.SHA256) (present filemq.SHA256, err error) {
	present, err = b.check(ctx, name, next, b.senders.ReadDigest)
	return present, cmp.Or(b.rights.check(name), err)
}

// precheck is like check, but runs before the transfer. It avoids hashing, so it may miss a change.
func (b *inbox) precheck(ctx context.Context, name string, next filemq.SHA256) error {
	_, err := b.check(ctx, name, next, b.quickDigest(next))
	if err == nil {
		return nil
	}
	if conflict := b.Conflict(name); conflict != nil {
		return conflict // the name differs only in spelling, or is that of a directory
	}
	return fmt.Errorf("content: %q: %w", name, err)
}

// followRename renames a file or directory of the sender, if the sender changed only the case of its
// name and the file system is case-insensitive.
func (b *inbox) followRename(want filemq.Entry) error {
	return hooks.Of(b.Store).FollowRename(want, func(r hooks.Rename) error {
		if !b.owns(r.Cause) && !b.senders.Missing(r.Cause) {
			return fmt.Errorf("this file system does not distinguish the name from %q: %w", r.Cause, errNameTaken)
		}
		for old := range r.Files {
			if err := b.rights.check(old); err != nil {
				return err
			}
		}
		return b.senders.Follow(r)
	})
}

// quickDigest returns a Digester that trusts the store's cached digest while size, time and inode are
// unchanged. It still hashes a file that appears to equal next, because no commit would verify that one.
func (b *inbox) quickDigest(next filemq.SHA256) fileguard.Digester {
	return func(ctx context.Context, name string) (filemq.SHA256, error) {
		f, err := b.Store.Open(ctx, name)
		if err != nil {
			return b.senders.ReadDigest(ctx, name)
		}
		known := f.Entry().SHA256
		_ = f.Close() // opened read-only
		if known == next {
			return b.senders.ReadDigest(ctx, name)
		}
		return known, nil
	}
}
