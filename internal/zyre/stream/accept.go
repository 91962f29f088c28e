package stream

import (
	"errors"
	"net"
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
)

var errRefused = errors.New("the stream was refused")

// Admit reserves room for a stream from the peer that has sent a preamble, on a socket whose remote
// address is addr. It returns false at a limit and after Stop. Otherwise the caller must call serve,
// which takes over the connection and returns when the handshake has ended.
func (h *Host) Admit(from zre.ID, addr netip.Addr) (serve func(net.Conn), ok bool) {
	peer, _ := h.peer(from) // it has no key until it has entered
	s := &slot{inbound: true, peer: Peer{ID: from}, owner: fairshare.OwnerOf(peer.Key, addr)}
	if h.reserve(h.ctx, s) != nil {
		h.count(&h.counts.Refused)
		return nil, false
	}
	return func(nc net.Conn) {
		c, err := h.runHandshake(s, nc, h.answer)
		if err != nil {
			h.count(&h.counts.Refused)
			h.free(s)
			h.cfg.Log.Debug("stream not accepted", "peer", from.String(), "error", err)
			return
		}
		h.count(&h.counts.Accepted)
		if !h.enqueue(c) {
			c.abort(errNotQueued)
		}
	}, true
}

// answer is the server's side of the handshake.
func (h *Host) answer(s *slot, x *handshake) (record.Cipher, error) {
	key, r, err := x.readRequest()
	if err != nil {
		return 0, err
	}
	cipher, isShared := record.LocalOffer().Choose(r.ciphers)
	if isShared != (h.cfg.Cert != nil) {
		return 0, errMalformed
	}
	answer := reply{status: h.decide(s, x.nc, Peer{ID: r.from, Key: key}, &r)}
	if answer.status == statusTooMany {
		return 0, errTooMany
	}
	if answer.status != statusOK {
		return 0, errors.Join(errRefused, x.writeReply(&answer))
	}
	answer.isBlind = isBlind(tunnel.Socket(x.nc))
	x.isPeerBlind = r.ciphers.Contains(wantsReceipts)
	x.hasReceipts = answer.isBlind || x.isPeerBlind
	answer.hasReceipts = x.hasReceipts
	answer.sourcePort = s.sourcePort
	if h.cfg.Cert != nil {
		answer.cipher = cipher
		answer.proofs = h.cfg.Mesh.Proofs(key, true)
	}
	return cipher, x.writeReply(&answer)
}

// decide checks a request from client, whose key is authenticated. The rules come before the
// listener, so that a caller without permission cannot tell which ports are open.
func (h *Host) decide(s *slot, nc net.Conn, client Peer, r *request) status {
	if client.ID != s.peer.ID || r.to != h.cfg.Self.ID {
		return statusUnauthorized
	}
	// The two ends of a session do not report ENTER at the same moment.
	var peer Peer
	err := h.waitFor(s.ctx, func() (hasEntered bool) {
		peer, hasEntered = h.peer(client.ID)
		return hasEntered
	})
	if err != nil {
		return statusUnknownPeer
	}
	if peer.Key != client.Key || h.authorize(peer, nc, r.proofs, true) != nil {
		return statusUnauthorized
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	s.peer = peer
	s.port = r.port
	if denied, ok := errors.AsType[*access.Refusal](h.checkRules(s)); ok {
		if denied.Verb == access.Call {
			return statusMayNotCall
		}
		return statusMayNotServe
	}
	if h.listeners[s.port] == nil {
		return statusNoListener
	}
	if !h.chargeKey(s) {
		return statusTooMany
	}
	s.sourcePort = h.nextSourcePort(peer)
	h.remember(s, s.sourcePort)
	return statusOK
}

// chargeKey makes s count for the key of its peer, if that had not entered when s was admitted. It
// reports false if the key is at a limit. It requires h.mu.
func (h *Host) chargeKey(s *slot) bool {
	if s.peer.Key.IsZero() || s.owner.HasKey(s.peer.Key) {
		return true
	}
	s.owner = fairshare.OwnerOf(s.peer.Key, netip.Addr{})
	u := h.usageFor(s)
	return u.ofPeer < h.cfg.PerPeer && h.hasInboundRoom(u)
}
