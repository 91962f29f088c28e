package zyre

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/node"
)

// topicHooks is how the rest of the node reaches the topic driver. It has function values, which are nil
// until topics are used, so that other programs do not link their code. Guarded by Node.mu.
type topicHooks struct {
	owesFilters  bool // a peer has had no room for a change of this node's filters
	awaitsWindow bool // retained values, or messages for an overdue member, wait until a peer has confirmed earlier ones

	overtakes func(node.Command) bool // reports whether a command would overtake the owed filters
	addLost   func(exit *Event) (unsentEpoch uint64)
	count     func() topicCounts
	withdraw  func(topic string)                  // must be called without Node.mu
	pending   func(now mono.Time) []hooks.Pending // the members that owe their filters

	publish func(ctx context.Context, to hooks.Selection, topic string, payload []byte) error // must be called without Node.mu

	// For Flush. holds reports whether a subscriber's outbox has a publication that f waits for.
	// If not, it has added the subscribers that have stopped reading to f.losses.
	startEpoch func() uint64
	holds      func(now mono.Time, f *flushCall) bool

	// For Close.
	abandon   func()   // drops and counts what the outboxes contain
	abandoned []string // the subscribers that have missed publications since Close began
}

// topicCounts contains the counters of topics for Stats.
type topicCounts struct {
	published uint64 // calls of Publish and PublishRetained that returned nil
	delivered uint64 // messages that subscriptions have returned to the application
	dropped   uint64 // messages that full subscriptions have dropped
	lost      uint64 // what countLost has added to the engine's Event.Lost
	retained  int    // values that this node currently retains
}

// mustWait reports whether c has to wait until a peer has been sent this node's filters.
func (h *topicHooks) mustWait(c node.Command) bool { return h.owesFilters && h.overtakes(c) }

// countLost adds the published messages that a peer may have missed to its Exit event. It returns the
// epoch of the oldest one that was never sent, or noEpoch.
func (h *topicHooks) countLost(exit *Event) (unsentEpoch uint64) {
	if h.addLost == nil {
		return noEpoch
	}
	return h.addLost(exit)
}

// withdraw implements hooks.Node.Withdraw.
func (n *Node) withdraw(topic string) {
	n.mu.Lock()
	withdraw := n.mu.topics.withdraw
	n.mu.Unlock()
	if withdraw != nil {
		withdraw(topic)
	}
}

// publishTo implements hooks.Node.PublishTo.
func (n *Node) publishTo(ctx context.Context, to hooks.Selection, topic string, payload []byte) error {
	n.mu.Lock()
	publish := n.mu.topics.publish
	n.mu.Unlock()
	if publish == nil {
		panic("invariant: PublishTo follows another use of topics")
	}
	return publish(ctx, to, topic, payload)
}

// counts returns the counters, which are zero if the node has not used topics.
func (h *topicHooks) counts() topicCounts {
	if h.count == nil {
		return topicCounts{}
	}
	return h.count()
}
