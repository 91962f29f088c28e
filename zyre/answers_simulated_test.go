package zyre_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An answerMesh is a mesh of equal programs. Each shouts readings from one goroutine, and answers those of the others
// from its event loop.
type answerMesh struct {
	nodes, readings  int
	size, answerSize int // in bytes, at least 1
	limits           zyre.Limits
	hasLayers        bool // so the nodes limit each other with credit
	shoutsAnswers    bool
	receive          receiveLoop // withEvents if nil
}

func (x answerMesh) run(t *testing.T, lan *zyretest.LAN) {
	const reading, answer = 0, 1 // the first byte
	var arrived, exits atomic.Int64
	if x.receive == nil {
		x.receive = withEvents
	}
	program := func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Groups: []string{"G"}, Limits: x.limits, Logger: silentLogger}))
		defer node.Close(ctx)
		if x.hasLayers {
			check.Must(service.Of(node))
		}
		go func() {
			_, err := node.WaitGroup(ctx, "G", x.nodes-1)
			time.Sleep(time.Second) // until the others know all members too
			for i, body := 0, make([]byte, x.size); i < x.readings && err == nil; i++ {
				err = node.Shout(ctx, "G", body)
			}
		}()
		body := append([]byte{answer}, make([]byte, x.answerSize-1)...)
		x.receive(ctx, node, func(ev *zyre.Event) {
			if ev.Kind == zyre.Exit {
				exits.Add(1)
			}
			if len(ev.Frames) == 0 {
				return
			}
			arrived.Add(1)
			if ev.Frames[0][0] != reading {
				return
			}
			time.Sleep(100 * time.Microsecond)
			if x.shoutsAnswers {
				_ = node.Shout(ctx, "G", body)
			} else {
				_ = node.Whisper(ctx, ev.Peer, body)
			}
		})
		return nil
	}
	for i := range x.nodes {
		lan.Host(fmt.Sprint("host", i), program)
	}
	want := 2 * x.readings * x.nodes * (x.nodes - 1)
	if x.shoutsAnswers {
		want = want / 2 * x.nodes
	}
	for last := int64(-1); arrived.Load() > last && arrived.Load() < int64(want) && exits.Load() == 0; time.Sleep(15 * time.Second) {
		last = arrived.Load()
	}
	check.Equal(t, "exits", exits.Load(), 0)
	check.Equal(t, "messages", arrived.Load(), int64(want))
}

// Each node sends more than its queues and the reserve can hold.
func TestLoopsThatAnswerShoutsStayConnected(t *testing.T) {
	for name, x := range map[string]answerMesh{
		"four nodes": {nodes: 4, readings: 100, size: loopBlock, answerSize: loopBlock},
		"layers":     {nodes: 3, readings: 200, size: loopBlock, answerSize: loopBlock, hasLayers: true},
		"RecvBatch":  {nodes: 3, readings: 100, size: loopBlock, answerSize: loopBlock, receive: withRecvBatch},
		"Borrow":     {nodes: 3, readings: 100, size: loopBlock, answerSize: loopBlock, receive: withBorrow},
	} {
		x.limits = loopLimits
		t.Run(name, func(t *testing.T) { zyretest.Simulate(t, 1, x.run) })
	}
}

func TestLoopsAnswerManySmallShoutsWithDefaultLimits(t *testing.T) {
	long.Only(t)
	for name, x := range map[string]answerMesh{
		"with whispers": {nodes: 3, readings: 1_000_000, size: 64, answerSize: 2},
		"with shouts":   {nodes: 3, readings: 100_000, size: 64, answerSize: 2, shoutsAnswers: true},
	} {
		t.Run(name, func(t *testing.T) { zyretest.Simulate(t, 1, x.run) })
	}
}

// The forwarder has shouted to the slow node, which shouts more often than it receives. The forwarded whispers
// answer none of that, so they must wait for credit, and leave the connection free for calls and topics.
func TestAForwarderKeepsThePaceOfASlowPeerThatShouts(t *testing.T) {
	for name, receive := range map[string]receiveLoop{"Recv": withEvents, "Borrow": withBorrow} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) { forwardToSlowShouter(t, lan, receive) })
		})
	}
}

func forwardToSlowShouter(t *testing.T, lan *zyretest.LAN, receive receiveLoop) {
	config := func(name string) zyre.Config {
		return zyre.Config{Name: name, Groups: []string{"G"}, Logger: silentLogger}
	}
	slow, _ := addLoopNode(lan, config("slow"), func(ctx context.Context, node *zyre.Node) {
		go func() {
			for node.Shout(ctx, "G", []byte("status")) == nil {
				time.Sleep(100 * time.Millisecond)
			}
		}()
		withEvents(ctx, node, func(*zyre.Event) { time.Sleep(200 * time.Millisecond) })
	})
	forwarder, _ := addLoopNode(lan, config("forwarder"), func(ctx context.Context, node *zyre.Node) {
		receive(ctx, node, func(ev *zyre.Event) {
			if ev.Kind == zyre.Whisper {
				_ = node.Whisper(ctx, slow.ID(), ev.Frames...)
			}
		})
	})
	echo := func(context.Context, *service.Request) ([]byte, error) { return nil, nil }
	check.Must(check.Must(service.Of(slow)).Serve("echo", echo))
	caller := check.Must(service.Of(forwarder))
	time.Sleep(5 * time.Second)
	check.NoError(t, forwarder.Shout(t.Context(), "G", []byte("hello")))
	addLoopNode(lan, zyre.Config{Name: "source", Logger: silentLogger}, func(ctx context.Context, node *zyre.Node) {
		_, err := node.WaitPeer(ctx, "forwarder")
		for body := make([]byte, 32<<10); err == nil; time.Sleep(50 * time.Millisecond) {
			err = node.Whisper(ctx, forwarder.ID(), body)
		}
	})
	for range 10 {
		time.Sleep(3 * time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		_, err := caller.Call(ctx, "echo", nil)
		cancel()
		check.NoError(t, err)
	}
	// The slow node would have had to use its reserve for whispers without credit.
	wantQueued(t, slow, loopLimits.EventBytes/2, loopLimits.EventBytes*3/2)
	wantQueued(t, forwarder, loopLimits.EventBytes/2, loopLimits.EventBytes*3/2)
}

func TestEachShoutAllowsFourAnswersToAFullQueue(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		node, _ := addLoopNode(lan, zyre.Config{Name: "node", Groups: []string{"G"}, Logger: silentLogger}, nil)
		peer, _ := addLoopNode(lan, zyre.Config{Name: "peer", Groups: []string{"G"}, Logger: silentLogger}, nil)
		check.Must(node.Handle("LAYER", func(*zyre.Event) {}))
		time.Sleep(2 * time.Second)
		block := make([]byte, loopBlock)
		isSent := func(send func(context.Context) error) bool {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
			defer cancel()
			return send(ctx) == nil
		}
		fill := func(from *zyre.Node) {
			for isSent(func(ctx context.Context) error { return from.Shout(ctx, "G", block) }) {
			}
		}
		whisper := func(frames ...[]byte) bool {
			return isSent(func(ctx context.Context) error { return node.Whisper(ctx, peer.ID(), frames...) })
		}
		receiveShout := func() {
			for check.Must(node.Recv(t.Context())).Kind != zyre.Shout {
			}
		}
		fill(node)
		check.NoError(t, peer.Shout(t.Context(), "G", block))
		receiveShout()
		check.Equal(t, "an answer while the event queue has room", whisper(block), false)
		fill(peer)
		receiveShout()
		receiveShout()
		check.Equal(t, "a message of a layer", whisper([]byte("LAYER"), block), false)
		check.Equal(t, "an answer that is too large", whisper(make([]byte, 4*loopLimits.QueueBytes)), false)
		for range 4 {
			check.Equal(t, "an answer", whisper(block), true)
		}
		check.Equal(t, "a fifth answer", whisper(block), false)
	})
}

func TestABlockedSendReadsSmallMessagesUpToEventBytes(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addLoopNode(lan, zyre.Config{Name: "stuck", Logger: silentLogger}, nil)
		forwarder := addFlooder(lan, "forwarder", "stuck")
		source, _ := addLoopNode(lan, zyre.Config{Name: "source", Logger: silentLogger}, nil)
		const size, leastMemory = 200, 200 + 10 // as it arrives
		flood := func() {
			ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
			defer cancel()
			_, err := source.WaitPeer(ctx, "forwarder")
			for body := make([]byte, size); err == nil; {
				err = source.Whisper(ctx, forwarder.ID(), body)
			}
		}
		flood()
		most := loopLimits.EventBytes / leastMemory
		wantQueued(t, forwarder, 2*loopLimits.EventMsgs*size, most*size)

		check.Must(forwarder.RecvBatch(t.Context(), make([]zyre.Event, 1000)))
		left := forwarder.Stats().EventBytes
		time.Sleep(900 * time.Millisecond)
		wantQueued(t, forwarder, left, left+2*loopBlock) // the application has made progress
	})
}
