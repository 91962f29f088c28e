package files

import (
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxTrackedReceivers limits the memory of dropouts.
const maxTrackedReceivers = 1 << 16

// dropouts records the receivers that have disconnected before they had all files, and have not subscribed
// again. It is safe for concurrent use.
type dropouts struct {
	mu        sync.Mutex
	receivers map[zyre.ID]*trackedReceiver
}

type trackedReceiver struct {
	name       string // empty if it has subscribed before it entered
	hasDropped bool
}

// watch adds d to the observers of the subscriptions of node's receivers.
func (d *dropouts) watch(node *zyre.Node, opt *content.Options) {
	d.receivers = map[zyre.ID]*trackedReceiver{}
	next := hooks.Of(opt).OnSubscription
	hooks.Of(opt).OnSubscription = func(s hooks.Subscription) {
		peer, _ := node.Peer(s.Peer) // Its name is gone once it has exited.
		d.note(s, peer.Name)
		next(s)
	}
}

func (d *dropouts) note(s hooks.Subscription, name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := d.receivers[s.Peer]
	switch {
	case s.Ended && !s.IsIncomplete:
		delete(d.receivers, s.Peer)
	case r != nil:
		r.hasDropped = s.Ended
	case !s.Ended && !s.Peer.IsZero() && len(d.receivers) < maxTrackedReceivers:
		d.receivers[s.Peer] = &trackedReceiver{name: name}
	}
}

// gone returns the sorted labels of the dropouts that are no longer peers of node.
func (d *dropouts) gone(node *zyre.Node) (labels []string) {
	isPeer := map[zyre.ID]bool{}
	for _, p := range node.Peers() {
		isPeer[p.ID] = true
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for id, r := range d.receivers {
		if r.hasDropped && !isPeer[id] {
			labels = append(labels, console.NameWithID(r.name, id))
		}
	}
	slices.Sort(labels)
	return labels
}
