package link

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestCloseAfterFlushDeliversEverything(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, dealer, router)
		const count = 500
		for range count {
			e.d.Queue([]byte("head"), [][]byte{make([]byte, 10_000)})
			e.a.Queue([]byte("nobody reads this"), [][]byte{make([]byte, 100)})
		}
		e.a.Flush()
		e.d.Queue([]byte("goodbye"), nil)
		e.d.CloseAfterFlush(time.Now().Add(soon))
		e.d.Queue([]byte("dropped"), nil)
		for range count {
			e.aTape.message(t)
		}
		sameMessage(t, e.aTape.message(t), "goodbye")
		if err := e.aTape.end(t); err != io.EOF {
			t.Errorf("Closed got %v at the other end, want EOF", err)
		}
		if err := e.dTape.end(t); err != nil {
			t.Errorf("Closed got %v at the end that closed, want nil", err)
		}
		if len(e.aTape.got) != 0 {
			t.Error("something was sent after the end")
		}
	})
}

// The peer may end its direction first, while it still reads.
func TestBothEndsMayCloseAfterFlush(t *testing.T) {
	client, c, r := openForRawPeer(t, router)
	large := make([]byte, 20<<20)
	c.Queue(nil, [][]byte{large})
	c.CloseAfterFlush(time.Now().Add(soon))
	if err := client.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	discard(t, client, len(encode([][]byte{nil, large})))
	if _, err := client.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("%v, want EOF", err)
	}
	if err := r.end(t); err != nil {
		t.Error(err)
	}
}

func TestNothingIsDeliveredAfterCloseAfterFlush(t *testing.T) {
	client, c, r := openForRawPeer(t, router)
	c.CloseAfterFlush(time.Now().Add(soon))
	if _, err := client.Read(make([]byte, 1)); err != io.EOF {
		t.Fatalf("%v, want EOF", err)
	}
	write(t, client, encode(frames("late")))
	client.Close()
	if err := r.end(t); err != nil || len(r.got) != 0 {
		t.Errorf("%d messages, %v", len(r.got), err)
	}
}

func TestCloseAfterFlushEndsAtItsDeadline(t *testing.T) {
	for name, read := range map[string]bool{"peer reads and stays": true, "peer reads nothing": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				client, server := net.Pipe()
				d, a := shake(t, client, halfCloser{server}, dealer, router)
				if read {
					go io.Copy(io.Discard, client)
				}
				r := newTape()
				a.Start(r)
				began := time.Now()
				a.Queue([]byte("goodbye"), nil)
				a.CloseAfterFlush(began.Add(5 * time.Second))
				a.CloseAfterFlush(began.Add(time.Second)) // too late
				if err := r.end(t); err != nil {
					t.Error(err)
				}
				if took := time.Since(began); took != 5*time.Second {
					t.Errorf("closed after %v", took)
				}
				d.Close()
			})
		})
	}
}

// halfCloser is a connection in memory that pretends to support CloseWrite.
type halfCloser struct{ net.Conn }

func (halfCloser) CloseWrite() error { return nil }

func TestCloseAfterFlushBeforeStart(t *testing.T) {
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	r := newTape()
	a.Start(r)
	d.Queue([]byte("goodbye"), nil)
	d.CloseAfterFlush(time.Now().Add(soon))
	sameMessage(t, r.message(t), "goodbye")
	if err := r.end(t); err != io.EOF {
		t.Error(err)
	}
}
