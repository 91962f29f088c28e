package content

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/zyre"
)

// Close stops publishing and receiving. The next Attach continues files that have arrived
// in part. Close waits for writes until ctx ends, and then returns its error. It may be
// called more than once. If a function of the Options calls it, it returns at once, and the
// rest happens in the background.
func (c *Content) Close(ctx context.Context) error {
	c.mu.Lock()
	first := !c.closed
	c.closed = true
	c.mu.Unlock()
	c.stop()
	inCallback := c.callbacks.Inside()
	switch {
	case first && inCallback:
		go func() {
			if err := c.shutDown(context.Background()); err != nil {
				c.log.Warn("files were not closed cleanly", "error", err)
			}
		}()
	case first:
		return c.shutDown(ctx)
	case !inCallback:
		select {
		case <-c.ended:
		case <-ctx.Done():
		}
	}
	return nil
}

// watchCallbacks returns the options with functions that Close recognizes as its callers.
func (c *Content) watchCallbacks(opt Options) Options {
	watched := opt
	if opt.Notify != nil {
		watched.Notify = func(ev Event) {
			defer c.callbacks.Enter()()
			opt.Notify(ev)
		}
	}
	if opt.Accept != nil {
		watched.Accept = func(p zyre.Peer) bool {
			defer c.callbacks.Enter()()
			return opt.Accept(p)
		}
	}
	if opt.Ask != nil {
		watched.Ask = func(ctx context.Context, ev Event) bool {
			defer c.callbacks.Enter()()
			return opt.Ask(ctx, ev)
		}
	}
	return watched
}

// shutDown ends all parts of a Content that is closed.
func (c *Content) shutDown(ctx context.Context) error {
	defer close(c.ended)
	<-c.done
	c.mu.Lock()
	joined := c.joined
	servers := []*filemq.Server{c.server, c.groups}
	c.mu.Unlock()
	var err error
	for _, s := range servers {
		if s != nil {
			err = errors.Join(err, s.Close(ctx))
		}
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
	err = errors.Join(err, c.outbox.close())
	if c.senders != nil {
		err = errors.Join(err, c.senders.Close())
	}
	return err
}
