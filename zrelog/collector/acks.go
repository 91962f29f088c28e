package collector

import (
	"sync"

	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
)

const (
	// maxDue limits the acknowledgments that one connection waits for. Further ones are merged.
	maxDue = 256
	// maxUnreadAcks is the number of unsent acknowledgments above which a connection is closed.
	maxUnreadAcks = 4096
)

// acks tracks which records of each connection the Sink has stored, and tells the reporters that ask. It is safe for
// concurrent use.
type acks struct {
	mu        sync.Mutex
	stored    uint64 // how many records of the queue are stored
	isFailing bool
	requested map[*reporterConn]bool     // the connections that get every acknowledgment
	committed map[*reporterConn]uint64   // the last stored record of those, and of connections with kept records
	due       map[*reporterConn][]dueAck // oldest first; never empty
}

// A dueAck becomes true once the queue is stored up to a position.
type dueAck struct{ seq, position uint64 }

func newAcks() *acks {
	return &acks{requested: map[*reporterConn]bool{}, committed: map[*reporterConn]uint64{}, due: map[*reporterConn][]dueAck{}}
}

// request handles a logack.Request.
func (a *acks) request(in *reporterConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.requested[in] = true
	a.send(in)
}

// poll handles a logack.Poll.
func (a *acks) poll(in *reporterConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.send(in)
}

// closeConn closes a connection. A reporter that keeps records first gets the answer for which it can no longer poll.
func (a *acks) closeConn(in *reporterConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.committed[in] == 0 || a.requested[in] {
		in.conn.Close()
		return
	}
	a.send(in)
	in.conn.CloseWhenFlushed(drainQuiet)
}

// forget removes a connection that has closed.
func (a *acks) forget(in *reporterConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.requested, in)
	delete(a.committed, in)
	delete(a.due, in)
}

// schedule adds an acknowledgment if the reporter keeps records, or has asked for all.
func (a *acks) schedule(in *reporterConn, ack dueAck, keepsRecords bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if keepsRecords || a.requested[in] {
		due := a.due[in]
		a.due[in] = append(due[:min(len(due), maxDue-1)], ack)
		a.advance(in)
	}
}

// isAwaited reports whether a reporter waits for records that the Sink is expected to store.
func (a *acks) isAwaited(in *reporterConn) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.due[in]) > 0 && !a.isFailing
}

// appended handles the result of passing that many records to the Sink.
func (a *acks) appended(records int, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if isFailing := err != nil; isFailing != a.isFailing {
		a.isFailing = isFailing
		for in := range a.requested {
			a.send(in)
		}
	}
	if err == nil {
		a.stored += uint64(records)
		for in := range a.due {
			a.advance(in)
		}
	}
}

// advance notes which records of a connection are stored, and tells a reporter that has asked. The caller must
// hold mu.
func (a *acks) advance(in *reporterConn) {
	due, n := a.due[in], 0
	for n < len(due) && due[n].position <= a.stored {
		n++
	}
	if n == 0 {
		return
	}
	a.committed[in] = due[n-1].seq
	a.due[in] = due[n:]
	if n == len(due) {
		delete(a.due, in)
	}
	if a.requested[in] {
		a.send(in)
	}
}

// send sends an acknowledgment without blocking. The caller must hold mu.
func (a *acks) send(in *reporterConn) {
	in.conn.Queue(logack.Ack{Seq: a.committed[in], IsFailing: a.isFailing}.Encode(), nil)
	in.conn.Flush()
	if unread, _ := in.conn.Queued(); unread > maxUnreadAcks {
		in.conn.Close()
	}
}
