package memnet

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"time"
)

type listener struct {
	socket
	queue []*conn
}

// Listen listens for streams.
func (p *Process) Listen(network, address string) (net.Listener, error) {
	if !strings.HasPrefix(network, "tcp") {
		return nil, net.UnknownNetworkError(network)
	}
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	addr, err := p.bind(address)
	if err == nil && p.listeners[addr.Port()] != nil {
		err = syscall.EADDRINUSE
	}
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	}
	l := new(listener)
	l.open(p, addr)
	p.listeners[addr.Port()] = l
	return l, nil
}

func (l *listener) Accept() (net.Conn, error) {
	l.net.mu.Lock()
	defer l.net.mu.Unlock()
	for l.process.awaitResume(); !l.closed; l.process.awaitResume() {
		if len(l.queue) > 0 {
			c := l.queue[0]
			l.queue = l.queue[1:]
			return c, nil
		}
		l.readers.Wait()
	}
	return nil, net.ErrClosed
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.addr) }

func (l *listener) Close() error {
	l.locked(l.close)
	return nil
}

func (l *listener) close() {
	if l.closed {
		return
	}
	l.closed = true
	delete(l.process.listeners, l.addr.Port())
	for _, c := range l.queue {
		c.abort()
	}
	l.wakeAll()
}

// Dial connects after a round trip. While no packets pass, it tries once a second.
func (p *Process) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if !strings.HasPrefix(network, "tcp") {
		return nil, net.UnknownNetworkError(network)
	}
	p.host.net.mu.Lock()
	defer p.host.net.mu.Unlock()
	p.awaitResume()
	c, err := p.dial(ctx, address)
	p.awaitResume()
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	return c, nil
}

func (p *Process) dial(ctx context.Context, address string) (*conn, error) {
	from := p.host
	to, port, err := p.resolve(address)
	if err != nil {
		return nil, err
	}
	flow := to.index<<16 | int(port)
	target := to.addrIn(address)
	source := from.sourceFor(target)
	if !source.IsValid() {
		return nil, syscall.ENETUNREACH
	}
	if target.Is6() {
		flow = ^flow
	}
	late := from.lossDelay(to, flow, synPacket) + to.lossDelay(from, flow, synAckPacket)
	for pause := late; ; pause = maxRetransmit {
		from.net.sleep(ctx, pause+from.delay(to, flow)+to.delay(from, flow))
		passes := from.reaches(to) && to.reaches(from) && !from.loses(to, flow) && !to.loses(from, flow)
		blocked := to.blocking && to != from
		renumbered := !from.has(source) || !to.has(target)
		answered := passes && !blocked && !renumbered
		switch l := to.process.listeners[port]; {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case p.ended:
			return nil, syscall.ENETDOWN
		case answered && l == nil:
			return nil, syscall.ECONNREFUSED
		case answered:
			return p.connect(l, source, target, flow), nil
		}
	}
}

// sleep unlocks the mutex for d, or until ctx ends.
func (n *Net) sleep(ctx context.Context, d time.Duration) {
	n.mu.Unlock()
	defer n.mu.Lock()
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// connect makes both ends of a connection, and returns that of p. Ports and flows are counted
// for each destination, so they do not depend on the order of dials to different hosts.
func (p *Process) connect(l *listener, source, target netip.Addr, flow int) *conn {
	p.host.dials[l.addr]++
	count := p.host.dials[l.addr]
	dialed := &conn{flow: flow*31 + count*7919}
	accepted := &conn{flow: ^dialed.flow - p.host.index*104729, accepted: true, probes: acceptedProbes, peer: dialed}
	dialed.peer = accepted
	dialed.open(p, netip.AddrPortFrom(source, uint16(firstDialPort+count%portRange)))
	accepted.open(l.process, netip.AddrPortFrom(target, l.addr.Port()))
	p.host.conns = append(p.host.conns, dialed)
	l.host.conns = append(l.host.conns, accepted)
	late := p.host.lossDelay(l.host, dialed.flow, ackPacket)
	dialed.note(late, "connects", nil)
	if late > 0 {
		l.net.after(late, func() { l.enqueue(accepted) })
	} else {
		l.enqueue(accepted)
	}
	return dialed
}

// enqueue passes a connection whose handshake is complete to Accept.
func (l *listener) enqueue(c *conn) {
	if l.closed {
		c.abort()
		return
	}
	l.queue = append(l.queue, c)
	l.readers.Signal()
}
