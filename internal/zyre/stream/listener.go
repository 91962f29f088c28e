package stream

import (
	"fmt"
	"math"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// listener is a virtual port. As with TCP, Dial succeeds before Accept is called. The limits on
// streams also limit the queue. The mutable fields are guarded by Host.mu.
type listener struct {
	host *Host
	port uint16

	queue   []*Conn
	arrived signal
	err     error // why Accept fails; nil while the port is open
	closed  bool  // Close was called
}

// Listen implements Node.Listen. The error is a *net.OpError.
func (h *Host) Listen(network, address string) (net.Listener, error) {
	l, err := h.listen(network, address)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: network, Addr: namedAddr(address), Err: err}
	}
	return l, nil
}

func (h *Host) listen(network, address string) (*listener, error) {
	host, port, err := splitAddress(network, address)
	if err != nil {
		return nil, err
	}
	if !h.mayListenAt(host) {
		text := fmt.Sprintf(`%q is not this node: omit the host, as in ":%d", to accept streams from peers`, host, port)
		return nil, describe(text, syscall.EADDRNOTAVAIL)
	}
	l, err := h.bind(port)
	if err != nil {
		return nil, err
	}
	// This may wait for a newer roster. Meanwhile, the handshake refuses streams to the port.
	if err := h.cfg.Guard.CheckOwn(h.ctx, access.Serve, access.Port(l.port)); err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// mayListenAt reports whether host is a wildcard or names this node. It rejects loopback addresses,
// because a caller that uses one expects that other machines cannot connect.
func (h *Host) mayListenAt(host string) bool {
	self := h.cfg.Self
	if addr, err := netip.ParseAddr(host); err == nil {
		return addr.IsUnspecified() || addr == addressOf(self.ID, 0).Addr()
	}
	return host == "" || strings.EqualFold(host, self.Name) || strings.EqualFold(host, self.ID.String())
}

// bind opens port, or a free ephemeral port if that is 0.
func (h *Host) bind(port uint16) (*listener, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isStopped() {
		return nil, errNodeClosed
	}
	if port == 0 {
		port = h.freePort()
	}
	if h.listeners[port] != nil {
		return nil, syscall.EADDRINUSE
	}
	l := &listener{host: h, port: port}
	h.listeners[port] = l
	return l, nil
}

// freePort returns the next free ephemeral port, or one in use if all are. It requires h.mu.
func (h *Host) freePort() uint16 {
	for range math.MaxUint16 - firstEphemeral + 1 {
		h.lastPort = nextEphemeral(h.lastPort)
		if h.listeners[h.lastPort] == nil {
			break
		}
	}
	return h.lastPort
}

// enqueue passes c to the listener on its port, and reports whether there is one.
func (h *Host) enqueue(c *Conn) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	l := h.listeners[c.slot.port]
	if l == nil {
		return false
	}
	// Aborted streams no longer count against the limits, so they must not pile up here.
	l.queue = slices.DeleteFunc(append(l.queue, c), func(c *Conn) bool { return c.slot.stage == stageFreed })
	l.arrived.Broadcast()
	return true
}

// Accept returns the next stream. It skips streams that were aborted while they waited.
func (l *listener) Accept() (net.Conn, error) {
	l.host.mu.Lock()
	defer l.host.mu.Unlock()
	for l.err == nil {
		if len(l.queue) == 0 {
			l.arrived.wait(&l.host.mu, time.Time{})
			continue
		}
		c := l.queue[0]
		l.queue = slices.Delete(l.queue, 0, 1)
		if c.slot.stage != stageFreed {
			return c, nil
		}
	}
	return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: l.err}
}

// Addr returns a *net.TCPAddr that every node of the mesh can dial.
func (l *listener) Addr() net.Addr { return tcpAddr(l.host.cfg.Self.ID, l.port) }

// Close frees the port, and resets the streams that were not accepted. The others stay open.
func (l *listener) Close() error {
	l.host.mu.Lock()
	wasClosed := l.closed
	l.closed = true
	unaccepted := l.end(net.ErrClosed)
	l.host.mu.Unlock()
	for _, c := range unaccepted {
		c.abort(errNotQueued)
	}
	if wasClosed {
		return &net.OpError{Op: "close", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
	}
	return nil
}

// end frees the port, makes Accept fail with err, and returns the queue. It requires Host.mu.
func (l *listener) end(err error) (unaccepted []*Conn) {
	if l.err != nil {
		return nil
	}
	l.err = err
	delete(l.host.listeners, l.port)
	l.arrived.Broadcast()
	unaccepted = l.queue
	l.queue = nil
	return unaccepted
}
