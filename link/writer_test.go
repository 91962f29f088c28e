package link

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestWroteCountsWhatTheKernelTook(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, dealer, router)
		const count = 300
		want := 0
		for i := range count {
			body := make([]byte, i*i)
			e.d.Queue([]byte("head"), [][]byte{body})
			e.d.queueShared([]byte("head"), [][]byte{body, nil})
			e.d.Flush()
			want += 2 * (len("head") + len(body))
		}
		if got := e.dTape.written(t, 2*count); got != want {
			t.Errorf("%d bytes reported, want %d", got, want)
		}
		if msgs, bytes := e.d.Queued(); msgs != 0 || bytes != 0 {
			t.Errorf("%d messages, %d bytes still queued", msgs, bytes)
		}
		for range 2 * count {
			e.aTape.message(t)
		}
	})
}

func TestQueuedCountsWhatIsNotWritten(t *testing.T) {
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	defer d.Close()
	defer a.Close()
	d.Queue([]byte("head"), frames("body", ""))
	d.queueShared(nil, [][]byte{make([]byte, 100_000)})
	if msgs, bytes := d.Queued(); msgs != 2 || bytes != 100_008 {
		t.Errorf("%d messages, %d bytes", msgs, bytes)
	}
}

// A peer that doesn't read stops the connection's writer, but Flush returns.
func TestFlushDoesNotWaitForThePeer(t *testing.T) {
	client, c, r := openForRawPeer(t, router)
	const count, size = 1000, 64 << 10
	for range count {
		c.Queue(nil, [][]byte{make([]byte, size)})
		c.Flush()
	}
	if msgs, _ := c.Queued(); msgs == 0 {
		t.Fatalf("the kernel took all %d bytes", count*size)
	}
	go io.Copy(io.Discard, client)
	r.written(t, count)
}

// What a peer sent before its connection broke is still received, even if a write notices the
// break first.
func TestBrokenConnectionIsReadToItsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		d, a := shake(t, client, server, dealer, router)
		r := newTape()
		a.Start(r)
		broken := io.ErrClosedPipe
		a.mu.Lock()
		a.startWriting()
		a.mu.Unlock()
		a.writeFailed(broken)
		if !a.stopWriting() {
			t.Fatal("something is queued on a broken connection")
		}
		a.Queue([]byte("dropped"), nil)
		go d.netConn.Write(encode(frames("last words")))
		sameMessage(t, r.message(t), "last words")
		began := time.Now()
		if err := r.end(t); err != broken {
			t.Errorf("%v, want the error of the write", err)
		}
		if waited := time.Since(began); waited != brokenGrace {
			t.Errorf("closed after %v, want %v", waited, brokenGrace)
		}
		d.Close()
	})
}

func TestBurstsLeaveNoBuffersBehind(t *testing.T) {
	e := connect(t, tcp, dealer, router)
	for range 100 {
		e.d.Queue(nil, [][]byte{make([]byte, 200_000)})
	}
	e.d.Flush()
	e.dTape.written(t, 100)
	for range 2 { // the writer swaps two lists, so write twice
		e.d.Queue([]byte("small"), nil)
		e.d.Flush()
		e.dTape.written(t, 1)
	}
	e.d.Close()
	e.dTape.end(t)
	w := writers.Get().(*writer)
	if n := max(cap(e.d.queue.outbox.segs), cap(w.batch), cap(w.vector)); n > maxVector {
		t.Errorf("a list of %d segments is kept", n)
	}
	if e.d.writer != nil {
		t.Error("a Conn that is not written to keeps a writer")
	}
}
