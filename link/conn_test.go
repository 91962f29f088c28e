package link

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestMessagesArriveWholeAndInOrder(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, dealer, router)
		if !bytes.Equal(e.a.PeerIdentity(), dealerID) || e.a.PeerSocket() != Dealer {
			t.Errorf("accepted end sees %q %s", e.a.PeerIdentity(), e.a.PeerSocket())
		}
		if !bytes.Equal(e.d.PeerIdentity(), routerID) || e.d.PeerSocket() != Router {
			t.Errorf("dialled end sees %q %s", e.d.PeerIdentity(), e.d.PeerSocket())
		}
		e.d.Queue([]byte("one"), frames("a", "", "c"))
		e.d.Queue(nil, nil)
		e.d.Queue([]byte("three"), frames(string(make([]byte, 300))))
		e.d.Flush()
		sameMessage(t, e.aTape.message(t), "one", "a", "", "c")
		sameMessage(t, e.aTape.message(t), "")
		sameMessage(t, e.aTape.message(t), "three", string(make([]byte, 300)))
		e.a.Queue([]byte("back"), nil)
		e.a.Flush()
		sameMessage(t, e.dTape.message(t), "back")
	})
}

func TestQueueCopiesWhatTheCallerReuses(t *testing.T) {
	e := connect(t, tcp, dealer, router)
	head, body := []byte("head"), []byte("body")
	content := [][]byte{body}
	e.d.Queue(head, content)
	copy(head, "XXXX")
	copy(body, "XXXX")
	content[0] = nil
	e.d.Flush()
	sameMessage(t, e.aTape.message(t), "head", "body")
}

func TestBigFramesPass(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, dealer, router)
		for _, size := range []int{255, 256, 16 << 10, 65_535, 65_536, 256<<10 + 1, long.Pick(2_000_000, 10_000_000)} {
			body := make([]byte, size)
			for i := range body {
				body[i] = byte(i * 7)
			}
			e.d.Queue([]byte("copied"), [][]byte{body, nil, []byte("end")})
			e.d.queueShared([]byte("shared"), [][]byte{body, body, []byte("end")})
			e.d.Flush()
			sameMessage(t, e.aTape.message(t), "copied", string(body), "", "end")
			sameMessage(t, e.aTape.message(t), "shared", string(body), string(body), "end")
		}
	})
}

func TestConcurrentSendersKeepTheirOrder(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		const senders, count = 8, 2000
		e := connect(t, transport, dealer, router)
		var wg sync.WaitGroup
		for s := range senders {
			wg.Go(func() {
				for i := range count {
					head := binary.BigEndian.AppendUint32([]byte{byte(s)}, uint32(i))
					e.d.Queue(head, [][]byte{make([]byte, i%700)})
					e.d.Flush()
				}
			})
		}
		var seen [senders]uint32
		for range senders * count {
			msg := e.aTape.message(t)
			s, i := msg[0][0], binary.BigEndian.Uint32(msg[0][1:])
			if i != seen[s] || len(msg[1]) != int(i)%700 {
				t.Fatalf("sender %d: message %d of %d bytes, want %d", s, i, len(msg[1]), seen[s])
			}
			seen[s]++
		}
		wg.Wait()
	})
}

func TestQueuedBeforeStartIsWritten(t *testing.T) {
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	defer d.Close()
	d.Queue([]byte("early"), nil)
	d.Flush()
	r := newTape()
	a.Start(r)
	defer a.Close()
	d.Start(newTape())
	sameMessage(t, r.message(t), "early")
}

func TestClosedReportsWhichSideClosed(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, dealer, router)
		e.d.Close()
		e.d.Close()
		if err := e.dTape.end(t); err != nil {
			t.Errorf("Closed got %v at the end that closed, want nil", err)
		}
		if err := e.aTape.end(t); err != io.EOF {
			t.Errorf("Closed got %v at the other end, want EOF", err)
		}
		e.d.Queue([]byte("late"), nil)
		e.d.Flush()
		if msgs, bytes := e.d.Queued(); msgs != 0 || bytes != 0 {
			t.Errorf("%d messages, %d bytes queued after Close", msgs, bytes)
		}
	})
}

func TestEOFWithinAMessageIsAnError(t *testing.T) {
	for name, sent := range map[string]string{
		"in a header":      "02000000",
		"in a body":        "000568",
		"in a large body":  "020000000000100000 6161",
		"between frames":   "010161",
		"after long frame": "03 0000000000000003 616263",
	} {
		t.Run(name, func(t *testing.T) {
			client, _, r := openForRawPeer(t, router)
			write(t, client, unhex(t, sent))
			client.Close()
			if err := r.end(t); err != io.ErrUnexpectedEOF {
				t.Errorf("%v, want unexpected EOF", err)
			}
		})
	}
}

func TestResetIsReported(t *testing.T) {
	client, _, r := openForRawPeer(t, router)
	if err := client.(*net.TCPConn).SetLinger(0); err != nil {
		t.Fatal(err)
	}
	client.Close()
	err := r.end(t)
	var op interface{ Timeout() bool }
	if err == nil || err == io.EOF || !errors.As(err, &op) {
		t.Errorf("%v, want the error of the system call", err)
	}
}

// Close may be called at any time from any goroutine. Closed is called once, after all other
// callbacks.
func TestCloseDuringEverything(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		for round := range long.Pick(10, 40) {
			e := connect(t, transport, dealer, router)
			stop := make(chan struct{})
			var wg sync.WaitGroup
			for range 3 {
				wg.Go(func() {
					for {
						e.d.Queue([]byte("head"), [][]byte{make([]byte, 3000)})
						e.d.queueShared([]byte("head"), [][]byte{make([]byte, 30_000)})
						e.d.Flush()
						e.d.Queued()
						select {
						case <-stop:
							return
						case <-e.aTape.got: // send no faster than the other end receives
						}
					}
				})
			}
			for range round {
				e.aTape.message(t)
			}
			var closers sync.WaitGroup
			closers.Go(e.d.Close)
			closers.Go(e.a.Close)
			closers.Wait()
			e.dTape.end(t)
			e.aTape.end(t)
			close(stop)
			wg.Wait()
			if len(e.dTape.closed)+len(e.aTape.closed) != 0 {
				t.Fatal("Closed was called twice")
			}
		}
	})
}

// closer is a Handler that closes its Conn in one of the callbacks.
type closer struct {
	*recorder
	on string
}

func (c closer) Receive(l *Conn, b *Batch) {
	if c.on == "Receive" {
		l.Close()
	}
	c.recorder.Receive(l, b)
}

func (c closer) Wrote(l *Conn, msgs, bytes int) {
	if c.on == "Wrote" {
		l.Close()
	}
	c.recorder.Wrote(l, msgs, bytes)
}

func TestCloseInACallback(t *testing.T) {
	for _, on := range []string{"Receive", "Wrote"} {
		t.Run(on, func(t *testing.T) {
			client, server := tcp(t)
			d, a := shake(t, client, server, dealer, router)
			r := newTape()
			d.Start(closer{r, on})
			a.Start(newTape())
			defer a.Close()
			c := map[string]*Conn{"Receive": a, "Wrote": d}[on]
			c.Queue([]byte("x"), nil)
			c.Flush()
			if err := r.end(t); err != nil {
				t.Errorf("%v, want nil", err)
			}
		})
	}
}

func TestStartIsCalledOnce(t *testing.T) {
	e := connect(t, tcp, dealer, router)
	defer func() {
		if fmt.Sprint(recover()) != "invariant: link: a Conn was started twice" {
			t.Error("a second Start was let through")
		}
	}()
	e.d.Start(newTape())
}
