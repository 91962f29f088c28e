package zyre_test

import (
	"context"
	"strings"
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
				time.Sleep(time.Second)
				lan.Partition(m.victim.host) // the sender has been blocked before
				time.Sleep(8 * time.Second)
				lan.Heal()
				time.Sleep(20*time.Second + 900*time.Millisecond)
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

// Each letter is a whisper: to the victim, to a reachable peer (o), to an unreachable one (x), or by a layer to the
// reachable one (L). The sender then fills the victim's queue with a few large messages.
func TestOnlyShortTurnsCountAsALoop(t *testing.T) {
	long := strings.Repeat("v", 17)
	for order, isLoop := range map[string]bool{"vov": true, "voxv": true, long + "ov": false, "vo" + long: false, "ovxv": false, "vLv": false} {
		t.Run(order, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				small := zyre.Config{Limits: zyre.Limits{QueueBytes: 64 << 10}}
				sender, other := addStation(lan, "sender", small), addStation(lan, "other", small)
				peers := map[rune]*station{'v': addStation(lan, "victim", small), 'x': addStation(lan, "gone", small), 'o': other, 'L': other}
				time.Sleep(2 * time.Second)
				lan.Partition(peers['v'].host, peers['x'].host)
				for _, to := range order {
					text := "plain text"
					if to == 'L' {
						text = "ZTOP1 UNKNOWN"
					}
					check.NoError(t, sender.Whisper(t.Context(), peers[to].ID(), []byte(text)))
				}
				ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
				defer cancel()
				whisperLoop(ctx, sender.Node, 1<<20, time.Millisecond, peers['v'])
				check.Equal(t, "an early exit", len(sender.got(zyre.Exit)) > 0, isLoop)
			})
		})
	}
}
