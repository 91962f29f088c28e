package zyre_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// floodedPair is a slow reader and its sender. Each serves calls under its own name.
type floodedPair struct {
	reader, sender         *consumer
	readerMesh, senderMesh *service.Mesh
}

func newFloodedPair(t *testing.T, lan *zyretest.LAN, limits zyre.Limits, delay time.Duration) *floodedPair {
	cfg := zyre.Config{Limits: limits}
	p := &floodedPair{
		reader: addConsumer(t, lan, "reader", cfg, withEvents),
		sender: addConsumer(t, lan, "sender", cfg, withEvents),
	}
	<-time.After(time.Second)
	p.readerMesh = p.reader.serveEcho(t)
	p.senderMesh = p.sender.serveEcho(t)
	p.reader.slowDown(t, delay)
	return p
}

func (c *consumer) serveEcho(t *testing.T) *service.Mesh {
	mesh, err := service.Of(c.Node)
	if err != nil {
		t.Fatal(err)
	}
	echo := service.Func(func(_ context.Context, s string) (string, error) { return s, nil })
	if _, err := mesh.Serve(c.Name(), echo); err != nil {
		t.Fatal(err)
	}
	return mesh
}

// wantCalls checks that calls work in both directions.
func (p *floodedPair) wantCalls(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if _, err := p.readerMesh.Call(ctx, "sender", []byte(`""`)); err != nil {
		t.Fatalf("call to the sender: %v", err)
	}
	if _, err := p.senderMesh.Call(ctx, "reader", []byte(`""`)); err != nil {
		t.Fatalf("call to the reader: %v", err)
	}
}

// flood sends numbered messages until stop is called, and counts them in sent.
func (p *floodedPair) flood(kind zyre.EventKind, size int) (sent *atomic.Int64, stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	send := func(body []byte) error { return p.sender.Shout(ctx, "reader", body) }
	if kind == zyre.Whisper {
		send = func(body []byte) error { return p.sender.Whisper(ctx, p.reader.ID(), body) }
	}
	sent = new(atomic.Int64)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for body := make([]byte, size); send(body) == nil; {
			binary.BigEndian.PutUint64(body, uint64(sent.Add(1)))
		}
	}()
	return sent, func() {
		cancel()
		<-done
	}
}

// holdLease makes the reader hold a lease whose only voter is the sender.
func (p *floodedPair) holdLease(t *testing.T) *lease.Term {
	voter, err := lease.Vote(p.senderMesh, "job", filepath.Join(t.TempDir(), "votes"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = voter.Close(context.Background()) }) // Windows cannot remove an open file
	job, err := lease.Open(p.readerMesh, "job", lease.Options{Voters: []zyre.ID{p.sender.ID()}})
	if err != nil {
		t.Fatal(err)
	}
	term, err := job.Hold(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return term
}

var mediumQueues = zyre.Limits{QueueMsgs: 2000, EventMsgs: 2000, EventBytes: 8 << 20, QueueBytes: 8 << 20}

func TestFloodedReaderKeepsCallsAndLeases(t *testing.T) {
	for _, c := range []struct {
		kind   zyre.EventKind
		delay  time.Duration
		size   int
		limits zyre.Limits
	}{
		{zyre.Whisper, time.Millisecond, 200, zyre.Limits{EventMsgs: 65536}}, // the defaults
		{zyre.Shout, time.Millisecond, 200, mediumQueues},
		{zyre.Whisper, 50 * time.Millisecond, 200, mediumQueues},
		{zyre.Shout, 50 * time.Millisecond, 100 << 10, mediumQueues},
	} {
		t.Run(fmt.Sprintf("%v/%v/%dB", c.kind, c.delay, c.size), func(t *testing.T) {
			if c.delay == time.Millisecond {
				long.Only(t) // a fast reader receives many messages
			}
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				p := newFloodedPair(t, lan, c.limits, c.delay)
				term := p.holdLease(t)
				sent, stop := p.flood(c.kind, c.size)
				defer stop()
				for range 15 {
					before := sent.Load()
					<-time.After(100 * time.Millisecond)
					p.wantCalls(t)
					<-time.After(1900 * time.Millisecond)
					if sent.Load() == before {
						t.Errorf("the sender is stuck at message %d for 2 s", before)
					}
				}
				if err := context.Cause(term.Context()); err != nil {
					t.Error(err)
				}
				stop()
				p.reader.wantAll(t, sent.Load())
			})
		})
	}
}

// The queue returns to its limit while the flood continues, and the sender then gets the reader's
// full throughput.
func TestReserveIsRepaid(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := newFloodedPair(t, lan, mediumQueues, time.Millisecond)
		sent, stop := p.flood(zyre.Whisper, 1000)
		defer stop()
		<-time.After(20 * time.Second)
		before := sent.Load()
		<-time.After(5 * time.Second)
		if count := sent.Load() - before; count < 4800 || count > 5200 {
			t.Errorf("%d messages were sent in 5 s, want about 5000", count)
		}
		if events := p.reader.Stats().Events; events < 1500 || events > 2200 {
			t.Errorf("%d events are queued, want about 2000", events)
		}

		// A reader that catches up lifts the limit.
		stop()
		p.reader.wantAll(t, sent.Load())
		body := make([]byte, 8)
		for i := range int64(5000) {
			if i%1000 == 0 {
				<-time.After(time.Second)
			}
			binary.BigEndian.PutUint64(body, uint64(sent.Load()+i))
			if missed, err := p.sender.TryShout("reader", body); err != nil || len(missed) > 0 {
				t.Fatalf("TryShout %d: %v, %v", i, missed, err)
			}
		}
	})
}

// If the reserve is too small for the backlog, the connection pauses, and the backlog still shrinks.
func TestCallsRecoverAfterTheReserveIsExhausted(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := newFloodedPair(t, lan, zyre.Limits{QueueMsgs: 4000, EventMsgs: 100}, 10*time.Millisecond)
		sent, stop := p.flood(zyre.Shout, 2000)
		defer stop()
		for range 120 {
			<-time.After(time.Second)
			if events := p.reader.Stats().Events; events > 1700+100 {
				t.Fatalf("%d events are queued, want at most 1700 and one read", events)
			}
		}
		p.wantCalls(t)
		stop()
		p.reader.wantAll(t, sent.Load())
	})
}

func TestReaderThatStopsGrantingCreditIsDisconnected(t *testing.T) {
	for _, kind := range []zyre.EventKind{zyre.Whisper, zyre.Shout} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			p := newFloodedPair(t, lan, mediumQueues, 10*time.Millisecond)
			_, stop := p.flood(kind, 1000)
			defer stop()
			<-time.After(5 * time.Second)
			p.reader.delay.Store(int64(time.Hour))
			stoppedAt := time.Now()
			<-time.After(5 * time.Second)
			p.wantCalls(t)
			exit := <-p.sender.exits
			took := time.Since(stoppedAt)
			if exit.Reason != zyre.ReasonOverflow || took < 9500*time.Millisecond || took > 10500*time.Millisecond {
				t.Errorf("%v: %s after %v, want an overflow after 10 s", kind, &exit, took)
			}
			stop() // before the reader returns, and the sender shouts to an empty group
		})
	}
}

func TestReaderWithoutProgressGetsNoReserve(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := newFloodedPair(t, lan, mediumQueues, time.Hour)
		if err := p.sender.Whisper(t.Context(), p.reader.ID(), make([]byte, 8)); err != nil {
			t.Fatal(err)
		}
		<-time.After(time.Second)
		_, stop := p.flood(zyre.Whisper, 1000)
		defer stop()
		<-time.After(5 * time.Second)
		if events := p.reader.Stats().Events; events < 2000 || events > 2200 {
			t.Errorf("%d events are queued, want about 2000", events)
		}
	})
}

// Each application replies from its receive loop, so it makes no progress while it lacks credit.
func TestMutualRepliesDoNotDeadlockOnCredit(t *testing.T) {
	const requests = 3000
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var replies atomic.Int64
		reply := func(ctx context.Context, n *zyre.Node, _ func(*zyre.Event)) {
			withEvents(ctx, n, func(ev *zyre.Event) {
				if ev.Kind != zyre.Whisper {
					return
				}
				time.Sleep(5 * time.Millisecond)
				if len(ev.Frames) == 1 {
					_ = n.Whisper(ctx, ev.Peer, ev.Frames[0], nil) // a failure shows in the count
				} else {
					replies.Add(1)
				}
			})
		}
		cfg := zyre.Config{Limits: zyre.Limits{EventMsgs: 1000}}
		ann := addConsumer(t, lan, "ann", cfg, reply)
		bob := addConsumer(t, lan, "bob", cfg, reply)
		<-time.After(time.Second)
		ann.serveEcho(t)
		bob.serveEcho(t)
		for range requests {
			body := make([]byte, 1000)
			if err := errors.Join(ann.Whisper(t.Context(), bob.ID(), body), bob.Whisper(t.Context(), ann.ID(), body)); err != nil {
				t.Fatal(err)
			}
		}
		<-time.After(2 * time.Minute)
		if got := replies.Load(); got != 2*requests {
			t.Errorf("%d of %d replies arrived", got, 2*requests)
		}
	})
}

// The session leaves its relay during a flood. Close then confirms the reserve without waiting for
// the application.
func TestHandoverAndCloseOnCredit(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := zyre.Config{Limits: mediumQueues}
		p := &floodedPair{
			reader: addConsumer(t, lan, "reader", cfg, withEvents),
			sender: addConsumer(t, lan, "sender", cfg, withEvents),
		}
		p.reader.host.Isolate(true)
		p.sender.host.Isolate(true)
		addStation(lan, "relay", zyre.Config{Relay: true})
		<-time.After(5 * time.Second)
		p.readerMesh = p.reader.serveEcho(t)
		p.senderMesh = p.sender.serveEcho(t)
		p.reader.slowDown(t, 20*time.Millisecond)
		sent, stop := p.flood(zyre.Whisper, 1000)
		defer stop()
		for _, path := range []string{"relay", "direct"} {
			for range 20 {
				<-time.After(time.Second)
				p.wantCalls(t)
			}
			if peer, _ := p.sender.Peer(p.reader.ID()); peer.Path != path {
				t.Fatalf("the path is %q, want %q", peer.Path, path)
			}
			p.reader.host.Isolate(false)
			p.sender.host.Isolate(false)
		}
		stop()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := p.sender.Close(ctx); err != nil {
			t.Error(err)
		}
		p.reader.delay.Store(0)
		<-time.After(time.Second)
		if got := p.reader.received.Load(); got != sent.Load() {
			t.Errorf("%d of %d messages were received", got, sent.Load())
		}
	})
}
