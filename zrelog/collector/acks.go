package collector

import (
	"sync"

	"github.com/zyremesh/go-zyre/internal/logack"
)

const (
	// maxDue limits the acknowledgments that one connection waits for. Further ones are merged.
	maxDue = 256
	// maxUnreadAcks is the number of unsent acknowledgments above which a connection is closed.
	maxUnreadAcks = 4096
)

// acks tells reporters which of their records the Sink has stored, if they have asked for that or keep the records.
// It is safe for concurrent use.
type acks struct {
	mu        sync.Mutex
	stored    uint64 // how many records of the queue are stored
	isFailing bool
	sent      map[*reporterConn]uint64   // the connections that have asked, and their latest acknowledgment
	due       map[*reporterConn][]dueAck // oldest first; never empty
}

// A dueAck is sent once the queue is stored up to a position.
type dueAck struct{ seq, position uint64 }

func newAcks() *acks {
	return &acks{sent: map[*reporterConn]uint64{}, due: map[*reporterConn][]dueAck{}}
}

// request handles a logack.Request.
func (a *acks) request(in *reporterConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	latest := a.sent[in]
	a.sent[in] = latest
	a.send(in, latest)
}

// forget removes a connection that has closed.
func (a *acks) forget(in *reporterConn) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.sent, in)
	delete(a.due, in)
}

// schedule adds an acknowledgment if it is expected, or if the reporter has asked for all.
func (a *acks) schedule(in *reporterConn, ack dueAck, isExpected bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, hasAsked := a.sent[in]; hasAsked || isExpected {
		due := a.due[in]
		a.due[in] = append(due[:min(len(due), maxDue-1)], ack)
		if ack.position <= a.stored {
			a.sendDue(in)
		}
	}
}

// isAwaited reports whether a reporter waits for records that the Sink is expected to store.
func (a *acks) isAwaited(in *reporterConn) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.due[in]) > 0 && !a.isFailing
}

// appended handles the result of passing that many records to the Sink.
//
// During a backlog, it answers only the reporters that have asked, because they stay until they have the answer.
// Another one's program may have exited with records in its socket, and an answer would reset the connection.
func (a *acks) appended(records int, err error, hasBacklog bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if isFailing := err != nil; isFailing != a.isFailing {
		a.isFailing = isFailing
		for in, seq := range a.sent {
			a.send(in, seq)
		}
	}
	if err == nil {
		a.stored += uint64(records)
		for in := range a.due {
			if _, hasAsked := a.sent[in]; hasAsked || !hasBacklog {
				a.sendDue(in)
			}
		}
	}
}

// sendDue acknowledges the records of a connection that are stored. The caller must hold mu.
func (a *acks) sendDue(in *reporterConn) {
	due, n := a.due[in], 0
	for n < len(due) && due[n].position <= a.stored {
		n++
	}
	if n > 0 {
		a.send(in, due[n-1].seq)
		a.due[in] = due[n:]
	}
	if n == len(due) {
		delete(a.due, in)
	}
}

// send sends an acknowledgment without blocking. The caller must hold mu.
func (a *acks) send(in *reporterConn, seq uint64) {
	if _, hasAsked := a.sent[in]; hasAsked {
		a.sent[in] = seq
	}
	in.conn.Queue(logack.Ack{Seq: seq, IsFailing: a.isFailing}.Encode(), nil)
	in.conn.Flush()
	if unread, _ := in.conn.Queued(); unread > maxUnreadAcks {
		in.conn.Close()
	}
}
