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
}

func (x answerMesh) run(t *testing.T, lan *zyretest.LAN) {
	const reading, answer = 0, 1 // the first byte
	var arrived, exits atomic.Int64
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
		for ev := range node.Events(ctx) {
			if ev.Kind == zyre.Exit {
				exits.Add(1)
			}
			if len(ev.Frames) == 0 {
				continue
			}
			arrived.Add(1)
			if ev.Frames[0][0] != reading {
				continue
			}
			time.Sleep(100 * time.Microsecond)
			if x.shoutsAnswers {
				_ = node.Shout(ctx, "G", body)
			} else {
				_ = node.Whisper(ctx, ev.Peer, body)
			}
		}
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
