package lifecycle

import (
	"context"

	"github.com/zyremesh/go-zyre/zyre"
)

// DropEvents reads the events of a node and drops them, until stop is called. A command that has
// read its last event calls it, because unread messages would stop the node.
func DropEvents(node *zyre.Node) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		buf := make([]zyre.Event, 64)
		for {
			if _, err := node.RecvBatch(ctx, buf); err != nil {
				return
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}
