package zyre_test

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// whisperLoop whispers to the peers in turn, with a pause after each round, until ctx is done.
func whisperLoop(ctx context.Context, from *zyre.Node, size int, pause time.Duration, to ...*station) {
	for body := make([]byte, size); ctx.Err() == nil; time.Sleep(pause) {
		for _, s := range to {
			_ = from.Whisper(ctx, s.ID(), body) // a peer may have exited
		}
	}
}

// In each case, the queue to the victim fills up during an outage of 20 s.
func TestAnOutageEndsASessionEarlyOnlyIfALoopHasOtherPeers(t *testing.T) {
	const size, pause = 10_000, 50 * time.Millisecond
	type mesh struct{ sender, victim, other *station }
	inTurn := func(ctx context.Context, m mesh) { whisperLoop(ctx, m.sender.Node, size, pause, m.victim, m.other) }
	beside := func(interval time.Duration) func(context.Context, mesh) {
		return func(ctx context.Context, m mesh) {
			go whisperLoop(ctx, m.sender.Node, 10, interval, m.other)
			whisperLoop(ctx, m.sender.Node, size, pause, m.victim)
		}
	}
	for name, c := range map[string]struct {
		send        func(context.Context, mesh)
		isSenderCut bool
		exits       int
	}{
		"in turn": {send: inTurn, exits: 1},
		"uneven turns": {exits: 1, send: func(ctx context.Context, m mesh) {
			whisperLoop(ctx, m.sender.Node, size, pause, m.other, m.victim, m.victim, m.victim)
		}},
		"the sender's link is down": {send: inTurn, isSenderCut: true},
		"a second goroutine":        {send: beside(pause)},
		"a rare heartbeat":          {send: beside(30 * time.Second)},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				small := zyre.Config{Limits: zyre.Limits{QueueBytes: 64 << 10}}
				m := mesh{addStation(lan, "sender", small), addStation(lan, "victim", small), addStation(lan, "other", small)}
				time.Sleep(2 * time.Second)
				ctx, cancel := context.WithCancel(t.Context())
				go c.send(ctx, m)
				time.Sleep(29*time.Second + 900*time.Millisecond)
				if c.isSenderCut {
					lan.Partition(m.sender.host)
				} else {
					lan.Partition(m.victim.host)
				}
				time.Sleep(20 * time.Second)
				check.Equal(t, "exits", len(m.sender.got(zyre.Exit)), c.exits)
				cancel()
				lan.Heal()
				time.Sleep(31 * time.Second)
			})
		})
	}
}
