package gossip

import (
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// published handles a PUBLISH.
func (e *Engine) published(now mono.Time, ln *conn, m *Msg, fx *Effects) {
	if e.conns[ln.link] != ln {
		return // the connection was closed meanwhile
	}
	if id, ok := parseObservedKey(m.Key); ok {
		e.receiveObserved(now, ln, id, m.Value, fx)
		return
	}
	key, id, isNode := nodeKey(m.Key)
	t, bye := e.table.get(key), isNode && isFarewell(m.Value)
	switch {
	case isNode && id == e.cfg.ID:
		// Others can't change this node's tuple.
		if e.own != "" && m.Value != e.own {
			e.contradict(now, ln, e.ownMsg(), fx)
			if h, err := ParseHint(m.Key, m.Value); err == nil && !bye {
				fx.Finds = append(fx.Finds, Find{Hint: h}) // another node may have the ID
			}
		}
	case len(m.Value) > e.cfg.Limits.Value:
		e.ignore("tuple ignored: its value is longer than Limits.Value", ln, fx)
	case e.cfg.Secure && isNode && !bye && !hasKey(m):
		e.ignore("tuple ignored: it has no public key, and this mesh is secure", ln, fx)
	case isNode && e.isPredecessor(ln, m.Value):
		e.ignore("tuple ignored: it belongs to an earlier node at this node's endpoint", ln, fx)
	case t == nil && bye:
		// The farewell of an unknown node.
	case !bye && e.exceedsShare(ln, t, m.Value):
		e.ignore("tuple ignored: this address has used its share of Limits.Tuples", ln, fx)
	case t == nil:
		e.addTuple(now, ln, &tuple{key: key}, m.Value, id, isNode, fx)
	case t.dead:
		e.reviveTuple(now, ln, t, m.Value, fx)
	case bye:
		e.handleFarewell(now, ln, t, fx)
	case m.Value == t.value:
		e.refreshTuple(now, ln, t, fx)
	default:
		e.updateTuple(now, ln, t, m.Value, fx)
	}
}

// isPredecessor reports whether value, which ln has published for another ID, is this node's endpoint.
// CZMQ leaves replay that tuple after this node has crashed. A C node that received it would close its
// connection to this node, because it keeps only one peer per endpoint. A go-zyre leaf is exempt:
// it may be in a container with the same address, and reachable at its observed endpoint.
func (e *Engine) isPredecessor(ln *conn, value string) bool {
	own, _, _ := strings.Cut(e.own, keyBar)
	endpoint, _, _ := strings.Cut(value, keyBar)
	return ln.hub == nil && !ln.observes && own != "" && endpoint == own
}

// exceedsShare reports whether publishing value would give the address of a leaf more than its share
// of the table. t is nil for a new key. Known keys count too, because a leaf could otherwise take
// back the tuples of its earlier connections. A hub is exempt: it speaks for many addresses.
func (e *Engine) exceedsShare(ln *conn, t *tuple, value string) bool {
	if ln.hub != nil || e.shares.Held(ln.owner) == 0 {
		return false
	}
	if t != nil {
		isEcho := t.visible && t.value == value
		isOwn := t.conn != nil && t.conn.owner == ln.owner
		if isEcho || isOwn {
			return false
		}
	}
	return e.shares.Room(ln.owner, int64(e.cfg.Limits.Tuples)) == 0
}

// release detaches t from the connection on which it arrived, if any.
func (e *Engine) release(t *tuple) {
	if t.conn != nil {
		t.conn.tuples--
		e.shares.Add(t.conn.owner, -1)
		t.conn = nil
	}
}

// hasKey reports whether a node's tuple has a public key.
func hasKey(m *Msg) bool {
	h, err := ParseHint(m.Key, m.Value)
	return err == nil && h.Key != ""
}

// ignore counts an ignored message, and logs the reason.
func (e *Engine) ignore(why string, ln *conn, fx *Effects) {
	e.stats.Ignored++
	e.note(why, ln.name(), fx)
}

// addTuple adds a tuple.
func (e *Engine) addTuple(now mono.Time, ln *conn, t *tuple, value string, id zre.ID, isNode bool, fx *Effects) {
	const full = "tuple ignored: Limits.Tuples is reached"
	limit := e.cfg.Limits.Tuples
	share := limit / 2
	if ln.hub != nil {
		share = limit // otherwise, one flooding leaf of the hub could displace all other tuples
	}
	switch {
	case ln.tuples >= share:
		e.ignore(full, ln, fx)
		return
	case !e.allowUpdate(now, ln, t): // check this before makeRoom, which looks at all tuples
		return
	case len(e.table.sorted) >= limit && !e.makeRoom():
		e.ignore(full, ln, fx)
		return
	}
	t.expiresAt = mono.Never
	t.retryAt = mono.Never
	t.disputeAt = mono.Never
	t.set(value, id, isNode)
	t.connected = e.sessions[id] != nil
	e.table.add(t)
	e.setSource(now, ln, t, fx)
	e.emitFind(t, false, fx)
	if isNode && !t.isHint {
		e.note("node tuple has no endpoint", ln.name(), fx)
	}
}

// makeRoom removes a tuple without a source.
func (e *Engine) makeRoom() bool {
	for _, t := range e.table.sorted {
		if t.expiresAt != mono.Never && !t.connected {
			e.remove(t)
			return true
		}
	}
	return false
}

// allowUpdate limits the rate of new and changed tuples of a connection, and of changes
// of a tuple: two nodes could publish different values of one key forever.
func (e *Engine) allowUpdate(now mono.Time, ln *conn, t *tuple) bool {
	if !t.changes.allow(now, changesBurst, changesInterval) ||
		!ln.newTuples.allow(now, e.cfg.Limits.Tuples, updatesInterval) {
		e.stats.Ignored++
		return false
	}
	return true
}

// updateTuple sets a new value. The last publication wins.
func (e *Engine) updateTuple(now mono.Time, ln *conn, t *tuple, value string, fx *Effects) {
	if !e.allowUpdate(now, ln, t) {
		return
	}
	t.set(value, t.hint.ID, t.hint.ID != zre.ID{})
	t.visible = false // so that setSource sends it to others
	t.unreachable = false
	t.publishedByUs = false
	t.retryAt = mono.Never
	e.setSource(now, ln, t, fx)
	e.emitFind(t, false, fx)
}

// setSource sets the source of t, and sends t to others.
func (e *Engine) setSource(now mono.Time, ln *conn, t *tuple, fx *Effects) {
	e.release(t)
	t.conn = ln
	t.hub = ln.hub
	t.expiresAt = mono.Never
	ln.tuples++
	e.shares.Add(ln.owner, 1)
	e.updateVisibility(now, t, ln, fx)
}

// refreshTuple handles a known value.
func (e *Engine) refreshTuple(now mono.Time, ln *conn, t *tuple, fx *Effects) {
	if t.dispute == ln {
		t.dispute = nil
		t.disputeAt = mono.Never
	}
	switch {
	case ln.hub == nil && !t.visible:
		// The tuple's leaf has reconnected, or another leaf has a newer report. It can't be an
		// echo, because hidden tuples are not sent.
		t.unreachable = false
		t.retryAt = mono.Never
		e.setSource(now, ln, t, fx)
		e.emitFind(t, false, fx)
	case ln.hub != nil && t.hub != nil && t.conn == nil:
		e.setSource(now, ln, t, fx)
		e.retryHint(now, t, fx)
	case ln.hub != nil && ln.since >= t.changedAt:
		// The hub may have been offline, and the node too.
		e.retryHint(now, t, fx)
	}
}

// retryHint passes an unreachable tuple to the node again.
func (e *Engine) retryHint(now mono.Time, t *tuple, fx *Effects) {
	if t.unreachable && !t.connected {
		t.retry = tupleRetry
		t.retryAt = now.Add(tupleRetry)
		e.wakeTable(t.retryAt)
		e.emitFind(t, false, fx)
	}
}

// handleFarewell handles a farewell, the announcement that a node has left. One that does not come
// from the tuple's source may be wrong, or may just have arrived first. The engine therefore waits
// before it contradicts it. The delay is random, because one node's contradiction is enough.
func (e *Engine) handleFarewell(now mono.Time, ln *conn, t *tuple, fx *Effects) {
	isFromOtherLeaf := t.conn != nil && t.conn.hub == nil && t.conn != ln
	switch {
	case t.connected || isFromOtherLeaf:
		if t.dispute != nil {
			e.stats.Ignored++
			return
		}
		t.dispute = ln
		t.disputeAt = now.Add(disputeWait + time.Duration(e.rng.Int64N(int64(disputeWait))))
		e.wakeTable(t.disputeAt)
		if t.connected {
			e.emitFind(t, true, fx) // the session will show whether the node is gone
		}
	case e.allowUpdate(now, ln, t):
		e.markDead(now, t, ln, fx)
	}
}

// contradictFarewell answers a wrong farewell with the tuple.
func (e *Engine) contradictFarewell(now mono.Time, t *tuple, fx *Effects) {
	ln := t.dispute
	t.dispute = nil
	t.disputeAt = mono.Never
	if ln != nil && t.visible && e.contradict(now, ln, Msg{KindPublish, t.key, t.value}, fx) {
		e.sendObserved(now, ln, t, fx)
	}
}

// reviveTuple handles a value for a dead tuple. A new connection may not know yet that the node has
// left, so the engine first sends the farewell. If the value is published again, it is valid: it
// comes from the node itself, or is more recent.
func (e *Engine) reviveTuple(now mono.Time, ln *conn, t *tuple, value string, fx *Effects) {
	switch {
	case isFarewell(value):
		return
	case value == t.value && !t.knows(ln):
		if e.contradict(now, ln, Msg{KindPublish, t.key, farewell(t.value)}, fx) {
			t.contradicted = append(t.contradicted, ln)
		}
		return
	case !e.allowUpdate(now, ln, t):
		return
	}
	t.dead = false
	t.contradicted = nil
	t.expiresAt = mono.Never
	t.visible = false
	t.connected = e.sessions[t.hint.ID] != nil
	t.set(value, t.hint.ID, t.hint.ID != zre.ID{})
	e.setSource(now, ln, t, fx)
	e.emitFind(t, false, fx)
}

// knows reports whether a connection has been notified that t is dead.
func (t *tuple) knows(ln *conn) bool {
	wasOpenAtChange := ln.open && ln.since <= t.changedAt
	return wasOpenAtChange || slices.Contains(t.contradicted, ln)
}
