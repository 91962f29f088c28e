//go:build !portable

package link

import (
	"os"
	"sync"
	"syscall"
)

// canPollIdle is true: connections without anything to read need no goroutine.
const canPollIdle = true

// idlePoller waits for all connections of the process that have nothing to read. Its one
// goroutine replaces one for each connection, with 4 KiB of stack. It uses an epoll instance
// of its own, and waits for that through the runtime's, so it blocks no thread. The goroutine
// runs while there are such connections.
type idlePoller struct {
	mu    sync.Mutex
	poll  *os.File // the epoll instance; nil without connections
	fd    int      // the descriptor of poll
	conns []*Conn  // the registered connections, indexed by descriptor; nil where there is none
	count int      // the number of registered connections
}

var idleConns idlePoller

// pollSlot is the part of a Conn that belongs to the idle poller. Guarded by idleConns.mu.
type pollSlot struct {
	fd         int32 // the connection's descriptor
	registered bool  // the connection is in idleConns.conns, and its descriptor in the epoll instance
	armed      bool  // there is no reader, and an event starts the next one
}

// maxEvents is the number of events that one call takes from the kernel.
const maxEvents = 64

// pollIdle leaves c, which has no reader, to the idle poller. If it reports true, the next
// reader owns c, and may have started already.
func (c *Conn) pollIdle() bool {
	if !c.reading.pollsIdle {
		return false
	}
	l := &idleConns
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.poll == nil && !l.open() {
		c.reading.pollsIdle = false
		return false
	}
	armed := false
	err := c.descriptor.Control(func(fd uintptr) { armed = l.arm(c, int(fd)) })
	if l.count == 0 {
		l.close() // it was opened only for c
	}
	// After an error c is closed, and the reader reports why.
	c.reading.pollsIdle = armed || err != nil
	c.pollSlot.armed = armed
	return armed
}

// open makes the epoll instance and starts the goroutine.
func (l *idlePoller) open() bool {
	fd, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return false
	}
	if err := syscall.SetNonblock(fd, true); err != nil {
		_ = syscall.Close(fd) // it was never used
		return false
	}
	l.fd = fd
	l.poll = os.NewFile(uintptr(fd), "epoll")
	raw, err := l.poll.SyscallConn()
	if err != nil {
		l.close()
		return false
	}
	go l.run(raw)
	return true
}

// close stops the goroutine.
func (l *idlePoller) close() {
	_ = l.poll.Close() // nothing is lost with it
	l.poll = nil
	l.conns = nil
}

// arm requests one event for when there is something to read on fd, the descriptor of c.
func (l *idlePoller) arm(c *Conn, fd int) bool {
	op := syscall.EPOLL_CTL_MOD
	if !c.pollSlot.registered {
		op = syscall.EPOLL_CTL_ADD
	}
	ev := syscall.EpollEvent{Events: syscall.EPOLLIN | syscall.EPOLLRDHUP | syscall.EPOLLONESHOT, Fd: int32(fd)}
	if syscall.EpollCtl(l.fd, op, fd, &ev) != nil {
		return false
	}
	if !c.pollSlot.registered {
		for fd >= len(l.conns) {
			l.conns = append(l.conns, nil)
		}
		l.conns[fd] = c
		l.count++
		c.pollSlot.fd = int32(fd)
		c.pollSlot.registered = true
	}
	return true
}

// stopPolling removes a closed connection, and starts a reader that reports its end.
func (c *Conn) stopPolling() {
	l := &idleConns
	l.mu.Lock()
	defer l.mu.Unlock()
	if !c.pollSlot.registered {
		return
	}
	c.pollSlot.registered = false
	if l.conns[c.pollSlot.fd] == c { // otherwise, another connection has the descriptor already
		l.conns[c.pollSlot.fd] = nil
	}
	l.count--
	if l.count == 0 {
		l.close()
	}
	l.startReader(c)
}

// startReader starts a reader for c if it has none.
func (l *idlePoller) startReader(c *Conn) {
	if c.pollSlot.armed {
		c.pollSlot.armed = false
		go c.readLoop()
	}
}

// run is the goroutine of the idle poller. An event of a closed descriptor may start the
// reader of the connection that has the same descriptor next; it then finds nothing.
func (l *idlePoller) run(poll syscall.RawConn) {
	events := make([]syscall.EpollEvent, maxEvents)
	n := 0
	ready := func(fd uintptr) bool {
		n = epollNow(int(fd), events)
		return n > 0
	}
	for poll.Read(ready) == nil {
		l.mu.Lock()
		for i := range events[:n] {
			if fd := int(events[i].Fd); fd < len(l.conns) && l.conns[fd] != nil {
				l.startReader(l.conns[fd])
			}
		}
		l.mu.Unlock()
	}
}

// epollNow returns the number of events that were waiting, and stores them in events.
func epollNow(fd int, events []syscall.EpollEvent) int {
	for {
		n, err := syscall.EpollWait(fd, events, 0)
		if err != syscall.EINTR {
			return max(n, 0)
		}
	}
}
