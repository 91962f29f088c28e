package zyre_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// receiveLoop passes the events of a node to each until ctx ends.
type receiveLoop func(ctx context.Context, n *zyre.Node, each func(*zyre.Event))

func withEvents(ctx context.Context, n *zyre.Node, each func(*zyre.Event)) {
	for ev := range n.Events(ctx) {
		each(&ev)
	}
}

func withRecvBatch(ctx context.Context, n *zyre.Node, each func(*zyre.Event)) {
	buf := make([]zyre.Event, 8)
	for {
		count, err := n.RecvBatch(ctx, buf)
		if err != nil {
			return
		}
		for i := range count {
			each(&buf[i])
		}
	}
}

func withBorrow(ctx context.Context, n *zyre.Node, each func(*zyre.Event)) {
	for ev, err := range n.Borrow(ctx) {
		if err == nil {
			each(ev)
		}
	}
}

// consumer is a simulated node that spends some time on each message. It fails the
// test if numbered messages are missing.
type consumer struct {
	*zyre.Node
	host     *zyretest.Host
	delay    atomic.Int64 // time per message
	received atomic.Int64
	exits    chan zyre.Event

	minBacklog int // a larger backlog shows that backpressure was applied
}

// smallQueues makes backpressure begin after few messages.
var smallQueues = zyre.Limits{QueueMsgs: 16, EventMsgs: 1000, EventBytes: 1 << 20}

func addConsumer(t *testing.T, lan *zyretest.LAN, name string, cfg zyre.Config, loop receiveLoop) *consumer {
	c := &consumer{exits: make(chan zyre.Event, 1000), minBacklog: smallQueues.QueueMsgs}
	cfg.Name = name
	cfg.Limits = cmp.Or(cfg.Limits, smallQueues)
	c.host = lan.Host(name, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		c.Node = node
		node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
			if ev.Kind == zyre.Exit {
				c.exits <- *ev
			}
		}})
		next := map[zyre.ID]uint64{}
		loop(ctx, node, func(ev *zyre.Event) {
			if ev.Kind != zyre.Whisper && ev.Kind != zyre.Shout {
				return
			}
			if ev.Frames[0][0] != 0 {
				return // a message for a layer that has closed
			}
			number := binary.BigEndian.Uint64(ev.Frames[0])
			if number != next[ev.Peer] {
				t.Errorf("%s received message %d of %s, want %d", name, number, ev.Name, next[ev.Peer])
			}
			next[ev.Peer] = number + 1
			c.received.Add(1)
			select {
			case <-time.After(time.Duration(c.delay.Load())):
			case <-ctx.Done():
			}
		})
		return nil
	})
	return c
}

// flood shouts numbered messages to group as fast as possible. stop returns their number.
func (c *consumer) flood(group string, size int) (stop func() int64) {
	ctx, cancel := context.WithCancel(context.Background())
	sent := make(chan int64, 1)
	go func() {
		body := make([]byte, size)
		count := uint64(0)
		for c.Shout(ctx, group, body) == nil {
			count++
			binary.BigEndian.PutUint64(body, count)
		}
		sent <- int64(count)
	}()
	return func() int64 {
		cancel()
		return <-sent
	}
}

// slowDown makes c a member of the group with its name, and sets its time per message.
func (c *consumer) slowDown(t *testing.T, delay time.Duration) {
	t.Helper()
	c.delay.Store(int64(delay))
	if err := c.Join(c.Name()); err != nil {
		t.Fatal(err)
	}
	<-time.After(time.Second)
}

// awaitRefill waits for up to a second until the queue exceeds minBacklog, not counting the event
// that the reader holds and its next one. Just before a grant of credit, the queue may be only half full.
func (c *consumer) awaitRefill() {
	for range 40 {
		if c.Stats().Events > c.minBacklog+2 {
			return
		}
		<-time.After(25 * time.Millisecond)
	}
}

// wantAll lets c catch up, and checks that it has received all messages in one session.
func (c *consumer) wantAll(t *testing.T, sent int64) {
	t.Helper()
	if backlog := sent - c.received.Load(); backlog <= int64(c.minBacklog) {
		t.Errorf("the backlog is only %d messages", backlog)
	}
	c.delay.Store(0)
	<-time.After(20 * time.Second)
	if got := c.received.Load(); got != sent {
		t.Errorf("%s received %d of %d messages", c.Name(), got, sent)
	}
	if len(c.exits) > 0 {
		exit := <-c.exits
		t.Errorf("%s reports %s", c.Name(), &exit)
	}
}

func TestSteadyReaderAppliesBackpressure(t *testing.T) {
	secure := &zyre.Security{Allow: zyre.AllowAny}
	for _, c := range []struct {
		delay    time.Duration
		size     int
		senders  int
		loop     receiveLoop
		path     string
		security *zyre.Security
	}{
		{5 * time.Millisecond, 100, 1, withEvents, "direct", nil},
		{50 * time.Millisecond, 200, 4, withRecvBatch, "direct", secure},
		{50 * time.Millisecond, 100 << 10, 2, withBorrow, "direct", nil},
		{8 * time.Second, 200, 1, withBorrow, "direct", nil},
		{8 * time.Second, 300 << 10, 3, withEvents, "direct", secure},
		{3 * time.Second, 1000, 1, withEvents, "reverse", nil},
		{time.Second, 1000, 1, withRecvBatch, "reverse", secure},
		{8 * time.Second, 1000, 2, withEvents, "relay", nil},
		{50 * time.Millisecond, 1000, 1, withEvents, "relay", secure},
	} {
		run := func(t *testing.T, withLayer bool) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				cfg := zyre.Config{Security: c.security}
				reader := addConsumer(t, lan, "reader", cfg, c.loop)
				reader.host.BlockIncoming(c.path == "reverse")
				reader.host.Isolate(c.path == "relay")
				var senders []*consumer
				for i := range c.senders {
					sender := addConsumer(t, lan, fmt.Sprint("sender", i), cfg, withEvents)
					sender.host.Isolate(c.path == "relay")
					senders = append(senders, sender)
				}
				if cfg.Relay = c.path == "relay"; cfg.Relay {
					addStation(lan, "relay", cfg)
				}
				<-time.After(5 * time.Second)
				if withLayer {
					reader.serveEcho(t)
					// On credit, the whole backlog is in the reader's queue.
					reader.minBacklog = min(reader.minBacklog, smallQueues.EventBytes/c.size/2)
				}
				reader.slowDown(t, c.delay)
				var stops []func() int64
				for _, sender := range senders {
					if p, _ := sender.Peer(reader.ID()); p.Path != c.path {
						t.Fatalf("the path is %q", p.Path)
					}
					stops = append(stops, sender.flood("reader", c.size))
				}
				<-time.After(min(8000*c.delay, 90*time.Second))
				reader.awaitRefill()
				var sent int64
				for _, stop := range stops {
					sent += stop()
				}
				reader.wantAll(t, sent)
			})
		}
		name := fmt.Sprintf("%v/%dB/%dsenders/%s", c.delay, c.size, c.senders, c.path)
		for _, mode := range variants(name, "pause", "credit") {
			t.Run(name+"/"+mode, func(t *testing.T) {
				if c.delay < time.Second && c.path == "direct" {
					long.Only(t) // a fast reader receives many messages
				}
				run(t, mode == "credit")
			})
		}
	}
}

// Third-party peers see only the progress of TCP, so the node has to read long before its queue is
// half empty.
func TestReadingResumesBelowTheLimit(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		reader := addConsumer(t, lan, "reader", zyre.Config{}, withEvents)
		sender := addConsumer(t, lan, "sender", zyre.Config{}, withEvents)
		<-time.After(time.Second)
		reader.slowDown(t, 20*time.Millisecond)
		defer sender.flood("reader", 1000)()
		for range 30 {
			<-time.After(time.Second)
			if events := reader.Stats().Events; events < 850 || events > 1100 {
				t.Fatalf("%d events are queued, want about 1000", events)
			}
		}
	})
}

// Reports of progress must not wait behind the messages in the other direction.
func TestTwoSlowReadersFloodEachOther(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addConsumer(t, lan, "ann", zyre.Config{}, withEvents)
		bob := addConsumer(t, lan, "bob", zyre.Config{}, withEvents)
		<-time.After(time.Second)
		ann.slowDown(t, 3*time.Second)
		bob.slowDown(t, 3*time.Second)
		stopAnn := ann.flood("bob", 1000)
		stopBob := bob.flood("ann", 1000)
		<-time.After(2 * time.Minute)
		toBob := stopAnn()
		ann.wantAll(t, stopBob())
		bob.wantAll(t, toBob)
	})
}

func TestCloseWaitsForASlowReader(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		reader := addConsumer(t, lan, "reader", zyre.Config{}, withBorrow)
		sender := addConsumer(t, lan, "sender", zyre.Config{}, withEvents)
		<-time.After(time.Second)
		reader.slowDown(t, 200*time.Millisecond)
		const count = 2000
		body := make([]byte, 200)
		for i := range uint64(count) {
			binary.BigEndian.PutUint64(body, i)
			if err := sender.Whisper(t.Context(), reader.ID(), body); err != nil {
				t.Fatal(err)
			}
		}
		if err := sender.Close(t.Context()); err != nil {
			t.Error(err)
		}
		<-time.After(count * 200 * time.Millisecond)
		if got := reader.received.Load(); got != count {
			t.Errorf("%d of %d messages were received", got, count)
		}
	})
}

func TestReaderThatStopsIsDisconnectedAfterSlowPeer(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		reader := addConsumer(t, lan, "reader", zyre.Config{}, withEvents)
		sender := addConsumer(t, lan, "sender", zyre.Config{}, withEvents)
		<-time.After(time.Second)
		reader.slowDown(t, 100*time.Millisecond)
		go func() {
			body := make([]byte, 1000)
			for i := uint64(1); sender.Whisper(t.Context(), reader.ID(), body) == nil; i++ {
				binary.BigEndian.PutUint64(body, i)
			}
		}()
		<-time.After(time.Minute)
		reader.delay.Store(int64(time.Hour))
		stoppedAt := time.Now()
		exit := <-sender.exits
		took := time.Since(stoppedAt)
		if exit.Reason != zyre.ReasonOverflow || took < 9500*time.Millisecond || took > 10500*time.Millisecond {
			t.Errorf("%s after %v, want an overflow after 10 s", &exit, took)
		}
	})
}

// One peer fills the queue of the application. Another one, which also sends a few whispers, must
// still be able to call the reader.
func TestBacklogDoesNotBlockCallsOfQuietPeers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		reader := addConsumer(t, lan, "reader", zyre.Config{}, withEvents)
		busy := addConsumer(t, lan, "busy", zyre.Config{}, withEvents)
		quiet := addConsumer(t, lan, "quiet", zyre.Config{}, withEvents)
		<-time.After(time.Second)
		attach := func(c *consumer) *service.Mesh {
			mesh, err := service.Attach(c.Node, service.Options{})
			if err != nil {
				t.Fatal(err)
			}
			return mesh
		}
		server, client := attach(reader), attach(quiet)
		defer server.Close(t.Context())
		defer client.Close(t.Context())
		echo := service.Func(func(_ context.Context, s string) (string, error) { return s, nil })
		if _, err := server.Serve("echo", echo); err != nil {
			t.Fatal(err)
		}
		reader.slowDown(t, 500*time.Millisecond)
		defer busy.flood("reader", 1000)()
		for i := range uint64(30) {
			<-time.After(2 * time.Second)
			ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
			err := quiet.Whisper(ctx, reader.ID(), binary.BigEndian.AppendUint64(nil, i))
			if err == nil {
				_, err = client.Call(ctx, "echo", []byte(`"hello"`))
			}
			cancel()
			if err != nil {
				t.Fatalf("call %d: %v", i, err)
			}
		}
	})
}
