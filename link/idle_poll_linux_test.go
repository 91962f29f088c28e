//go:build !portable

package link

import (
	"runtime"
	"testing"
	"time"
)

// isParked reports whether c waits without a goroutine.
func isParked(c *Conn) bool {
	idleConns.mu.Lock()
	defer idleConns.mu.Unlock()
	return c.pollSlot.armed
}

// awaitParked waits until all conns wait without a goroutine.
func awaitParked(t *testing.T, conns ...*Conn) {
	t.Helper()
	give := time.Now().Add(soon)
	for _, c := range conns {
		for ; !isParked(c); runtime.Gosched() {
			if time.Now().After(give) {
				t.Fatal("a connection with nothing to read keeps its reader")
			}
		}
	}
}

// A connection without incoming data has no goroutine, neither at first nor after it was busy.
func TestIdleConnectionsShareAGoroutine(t *testing.T) {
	const pairs = 50
	var all []ends
	var conns []*Conn
	for range pairs {
		e := connect(t, tcp, dealer, router)
		all, conns = append(all, e), append(conns, e.d, e.a)
	}
	idle := func() {
		t.Helper()
		awaitParked(t, conns...)
		give := time.Now().Add(soon)
		for ; runtime.NumGoroutine() >= pairs; runtime.Gosched() {
			if time.Now().After(give) {
				t.Fatalf("%d goroutines for %d idle connections", runtime.NumGoroutine(), len(conns))
			}
		}
	}
	idle()
	for _, e := range all {
		e.d.Queue([]byte("head"), frames("hello"))
		e.d.Flush()
		sameMessage(t, e.aTape.message(t), "head", "hello")
	}
	idle()
}

// While messages follow each other quickly, the reader keeps waiting for the next one, as that
// is faster. After a pause it parks.
func TestAConversationKeepsItsReader(t *testing.T) {
	e := connect(t, tcp, dealer, router)
	say := func() {
		t.Helper()
		e.d.Queue([]byte("head"), frames("a"))
		e.d.Flush()
		e.aTape.message(t)
	}
	say()
	awaitParked(t, e.a)
	idleConns.mu.Lock() // no goroutine reads
	e.a.reading.wokenAt = time.Since(epoch) + time.Hour
	idleConns.mu.Unlock()
	say() // shortly after the first
	<-time.After(warmWindow / 5)
	if isParked(e.a) {
		t.Error("parked between quick messages")
	}
	<-time.After(2 * warmWindow)
	say()
	awaitParked(t, e.a)
}

// Nothing is lost when a connection parks with part of a frame or of a large message.
func TestFragmentedMessageArrivesIntact(t *testing.T) {
	client, _, r := openForRawPeer(t, router)
	for _, size := range []int{3, 300, largeFrame, 3 * 64 << 10} {
		body := string(make([]byte, size))
		wire := encode(frames("head", body))
		for _, cut := range []int{1, 5, len(wire) / 2, len(wire) - 1} {
			write(t, client, wire[:cut])
			runtime.Gosched()
			write(t, client, wire[cut:])
			sameMessage(t, r.message(t), "head", body)
		}
	}
}

func TestIdlePollerEndsWithItsLastConnection(t *testing.T) {
	e := connect(t, tcp, dealer, router)
	awaitParked(t, e.d, e.a)
	e.d.Close()
	if err := e.dTape.end(t); err != nil {
		t.Error(err)
	}
	e.aTape.end(t)
	idleConns.mu.Lock()
	defer idleConns.mu.Unlock()
	if idleConns.poll != nil || idleConns.count != 0 {
		t.Errorf("the idle poller has %d connections, all are closed", idleConns.count)
	}
}

// A reader may hand a connection to the idle poller just after it was closed.
func TestIdlePollerDoesNotOpenForAClosedConnection(t *testing.T) {
	client, server := tcp(t)
	_, a := shake(t, client, server, dealer, router)
	a.Close()
	if a.pollIdle() {
		t.Error("the idle poller took a closed connection")
	}
	idleConns.mu.Lock()
	defer idleConns.mu.Unlock()
	if idleConns.poll != nil {
		t.Error("the idle poller is open, and has no connection")
	}
}
