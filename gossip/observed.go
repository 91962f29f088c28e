package gossip

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// This file implements observed endpoints: see the package comment. They are negotiated because
// the extra tuple would harm others. C Zyre dials the value of every tuple, whatever its key, and
// its second connection would replace the first.

const (
	observedExtension = "observed"  // the key of a HELLO that announces the extension
	observedPrefix    = "observed/" // followed by the ID of a node, the key of a tuple
)

// observation is where a hub sees the node of a tuple.
type observation struct {
	endpoint zre.Endpoint // zero unless the node is behind NAT
	// source is the connection that may change endpoint, or nil for any. Hubs can see one node
	// at different addresses, and would otherwise overwrite each other's value forever.
	source  *conn
	changes tokenBucket
}

// leafClaim is the identity that a leaf claims in HELLO. It is zero if the leaf is not a node.
type leafClaim struct {
	key   string     // the key of the leaf's own tuple
	local netip.Addr // its end of the connection, before any translation
}

// helloMsg returns the HELLO for a hub.
func (e *Engine) helloMsg(h *hub) Msg {
	if !h.sameLib {
		return Msg{Kind: KindHello}
	}
	m := Msg{Kind: KindHello, Key: observedExtension}
	if local := h.conn.local; e.isPeer() && local.IsValid() {
		m.Value = e.cfg.ID.String() + "," + local.Unmap().WithZone("").String()
	}
	return m
}

// acceptExtension answers the HELLO of a leaf if it announces the extension.
func (e *Engine) acceptExtension(now mono.Time, ln *conn, hello *Msg, fx *Effects) {
	if hello.Key != observedExtension {
		return
	}
	ln.observes = true
	idText, addrText, _ := strings.Cut(hello.Value, ",")
	key, _, isNode := nodeKey(idText)
	if local, err := netip.ParseAddr(addrText); err == nil && isNode {
		ln.leaf = leafClaim{key: key, local: local.WithZone("")}
	}
	e.send(now, ln, Msg{Kind: KindHello, Key: observedExtension}, fx)
}

// extensionAccepted handles the HELLO of a hub, and sends the endpoints that had to wait for it.
func (e *Engine) extensionAccepted(now mono.Time, ln *conn, hello *Msg, fx *Effects) {
	if hello.Key != observedExtension {
		e.stats.Ignored++
		return
	}
	if ln.observes {
		return
	}
	ln.observes = true
	for _, t := range e.table.sorted {
		if t.visible && t.hub != ln.hub {
			e.sendObserved(now, ln, t, fx)
		}
	}
}

// observeLeaf updates the observed endpoint of a leaf that has just published its own tuple.
func (e *Engine) observeLeaf(now mono.Time, ln *conn, m *Msg, fx *Effects) {
	if m.Key != ln.leaf.key || e.conns[ln.link] != ln {
		return
	}
	t := e.table.get(m.Key)
	if t == nil || !t.isHint || t.dead || t.value != m.Value {
		return
	}
	// A node that publishes another address than that of this connection has Advertise, or its
	// inbox does not accept connections on this interface.
	published, _ := t.hint.Endpoint.Addr()
	remote := ln.remote.Addr().Unmap()
	translated := published == ln.leaf.local && remote != published && remote.IsGlobalUnicast()
	switch {
	case translated:
		e.setObserved(now, ln, t, zre.Endpoint{Host: remote.String(), Port: t.hint.Endpoint.Port}, fx)
	case t.observed.source == nil:
		e.setObserved(now, ln, t, zre.Endpoint{}, fx) // the node has reconnected without NAT
	}
}

// parseObservedKey returns the ID in the key of an observed endpoint.
func parseObservedKey(key string) (zre.ID, bool) {
	text, ok := strings.CutPrefix(key, observedPrefix)
	if !ok {
		return zre.ID{}, false
	}
	_, id, isNode := nodeKey(text)
	return id, isNode
}

// receiveObserved handles an endpoint that another hub has observed.
func (e *Engine) receiveObserved(now mono.Time, ln *conn, id zre.ID, value string, fx *Effects) {
	if id == e.cfg.ID {
		return
	}
	t := e.table.get(id.String())
	hasTuple := t != nil && t.isHint && !t.dead
	if !ln.observes || !hasTuple || len(value) > e.cfg.Limits.Value {
		e.stats.Ignored++
		return
	}
	hint, err := ParseHint(t.key, value)
	isMalformed := err != nil && value != ""
	hasOtherSource := t.observed.source != nil && t.observed.source != ln
	if isMalformed || hasOtherSource {
		e.stats.Ignored++
		return
	}
	e.setObserved(now, ln, t, hint.Endpoint, fx)
}

// setObserved changes the observed endpoint of t, and passes it on. A zero endpoint withdraws it.
func (e *Engine) setObserved(now mono.Time, from *conn, t *tuple, endpoint zre.Endpoint, fx *Effects) {
	if endpoint == t.observed.endpoint {
		return
	}
	if !t.observed.changes.allow(now, changesBurst, changesInterval) {
		e.stats.Ignored++
		return
	}
	t.observed.endpoint = endpoint
	t.observed.source = from
	if !t.isObserved() {
		t.observed.source = nil
	}
	if t.visible {
		e.broadcastObserved(now, t, from, fx)
	}
	e.emitFind(t, false, fx)
}

// isObserved reports whether t has an observed endpoint.
func (t *tuple) isObserved() bool { return !t.dead && t.observed.endpoint.Port != 0 }

// observedMsg returns the PUBLISH that sets or withdraws the observed endpoint of t.
func (t *tuple) observedMsg() Msg {
	m := Msg{Kind: KindPublish, Key: observedPrefix + t.key}
	if t.isObserved() {
		m.Value = t.observed.endpoint.String()
	}
	return m
}

// sendObserved sends the observed endpoint of t, if it has one and ln has announced the extension.
func (e *Engine) sendObserved(now mono.Time, ln *conn, t *tuple, fx *Effects) {
	if ln.observes && t.isObserved() {
		e.send(now, ln, t.observedMsg(), fx)
	}
}

// broadcastObserved sends observedMsg on all connections with the extension, except one.
func (e *Engine) broadcastObserved(now mono.Time, t *tuple, except *conn, fx *Effects) {
	for _, ln := range slices.Clone(e.subscribers) { // a send may close a connection
		if ln != except && ln.observes {
			e.send(now, ln, t.observedMsg(), fx)
		}
	}
}
