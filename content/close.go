package content

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// Close stops publishing and receiving. Partially received files are kept, and a later Attach with
// the same inbox resumes them. Close waits until the data that is already queued for receivers has
// been sent, or returns ctx.Err() if ctx is done first. It does not wait for transfers to finish:
// call [Content.Flush] first.
//
// Close may be called more than once. Later calls wait for the first one, and always return nil.
// When called from a callback in Options, Close returns immediately, and closing continues in the
// background.
func (c *Content) Close(ctx context.Context) error {
	if err := goroutine.CheckReentry(c.node); err != nil {
		return err
	}
	c.mu.Lock()
	first := !c.closed
	c.closed = true
	endedWithNode := c.endedWithNode
	c.mu.Unlock()
	c.stop()
	inCallback := c.callbacks.Inside()
	switch {
	case first && inCallback:
		go func() {
			if err := c.shutDown(context.Background()); err != nil {
				c.log.Warn("file transfer did not shut down cleanly", "error", err)
			}
		}()
	case first:
		return c.shutDown(ctx)
	case endedWithNode && !inCallback:
		<-c.ended // This does not wait for peers, and temporary files must be removed before the program exits.
	case !inCallback:
		select {
		case <-c.ended:
		case <-ctx.Done():
		}
	}
	return nil
}

// closeWithNode runs when c.ctx ends. Unless Close has caused that, the node has stopped, and the
// servers must not outlive it.
func (c *Content) closeWithNode() {
	c.mu.Lock()
	first := !c.closed
	c.closed = true
	c.endedWithNode = first
	c.mu.Unlock()
	if !first {
		return
	}
	if err := c.shutDown(c.ctx); err != nil && !errors.Is(err, context.Canceled) {
		c.log.Warn("file transfer did not shut down cleanly", "error", err)
	}
}

// watchCallbacks wraps the callbacks in opt, so that Close can detect calls from them and their panics
// are logged. After a panic, Accept and Ask return false.
func (c *Content) watchCallbacks(opt Options) Options {
	run := func(name string, f func()) {
		if err := c.callbacks.Run(f); err != nil {
			c.log.Error("content callback failed", "callback", name, "error", err)
		}
	}
	watched := opt
	if opt.Notify != nil && !hooks.Of(&opt).IsNotifySafe {
		watched.Notify = func(ev Event) { run("Notify", func() { opt.Notify(ev) }) }
	}
	if opt.Accept != nil {
		watched.Accept = func(p zyre.Peer) (ok bool) {
			run("Accept", func() { ok = opt.Accept(p) })
			return ok
		}
	}
	if opt.Ask != nil {
		watched.Ask = func(ctx context.Context, ev Event) (ok bool) {
			run("Ask", func() { ok = opt.Ask(ctx, ev) })
			return ok
		}
	}
	return watched
}

// shutDown stops all components after the Content has been marked as closed.
func (c *Content) shutDown(ctx context.Context) error {
	defer close(c.ended)
	defer hooks.LayersOf(c.node).Remove(c.layer)
	<-c.done
	c.mu.Lock()
	joined := c.joined
	c.mu.Unlock()
	var err error
	for _, s := range c.servers() {
		err = errors.Join(err, s.Close(ctx))
	}
	// Leave the groups last: peers close the connection of a server that leaves, and drop
	// what they have not read.
	for _, group := range joined {
		if e := c.node.Leave(group); !errors.Is(e, zyre.ErrClosed) {
			err = errors.Join(err, e)
		}
	}
	for id := range c.publishers {
		c.disconnect(ctx, id)
	}
	c.working.Wait()
	if c.incoming != nil {
		c.incoming.close()
	}
	if c.host != nil {
		err = errors.Join(err, c.host.Close())
	}
	if c.in != nil {
		err = errors.Join(err, c.in.Close())
	}
	err = errors.Join(err, c.outbox.close(c.log))
	if c.senders != nil {
		err = errors.Join(err, c.senders.Close(), c.adoptions.close())
	}
	return err
}
