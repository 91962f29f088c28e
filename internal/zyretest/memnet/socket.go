package memnet

import (
	"net"
	"net/netip"
	"os"
	"sync"
	"time"
)

// socket has what listeners, streams and datagrams share.
type socket struct {
	net              *Net
	host             *Host
	process          *Process
	addr             netip.AddrPort
	closed           bool
	readers, writers waiters
}

// waiters are the goroutines that wait in one direction of a socket.
type waiters struct {
	sync.Cond
	deadline time.Time
}

func (s *socket) open(p *Process, addr netip.AddrPort) {
	s.net = p.host.net
	s.host = p.host
	s.process = p
	s.addr = addr
	s.readers.L = &s.net.mu
	s.writers.L = &s.net.mu
}

// check returns an error if the socket is closed or the deadline of w has passed. It blocks while the process is paused.
func (s *socket) check(w *waiters) error {
	s.process.awaitResume()
	switch {
	case s.closed:
		return net.ErrClosed
	case !w.deadline.IsZero() && !time.Now().Before(w.deadline):
		return os.ErrDeadlineExceeded
	}
	return nil
}

// wait waits until w is signaled or its deadline passes.
func (s *socket) wait(w *waiters) {
	if !w.deadline.IsZero() {
		timer := time.AfterFunc(time.Until(w.deadline), func() { s.locked(w.Broadcast) })
		defer timer.Stop()
	}
	w.Wait()
}

func (s *socket) wakeAll() {
	s.readers.Broadcast()
	s.writers.Broadcast()
}

// locked calls f with the mutex held.
func (s *socket) locked(f func()) {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	f()
}

func (s *socket) SetReadDeadline(t time.Time) error  { return s.setDeadline(t, &s.readers) }
func (s *socket) SetWriteDeadline(t time.Time) error { return s.setDeadline(t, &s.writers) }
func (s *socket) SetDeadline(t time.Time) error      { return s.setDeadline(t, &s.readers, &s.writers) }

func (s *socket) setDeadline(t time.Time, directions ...*waiters) error {
	s.net.mu.Lock()
	defer s.net.mu.Unlock()
	if s.closed {
		return net.ErrClosed
	}
	for _, w := range directions {
		w.deadline = t
		w.Broadcast()
	}
	return nil
}
