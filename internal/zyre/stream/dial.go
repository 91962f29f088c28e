package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
)

// Dial implements Node.Dial. The error is a *net.OpError.
func (h *Host) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(h.ctx, cancel)()
	c, err := h.dial(ctx, network, address)
	if err == nil {
		h.count(&h.counts.Dialed)
		return c, nil
	}
	h.count(&h.counts.FailedDials)
	switch {
	case h.isStopped():
		err = errNodeClosed
	case ctx.Err() != nil && errors.Is(err, context.Cause(ctx)) && !errors.Is(err, ctx.Err()):
		err = describe(err.Error(), err, ctx.Err()) // the context has a cause of its own
	default:
		err = describe(err.Error(), err)
	}
	return nil, &net.OpError{Op: "dial", Net: network, Addr: namedAddr(address), Err: err}
}

func (h *Host) dial(ctx context.Context, network, address string) (*Conn, error) {
	host, port, err := splitAddress(network, address)
	if err != nil {
		return nil, err
	}
	if port == 0 {
		return nil, &net.AddrError{Err: "the port must be between 1 and 65535", Addr: address}
	}
	if err := h.cfg.Guard.CheckOwn(ctx, access.Call, access.Port(port)); err != nil {
		return nil, err
	}
	nodes, err := h.resolve(ctx, host)
	if err != nil {
		return nil, err
	}
	// A member can run several nodes under its name, such as a server and a command of the CLI.
	var tried []zre.ID
	for {
		c, err := h.dialPeer(ctx, nodes[0], port)
		isWrongNode := errors.Is(err, errNoListener) || errors.Is(err, errors.ErrUnsupported)
		if !isWrongNode {
			return c, err
		}
		tried = append(tried, nodes[0].ID)
		if nodes = h.siblings(ctx, host, nodes[0].Key, tried); len(nodes) == 0 {
			return nil, err
		}
	}
}

func (h *Host) dialPeer(ctx context.Context, peer Peer, port uint16) (*Conn, error) {
	s := &slot{peer: peer, owner: fairshare.OwnerOf(peer.Key, netip.Addr{}), port: port}
	if err := h.reserve(ctx, s); err != nil {
		return nil, err
	}
	c, err := h.connect(s)
	if err != nil {
		if s.ctx.Err() != nil {
			err = context.Cause(s.ctx)
		}
		h.free(s)
	}
	return c, err
}

// connect opens the stream of s. It checks the rules only now, so that ApplyPolicy finds the slot
// if they change afterwards.
func (h *Host) connect(s *slot) (*Conn, error) {
	if err := h.checkRules(s); err != nil {
		return nil, err
	}
	giveUp := time.Now().Add(h.cfg.Expired)
	for {
		began := time.Now()
		c, err := h.tryConnect(s)
		// Each step has a short timeout at both ends, which a few retransmissions can exceed. The peer
		// then closes the connection, as it does at a limit, so only the duration shows the cause.
		wasDelayed := time.Since(began) >= h.cfg.Timeout
		if err == nil || !wasDelayed || isRefusal(err) || hasPassed(giveUp) || s.ctx.Err() != nil {
			return c, err
		}
		if _, isHere := h.peer(s.peer.ID); !isHere {
			return nil, err
		}
	}
}

func (h *Host) tryConnect(s *slot) (*Conn, error) {
	nc, err := h.open(s.ctx, s.peer.ID)
	if err != nil {
		return nil, err
	}
	return h.runHandshake(s, nc, h.call)
}

// isRefusal reports whether err is a decision of either node, which another attempt would not change.
func isRefusal(err error) bool {
	_, isDenied := errors.AsType[*access.Refusal](err)
	status, isAnswer := errors.AsType[preamble.Status](err)
	if isDenied || isAnswer && status != preamble.Unreachable {
		return true
	}
	return errors.Is(err, errNoListener) || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, errUnauthorized) || errors.Is(err, errNoSession)
}

// open returns a connection on which the peer expects a handshake.
func (h *Host) open(ctx context.Context, peer zre.ID) (net.Conn, error) {
	if peer == h.cfg.Self.ID {
		return h.openLoopback()
	}
	// A peer that has just entered may not have processed this node's HELLO yet. Open backs off
	// for a fraction of a second, which is not enough on a busy host.
	giveUp := time.Now().Add(h.cfg.Timeout)
	nc, err := h.cfg.Mesh.Open(ctx, peer)
	for errors.Is(err, preamble.Unauthenticated) && !hasPassed(giveUp) {
		nc, err = h.cfg.Mesh.Open(ctx, peer)
	}
	switch {
	case errors.Is(err, preamble.NoListener):
		return nil, errNoListener
	case errors.Is(err, errors.ErrUnsupported), errors.Is(err, preamble.Malformed):
		return nil, errUnsupported
	}
	return nc, err
}

// openLoopback connects this node to itself, in memory.
func (h *Host) openLoopback() (net.Conn, error) {
	serve, ok := h.Admit(h.cfg.Self.ID, netip.Addr{})
	if !ok {
		return nil, preamble.TooManyStreams
	}
	client, server := newPipe()
	h.work.Go(func() { serve(server) })
	return client, nil
}

// runHandshake runs one side of the handshake on nc, and returns the stream. After an error, nc is
// closed, and the caller must free s.
func (h *Host) runHandshake(s *slot, nc net.Conn, side func(*slot, *handshake) (record.Cipher, error)) (*Conn, error) {
	h.advance(s, stageHandshake)
	stop := context.AfterFunc(s.ctx, func() { nc.Close() })
	x := &handshake{nc: nc, cert: h.cfg.Cert, timeout: h.cfg.Timeout}
	cipher, err := side(s, x)
	stop() // if the handshake was already interrupted, establish fails
	if err == nil {
		err = nc.SetDeadline(time.Time{})
	}
	if err != nil {
		nc.Close()
		return nil, err
	}
	c := newConn(h, s, nc, x.records(cipher))
	c.usesReceipts = c.isRelayed || x.hasReceipts
	c.marksProgress = c.usesReceipts && x.isPeerBlind && !c.isRelayed
	if err := h.establish(c); err != nil {
		nc.Close()
		return nil, err
	}
	c.watchPath()
	if s.exit != nil { // safe without the lock: exit is fixed after establish
		c.peerLeft(s.exit)
	}
	return c, nil
}

// call is the client's side of the handshake.
func (h *Host) call(s *slot, x *handshake) (record.Cipher, error) {
	r := request{from: h.cfg.Self.ID, to: s.peer.ID, port: s.port}
	if h.cfg.Cert != nil {
		r.ciphers = record.LocalOffer()
		r.proofs = h.cfg.Mesh.Proofs(s.peer.Key, false)
	}
	r.ciphers = append(r.ciphers, endMarks, knowsReceipts)
	if isBlind(tunnel.Socket(x.nc)) {
		r.ciphers = append(r.ciphers, wantsReceipts)
	}
	x.timeout *= 2 // before it replies, the server may wait one timeout for this node to enter
	answer, err := x.call(s.peer.Key, &r)
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return 0, reset("the peer has closed the connection during the handshake")
	case err != nil:
		return 0, withoutSocket(err)
	case answer.status != statusOK:
		return 0, h.refusal(s, answer.status)
	case h.cfg.Cert != nil && !r.ciphers.Contains(answer.cipher):
		return 0, fmt.Errorf("%w: the peer chose a cipher that was not offered", errMalformed)
	}
	if err := h.authorize(s.peer, x.nc, answer.proofs, false); err != nil {
		return 0, fmt.Errorf("the peer is not authorized: %w", err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	x.hasReceipts = answer.hasReceipts
	x.isPeerBlind = answer.isBlind
	s.sourcePort = answer.sourcePort
	h.remember(s, s.port)
	return answer.cipher, nil
}

// refusal returns the error for a reply that refuses the stream of s.
func (h *Host) refusal(s *slot, why status) error {
	switch why {
	case statusNoListener:
		return errNoListener
	case statusMayNotCall:
		return &access.Refusal{Member: h.cfg.Guard.Self().String(), Verb: access.Call, Object: access.Port(s.port)}
	case statusMayNotServe:
		member, _ := h.cfg.Guard.Policy().Member(s.peer.Key)
		return &access.Refusal{Member: member.String(), Verb: access.Serve, Object: access.Port(s.port)}
	case statusUnauthorized:
		return errUnauthorized
	case statusUnknownPeer:
		return errNoSession
	}
	return fmt.Errorf("the peer refused the stream with status %d", why)
}

// authorize asks the node whether it accepts a connection with peer.
func (h *Host) authorize(peer Peer, nc net.Conn, proofs []byte, server bool) error {
	if h.cfg.Cert == nil || peer.ID == h.cfg.Self.ID {
		return nil
	}
	return h.cfg.Mesh.Authorize(peer, netif.AddrPort(nc.RemoteAddr()), proofs, server)
}
