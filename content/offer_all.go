package content

import (
	"context"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/zyre"
)

// port implements hooks.Content.Port.
func (c *Content) port() uint16 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.server == nil {
		return 0
	}
	return c.server.Addr().Port()
}

// fetchAll implements hooks.Content.Fetch. It grants a peer no more than announcing its server would: one
// connection, on which the inbox checks each file.
func (c *Content) fetchAll(ctx context.Context, from zyre.ID, port uint16) error {
	p, isConnected := c.node.Peer(from)
	if !isConnected || !c.accepts(&p) {
		return ErrNotTaken
	}
	if _, isFetching := c.fetching.LoadOrStore(from, true); isFetching {
		return filemq.ErrBusy
	}
	defer c.fetching.Delete(from)
	if !c.beginWork() {
		return ErrClosed
	}
	defer c.working.Done()
	client, err := c.connect(&p, endpointOf(&p, fmt.Sprintf("tcp://*:%d", port)), c.notifier(&p))
	if err != nil {
		return err
	}
	in := c.inboxOf(c.rightsOf(&p))
	in.isPrivate = true
	if err = client.Subscribe("/", in); err == nil {
		select {
		case <-ctx.Done():
		case <-c.ctx.Done():
		}
	}
	return errors.Join(err, client.Close(context.Background()))
}

// beginWork adds the caller to c.working, unless c is closed.
func (c *Content) beginWork() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.working.Add(1)
	}
	return !c.closed
}
