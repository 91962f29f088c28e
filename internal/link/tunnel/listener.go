package tunnel

import (
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"
)

// Listener accepts the connections that an inbox delivers to it, and those of a socket of its own
// if it has one.
type Listener struct {
	addr    net.Addr
	socket  net.Listener // nil if it only accepts from the inbox
	onClose func()

	arrivals  chan arrival
	closed    chan struct{}
	closeOnce sync.Once
	accepting sync.WaitGroup
}

type arrival struct {
	conn net.Conn
	err  error
}

// NewListener returns a listener with the address addr that only accepts what Deliver is given.
// It calls onClose when it is closed.
func NewListener(addr netip.AddrPort, onClose func()) *Listener {
	return &Listener{
		addr:     net.TCPAddrFromAddrPort(addr),
		onClose:  onClose,
		arrivals: make(chan arrival),
		closed:   make(chan struct{}),
	}
}

// AcceptFrom makes l also accept from socket, which it closes with Close. Call it once, before l is
// used. admit sees each connection first; it returns the connection to use, or nil to refuse it.
func (l *Listener) AcceptFrom(socket net.Listener, admit func(net.Conn) net.Conn) {
	l.socket = socket
	l.accepting.Go(func() {
		for {
			nc, err := socket.Accept()
			if err != nil {
				// The caller of Accept pauses after an error, which also paces this loop.
				if !l.pass(arrival{err: err}, nil) || errors.Is(err, net.ErrClosed) {
					return
				}
				continue
			}
			admitted := admit(nc)
			if admitted == nil {
				nc.Close()
			} else if !l.pass(arrival{conn: admitted}, nil) {
				admitted.Close()
			}
		}
	})
}

// Deliver passes nc to a caller of Accept, or closes it if none accepts it within timeout.
func (l *Listener) Deliver(nc net.Conn, timeout time.Duration) {
	if !l.pass(arrival{conn: nc}, time.After(timeout)) {
		nc.Close()
	}
}

func (l *Listener) pass(a arrival, timeout <-chan time.Time) bool {
	select {
	case l.arrivals <- a:
		return true
	case <-l.closed:
	case <-timeout:
	}
	return false
}

// Accept returns the next connection.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case a := <-l.arrivals:
		return a.conn, a.err
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Addr returns the address of the listener.
func (l *Listener) Addr() net.Addr { return l.addr }

// Close stops accepting. Accepted connections stay open.
func (l *Listener) Close() (err error) {
	l.closeOnce.Do(func() {
		close(l.closed)
		l.onClose()
		if l.socket != nil {
			err = l.socket.Close()
		}
	})
	l.accepting.Wait()
	return err
}
