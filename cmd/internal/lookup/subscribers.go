package lookup

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

// AwaitSubscribers waits up to wait for the first subscriber of a valid topic, and then until the mesh
// has settled. It fails without waiting if the roster does not let the node publish to the topic.
func AwaitSubscribers(ctx context.Context, node *zyre.Node, out *console.Printer, topic string, wait time.Duration) error {
	if err := hooks.Guard(node).CheckOwnTopic(ctx, topic); err != nil {
		return err
	}
	appearsWithin := func(d time.Duration) bool {
		waiting, cancel := context.WithTimeout(ctx, d)
		defer cancel()
		return node.WaitSubscribers(waiting, topic, 1) == nil
	}
	if err := await(ctx, node, out, wait, func() bool { return appearsWithin(0) }, true); err != nil {
		return err
	}
	// A peer that has only just connected needs another round trip to send its filters.
	report := node.Diagnose()
	if appearsWithin(min(ConnectTime(node), discoveryLeft(&report, wait))) {
		return nil
	}
	if text := UnreachableMembers(node, naming.TopicGroup); text != "" {
		return fmt.Errorf("waited %v: no subscriber is connected: %s", wait, text)
	}
	return fmt.Errorf("waited %v: %q has no subscribers%s%s", wait, topic, listPeers(node.Peers()), LeafHint(node))
}
