package content

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// lockDeletion is like lockPath. The owner's change counts as a pending deletion until unlock is called.
func (b *inbox) lockDeletion(ctx context.Context, name string) (unlock func(), err error) {
	deletions, done := &b.rights.c.gate.deletions, make(chan struct{})
	if b.isGated() && b.owns(name) {
		deletions.Store(name, done)
	}
	release, _, err := b.lockPath(ctx, name, filemq.SHA256{})
	end := func() {
		deletions.CompareAndDelete(name, done)
		close(done)
	}
	if err != nil {
		end()
		return nil, err
	}
	return func() {
		release(false)
		end()
	}, nil
}

// pendingDeletion returns a channel that is closed when the deletion of a file has ended, or nil if there is none.
func (b *inbox) pendingDeletion(name string) <-chan struct{} {
	value, _ := b.rights.c.gate.deletions.Load(name)
	done, _ := value.(chan struct{})
	return done
}

// lockPath acquires the hooks.Gate.Lock of a name, if the inbox has one. next is zero for a deletion, or if it is unknown.
func (b *inbox) lockPath(ctx context.Context, name string, next filemq.SHA256) (unlock func(isStored bool), hasWaited bool, err error) {
	c := b.rights.c
	if b.isGated() {
		err = c.awaitGate(ctx)
	}
	if err != nil || c.gate.Lock == nil {
		return func(bool) {}, false, err
	}
	f := hooks.File{SHA256: next.String()}
	f.Group, f.Name = splitPath(name)
	return c.gate.Lock(ctx, f)
}

// create is like createNow, but tries again once a command that is using the file has ended. That command may
// delete the file, which frees its space and removes its changes.
func (b *inbox) create(ctx context.Context, want filemq.Entry, isMissing bool, create createFunc) (filemq.Partial, error) {
	name := b.groupDir + want.Path
	// An earlier deletion goes first: it frees the name, and must not remove this version.
	if done := b.pendingDeletion(name); done != nil && b.rights.refusal(name) == nil {
		select {
		case <-done:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	p, err := b.createNow(ctx, want, isMissing, create)
	if err == nil || errors.Is(err, filemq.ErrDeclined) || !b.maySupersede(name) {
		return p, err
	}
	unlock, hasWaited, lockErr := b.lockPath(ctx, name, want.SHA256)
	if lockErr != nil {
		return nil, lockErr
	}
	unlock(false)
	if !hasWaited {
		return nil, err
	}
	return b.createNow(ctx, want, false, create)
}
