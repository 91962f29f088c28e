package gossip

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/zre"
)

// tuple is a key with its value and state: see the package comment.
type tuple struct {
	key   string // for a node, always ID.String
	value string // for a dead tuple, the last value
	hint  Hint   // the parsed value, if isHint
	// isHint is true if value has the endpoint of a node. Other values are sent to others
	// too.
	isHint bool

	conn          *conn // the connection on which it arrived; nil once that has closed
	hub           *hub  // the hub that sent it, even while it is offline
	connected     bool  // this node has a session with the tuple's node
	publishedByUs bool  // this node publishes it on behalf of the tuple's node

	dead         bool
	unreachable  bool
	visible      bool      // the tuple is sent to others
	changedAt    mono.Time // when it was last shown, hidden or marked as dead
	expiresAt    mono.Time // when it is forgotten; mono.Never while it has a source
	retryAt      mono.Time // when to pass an unreachable tuple to the node again
	retry        time.Duration
	contradicted []*conn // connections that were told that the tuple is dead
	// dispute is a connection that has published a farewell although the tuple's source has not. If
	// the source has not confirmed it by disputeAt, the farewell is contradicted.
	dispute   *conn
	disputeAt mono.Time
	changes   tokenBucket

	observed observation
}

// mayShow reports whether t has a source.
func (t *tuple) mayShow() bool {
	switch {
	case t.dead:
		return false
	case t.connected, t.conn != nil && t.conn.hub == nil:
		return true
	case t.unreachable:
		return false
	}
	return t.hub != nil
}

// set sets the value of t, and discards what was observed for the previous one.
func (t *tuple) set(value string, id zre.ID, isNode bool) {
	t.observed.endpoint = zre.Endpoint{}
	t.observed.source = nil
	t.value = value
	t.isHint = false
	if isNode {
		if h, err := ParseHint(t.key, value); err == nil {
			t.hint = h
			t.isHint = true
			return
		}
	}
	t.hint = Hint{ID: id}
}

// table has the tuples in a map, and sorted by key so that loops have a fixed order.
type table struct {
	byKey  map[string]*tuple
	sorted []*tuple
}

func (t *table) get(key string) *tuple { return t.byKey[key] }

func (t *table) add(u *tuple) {
	i, _ := slices.BinarySearchFunc(t.sorted, u.key, compareTuple)
	t.sorted = order.Insert(t.sorted, i, u)
	t.byKey[u.key] = u
}

func (t *table) remove(u *tuple) {
	if i, ok := slices.BinarySearchFunc(t.sorted, u.key, compareTuple); ok {
		t.sorted = slices.Delete(t.sorted, i, i+1)
		delete(t.byKey, u.key)
	}
}

func compareTuple(t *tuple, key string) int { return cmp.Compare(t.key, key) }

// nodeKey returns the standard form of a key, and the ID if it is the key of a node.
func nodeKey(key string) (canonical string, id zre.ID, isNode bool) {
	id, err := zre.ParseID(key)
	if err != nil || id.IsZero() {
		return key, zre.ID{}, false
	}
	return id.String(), id, true
}
