package lookup

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// AwaitSubscribers waits up to wait for the first subscriber of a valid topic, and then until the mesh
// has settled. It fails without waiting if the roster does not let the node publish to the topic.
func AwaitSubscribers(ctx context.Context, node *zyre.Node, out *console.Printer, topic string, wait time.Duration) error {
	if err := hooks.Guard(node).CheckOwnTopic(ctx, topic); err != nil {
		return err
	}
	w := Wait{Node: node, Time: wait, Scope: All, Audience: Subscribers, IsHere: func() bool { return HasSubscriber(node, topic) }}
	if err := w.RunAndPrint(ctx, out); err != nil || w.IsHere() {
		return err
	}
	if text := UnreachableSubscribers(node); text != "" {
		return fmt.Errorf("waited %v: no subscriber is connected: %s", wait, text)
	}
	return fmt.Errorf("waited %v: %q has no subscribers%s%s", wait, topic, listPeers(node.Peers()), LeafHint(node))
}

// HasSubscriber reports whether a topic has a subscriber. The first call makes the node ask its peers for
// their filters.
func HasSubscriber(node *zyre.Node, topic string) bool {
	expired, cancel := context.WithCancel(context.Background())
	cancel()
	return node.WaitSubscribers(expired, topic, 1) == nil
}
