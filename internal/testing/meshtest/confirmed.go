package meshtest

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zyre"
)

// Confirmed sends numbered messages, and records those that a receiver has acknowledged. The zero value is ready
// to use, and safe for concurrent use.
type Confirmed struct {
	mu    sync.Mutex
	texts []string
}

// Shout shouts to a group with a single member until ctx is done, in batches that it flushes. It pauses after each.
func (c *Confirmed) Shout(ctx context.Context, node *zyre.Node, group string, pause time.Duration) {
	receiver := func() (id zyre.ID, ok bool) {
		members := node.PeersByGroup(group)
		if len(members) == 0 {
			return id, false
		}
		return members[0].ID, true
	}
	c.Send(ctx, node, pause, receiver, func(text []byte) error { return node.Shout(ctx, group, text) })
}

// Send is like Shout for any way to send. A batch counts only if receiver returns the same before and after it,
// because sending to nobody succeeds too.
func (c *Confirmed) Send(ctx context.Context, node *zyre.Node, pause time.Duration, receiver func() (zyre.ID, bool), send func([]byte) error) {
	for number := 0; clock.Sleep(ctx, pause) == nil; {
		before, isPresent := receiver()
		if !isPresent {
			continue
		}
		var batch []string
		for range 10 {
			number++
			if text := fmt.Sprintf("item%dx", number); send([]byte(text)) == nil {
				batch = append(batch, text)
			}
		}
		after, isPresent := receiver()
		if node.Flush(ctx) == nil && isPresent && after == before {
			c.mu.Lock()
			c.texts = append(c.texts, batch...)
			c.mu.Unlock()
		}
	}
}

// Count returns the number of acknowledged messages.
func (c *Confirmed) Count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.texts)
}

// Missing returns the acknowledged messages that are not in delivered.
func (c *Confirmed) Missing(delivered []string) (missing []string) {
	isDelivered := map[string]bool{}
	for _, text := range delivered {
		isDelivered[text] = true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, text := range c.texts {
		if !isDelivered[text] {
			missing = append(missing, text)
		}
	}
	return missing
}
