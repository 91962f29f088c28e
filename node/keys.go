package node

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// In a secure mesh (Config.Key), only a connection authenticates a key: anyone on the network can
// send a beacon with any ID, key and source address. A beacon therefore only suggests where to
// dial, and with which key. An ID belongs to the first key that uses it on a connection, until that
// peer is gone. Such a peer is called bound.

const otherKeyText = "HELLO uses the ID of a peer that has a different key"

// secure reports whether every connection authenticates its peer's key.
func (c *Config) secure() bool { return !c.Key.IsZero() }

// checkTarget returns an error if the key of a static endpoint does not fit the security of
// this node.
func (c *Config) checkTarget(to Target) error {
	switch {
	case to.Key.IsZero() && !c.Key.IsZero():
		return fmt.Errorf("%w: %s requires the peer's public key: expected tcp://host:port|key", ErrKey, to.Endpoint)
	case !to.Key.IsZero() && c.Key.IsZero():
		return fmt.Errorf("%w: %s includes a key, but security is not enabled on this node", ErrKey, to.Endpoint)
	}
	return nil
}

// isVerified reports whether p has authenticated its key, or does not need to because the mesh is open.
func (p *peer) isVerified(cfg *Config) bool { return !cfg.secure() || p.keyBound }

// ownsID reports whether p's ID currently belongs to p.key: p is bound, and the session or mailbox
// that bound it still exists.
func (p *peer) ownsID() bool {
	isInContact := p.recv.helloReceived || p.visible() || p.canSend()
	return p.keyBound && isInContact
}

// isCredible reports whether to act on a beacon. In a secure mesh, a leaving beacon only causes a
// PING: if the node has left, GOODBYE or its closed connections will confirm it.
func (e *Engine) isCredible(now mono.Time, p *peer, b *zre.Beacon, from netip.AddrPort, fx *Effects) bool {
	switch {
	case !e.cfg.secure():
		return true
	case !b.Secure:
		fx.note(b.ID, NotePlainBeacon, from.String())
		return false
	case p != nil && p.ownsID() && p.key != b.Key:
		fx.note(b.ID, "ignored a beacon whose key differs from the peer's key", from.String())
		return false
	case b.Port == 0:
		if p != nil && p.visible() && p.canSend() && p.pings.unanswered == 0 {
			e.ping(now, p, fx)
		}
		return false
	}
	return true
}

// checkSender returns why a HELLO does not belong to its sender, or "" if it does. C does not
// check the header. p is the peer with the ID of l, or nil.
func (l *inbound) checkSender(m *zre.Msg, p *peer, cfg *Config) string {
	if !cfg.secure() {
		return ""
	}
	text, ok := m.Hello.Headers.Get(zre.KeyHeader)
	key, err := curve.ParseKey(text)
	switch {
	case !ok || err != nil:
		return "HELLO without a valid " + zre.KeyHeader
	case key != l.key:
		return "HELLO key differs from the key of its connection"
	case p != nil && p.ownsID() && p.key != l.key:
		return otherKeyText
	}
	return ""
}

// bind assigns p's ID to key, which a connection of p has authenticated. It discards state created
// for other keys.
func (e *Engine) bind(p *peer, key curve.Key, fx *Effects) {
	if !e.cfg.secure() || p.ownsID() {
		return
	}
	p.keepTokensFor(key)
	if p.keyBound && p.key == key {
		return
	}
	p.keyBound = true
	p.key = key
	p.addrs.beacons = slices.DeleteFunc(p.addrs.beacons, func(c beaconAddr) bool { return c.key != key })
	p.addrs.hints = slices.DeleteFunc(p.addrs.hints, func(h hint) bool { return h.key != key })
	for _, b := range []**mailbox{&p.mailbox, &p.replacement} {
		if *b != nil && (*b).key != key {
			e.links.dropMailbox(*b, "peer has a different key", fx)
			*b = nil
		}
	}
}

// keepTokensFor forgets both tokens if they were exchanged with another key. They outlast connections, and
// whoever knows one can sign preambles with it.
func (p *peer) keepTokensFor(key curve.Key) {
	if p.tokenKey == key {
		return
	}
	p.tokenKey = key
	p.token = 0
	p.recv.token = 0
	p.recv.peerMailbox = 0
	p.recv.received = 0
	p.useToken(0)
}

// checkHint returns why to ignore a hint with the given key, or "". p is nil for an unknown node.
func (c *Config) checkHint(p *peer, key curve.Key) string {
	switch {
	case !c.secure():
	case key.IsZero():
		return "ignored a hint without a key: this node connects only to secure nodes"
	case p != nil && p.ownsID() && p.key != key:
		return "ignored a hint whose key differs from the peer's key"
	}
	return ""
}

// nextKey chooses the key for the next dial of a peer that is not bound. It rotates through the
// keys from beacons and hints, so a false key costs only one dial.
func (p *peer) nextKey() {
	if p.ownsID() {
		return
	}
	keys := make([]curve.Key, 0, len(p.addrs.beacons)+len(p.addrs.hints))
	for i := range p.addrs.beacons {
		keys = append(keys, p.addrs.beacons[i].key)
	}
	for i := range p.addrs.hints {
		keys = append(keys, p.addrs.hints[i].key)
	}
	start := slices.Index(keys, p.key)
	for i := range keys {
		if k := keys[(start+1+i)%len(keys)]; k != p.key {
			p.key = k
			return
		}
	}
}

// revoked ends the sessions of the peers that use the given key.
func (e *Engine) revoked(now mono.Time, in *Revoked, fx *Effects) {
	for _, p := range slices.Clone(e.peers.sorted) {
		if p.keyBound && p.key == in.Key && e.peers.get(p.id) == p {
			fx.note(p.id, "peer is no longer allowed", in.Key.String())
			e.removePeer(now, p, ReasonRevoked, fx)
		}
	}
}

// shortKey returns the first 8 hex digits of a key.
func shortKey(k curve.Key) string { return strings.ToUpper(hex.EncodeToString(k[:4])) }
