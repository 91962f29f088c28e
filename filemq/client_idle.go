package filemq

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/idlewatch"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

type clientHooks = hooks.Slot[hooks.FileClient]

// awaitIdle implements hooks.FileClient.AwaitIdle.
func (c *Client) awaitIdle(ctx context.Context, idle, limit time.Duration) idlewatch.Result {
	decided := make(chan struct{})
	c.mu.Lock()
	watch := idlewatch.New(c.clock.Now(), idle)
	if limit > 0 {
		watch.Limit(c.clock.Now(), limit)
	}
	c.client.Watch = watch
	c.idleDecided = decided
	c.step(&engine.Tick{})
	c.unlock()
	select {
	case <-decided:
	case <-ctx.Done():
	case <-c.done:
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	for watch.Result() != idlewatch.Pending && c.notifying && !c.stopped {
		c.room.Wait()
	}
	return watch.ResultAt(c.clock.Now())
}

// wakeIfDecided wakes awaitIdle once its watch has a result. The caller must hold mu.
func (c *Client) wakeIfDecided() {
	if c.idleDecided != nil && c.client.Watch.Result() != idlewatch.Pending {
		close(c.idleDecided)
		c.idleDecided = nil
	}
}
