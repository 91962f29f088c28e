package zyre

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// barrierPoll is how often barrier checks for the peers' answers.
const barrierPoll = 10 * time.Millisecond

// barrier implements hooks.Node.Barrier.
func (n *Node) barrier(ctx context.Context, group string) error {
	n.mu.Lock()
	isPassed := n.mu.engine.Barrier(n.clock.now(), group)
	n.mu.Unlock()
	check := func() bool {
		unread, _ := n.events.Size()
		n.mu.Lock()
		defer n.unlock()
		now := n.clock.now()
		if !n.mu.phase.active() {
			return true
		}
		isOver := isPassed(now, unread > 0, &n.mu.fx)
		n.perform()
		n.mu.alarm.Set(now, n.mu.engine.Next())
		return isOver
	}
	for !check() {
		if err := clock.Sleep(ctx, barrierPoll); err != nil {
			return err
		}
	}
	return nil
}
