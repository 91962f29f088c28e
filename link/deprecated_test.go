package link

import (
	"testing"
	"time"
)

// Programs that use the old names still work.
func TestFormerNames(t *testing.T) {
	e := connect(t, tcp, dealer, router)
	e.d.queue.mu.Lock()
	e.d.Put([]byte("put"), nil, false)
	e.d.queue.mu.Unlock()
	e.d.Flush()
	sameMessage(t, e.aTape.message(t), "put")
	e.d.awaitWriter()

	if e.d.QueueLent([]byte("lent"), frames("content")) {
		e.d.WriteLent()
	} else if canVector {
		t.Error("an idle connection was not lent a message")
	} else {
		e.d.Queue([]byte("lent"), frames("content"))
		e.d.Flush()
	}
	e.d.Settle()
	sameMessage(t, e.aTape.message(t), "lent", "content")
	e.d.awaitWriter()

	e.d.queue.mu.Lock()
	lent := e.d.Lend([]byte("again"), nil)
	e.d.queue.mu.Unlock()
	if lent {
		e.d.WriteLentOut()
		sameMessage(t, e.aTape.message(t), "again")
	}
	e.d.awaitWriter()

	e.d.queue.mu.Lock()
	e.d.Put([]byte("taken"), nil, false)
	taken := e.d.TakeOver()
	e.d.queue.mu.Unlock()
	if taken {
		e.d.WriteLent()
	} else {
		e.d.Flush()
	}
	sameMessage(t, e.aTape.message(t), "taken")

	if e.d.Visit() {
		t.Error("a connection with a reader let in another")
	}
	e.d.Recall() // there is no reader to interrupt
	e.d.Resume()
	e.d.CloseAfterFlush(time.Now().Add(soon))
}
