package memnet

import (
	"bytes"
	"fmt"
	"net"
	"time"
)

// Trace makes the subnet report what happens to its connections, one line for each call of f. f runs with
// the mutex held, so it must not use the subnet.
func (n *Net) Trace(f func(line string)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.trace = f
}

// A Delivery is a segment of a stream that has reached the other host.
type Delivery struct {
	From, To *Host
	Conn     net.Conn // the end that dialed, which identifies the connection
	Data     []byte   // empty at the end of the stream; valid only during the call
}

// Watch makes the subnet call f for each segment that it delivers. f runs with the mutex held, so it must not
// use the subnet.
func (n *Net) Watch(f func(Delivery)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.watch = f
}

// noteDelivery reports data that has arrived from this end of a connection.
func (c *conn) noteDelivery(data []byte) {
	if c.net.watch == nil {
		return
	}
	dialed := c
	if c.accepted {
		dialed = c.peer
	}
	c.net.watch(Delivery{From: c.host, To: c.peer.host, Conn: dialed, Data: data})
}

// note traces an event at this end of a connection. late is the delay that a Loss adds to it.
func (c *conn) note(late time.Duration, what string, data []byte) {
	if c.net.trace == nil {
		return
	}
	arrow := "->"
	if c.accepted {
		arrow = "<-"
	}
	line := fmt.Sprintf("%s %v %s %v: %s", c.host.name, c.addr, arrow, c.peer.addr, what)
	if len(data) > 0 {
		line += fmt.Sprintf(" %d bytes %s", len(data), readable(data))
	}
	if late > 0 {
		line += fmt.Sprintf(" (%v late)", late)
	}
	c.net.trace(line)
}

// readable returns the runs of text at the start of data, such as the headers of an unencrypted HELLO.
func readable(data []byte) []byte {
	const shown, shortestRun = 1000, 4
	var runs [][]byte
	for run := range bytes.FieldsFuncSeq(data[:min(len(data), shown)], func(r rune) bool { return r < ' ' || r > '~' }) {
		if len(run) >= shortestRun {
			runs = append(runs, run)
		}
	}
	return bytes.Join(runs, []byte(" "))
}
