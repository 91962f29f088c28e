package rollout

import (
	"context"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

var errSupersededWhileBlocked = errtext.New("another version was published while it waited for the running command", filemq.ErrDeclined)

// lockForWrite implements hooks.Gate.Lock.
func (r *Receiver) lockForWrite(ctx context.Context, f engine.File) (unlock func(isStored bool), hasWaited bool, err error) {
	var wasAdmitted bool
	r.apply(func() {
		r.engine.BeginWrite(f)
		hasWaited = r.engine.IsLocked(f)
		wasAdmitted = r.engine.IsAdmitted(f)
	})
	unlock = func(isStored bool) {
		r.apply(func() {
			r.engine.EndWrite(f, isStored)
			r.changed.Broadcast()
		})
	}
	if !hasWaited {
		return unlock, false, nil
	}
	r.log.Info("a change of a file waits until its command has ended", "file", f.Name)
	var isSuperseded bool
	err = r.await(ctx, func() bool {
		isSuperseded = wasAdmitted && !r.engine.IsAdmitted(f)
		return isSuperseded || !r.engine.IsLocked(f)
	})
	if isSuperseded {
		err = errSupersededWhileBlocked
	}
	if err != nil {
		unlock(false)
		return nil, true, err
	}
	return unlock, true, nil
}

// attemptLocked is like attempt, but keeps the inbox from changing the file meanwhile.
func (r *Receiver) attemptLocked(ctx context.Context, job *engine.Job) (outcome Outcome, ok bool) {
	if r.await(ctx, func() bool { return r.engine.Lock(job) }) != nil {
		return Outcome{}, false
	}
	defer r.apply(func() {
		r.engine.Unlock()
		r.changed.Broadcast()
	})
	return r.attempt(ctx, job)
}

// await calls isDone, which may use the engine, after each change until it returns true.
func (r *Receiver) await(ctx context.Context, isDone func() bool) error {
	for {
		var changed <-chan struct{}
		r.apply(func() {
			if !isDone() {
				changed = r.changed.Next()
			}
		})
		if changed == nil {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
