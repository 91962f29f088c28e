package content

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

func (v inboxView) SetLock(lock hooks.Lock) { v.c.gate.lock = lock }

// lock acquires the hooks.Lock of a name, if the inbox has one. next is zero for a deletion.
func (b *inbox) lock(ctx context.Context, name string, next filemq.SHA256) (unlock func(isStored bool), hasWaited bool, err error) {
	c := b.rights.c
	if b.isGated() {
		err = c.awaitGate(ctx)
	}
	if err != nil || c.gate.lock == nil {
		return func(bool) {}, false, err
	}
	f := hooks.File{SHA256: next.String()}
	f.Group, f.Name = splitPath(name)
	return c.gate.lock(ctx, f)
}

// create is like createNow, but tries again once a command that is using the file has ended. That command may
// delete the file, which frees its space and removes its changes.
func (b *inbox) create(ctx context.Context, want filemq.Entry, isMissing bool, create createFunc) (filemq.Partial, error) {
	p, err := b.createNow(ctx, want, isMissing, create)
	name := b.groupDir + want.Path
	if err == nil || errors.Is(err, filemq.ErrDeclined) || !b.maySupersede(name) {
		return p, err
	}
	unlock, hasWaited, lockErr := b.lock(ctx, name, want.SHA256)
	if lockErr != nil {
		return nil, lockErr
	}
	unlock(false)
	if !hasWaited {
		return nil, err
	}
	return b.createNow(ctx, want, false, create)
}
