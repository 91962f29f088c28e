package node

import (
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// The seeds of engineWithPeer that choose the peer's implementation.
const (
	thirdPartySeed = 1
	losslessSeed   = 4
)

// burst sends count whispers as the driver does: with quick, which returns how many it has queued, and
// otherwise with Do. It returns how many had been sent before each PING.
func burst(t *testing.T, e *Engine, id zre.ID, count int, quick func(rest [][][]byte) int) (pingsAfter []int) {
	t.Helper()
	messages := slices.Repeat([][][]byte{{{1}}}, count)
	for sent := 0; sent < count; {
		if n := quick(messages[sent:]); n > 0 {
			sent += n
			continue
		}
		var fx Effects
		if err := e.Do(0, &WhisperTo{Peer: id, Content: messages[sent]}, &fx); err != nil {
			t.Fatal(err)
		}
		sent++
		if fx.Sends[len(fx.Sends)-1].Msg.Kind == zre.KindPing {
			pingsAfter = append(pingsAfter, sent)
		}
	}
	return pingsAfter
}

func withoutFastPath([][][]byte) int { return 0 }

func TestOnlyThirdPartiesGetPingsWithinABurst(t *testing.T) {
	for seed, want := range map[uint64][]int{thirdPartySeed: {256, 512, 768}, losslessSeed: nil} {
		for _, method := range []string{"Do", "Append", "AppendAll"} {
			e, id := engineWithPeer(t, seed, Limits{}, 1)
			got := burst(t, e, id, 1000, func(rest [][][]byte) (n int) {
				switch method {
				case "Append":
					if _, _, ok := e.Append(id, rest[0], 1, false); ok {
						n = 1
					}
				case "AppendAll":
					_, _, n = e.AppendAll(0, id, rest, false)
				}
				return n
			})
			if !slices.Equal(got, want) {
				t.Errorf("seed %d, %s: PINGs follow the messages %v, want %v", seed, method, got, want)
			}
		}
	}
}

// runUntil ticks e until the given time, and returns the reason of an EXIT or STOP, if there is one.
func runUntil(e *Engine, end mono.Time) (reason string, hasEnded bool) {
	for e.Next() <= end {
		var fx Effects
		e.Step(e.Next(), &Tick{}, &fx)
		for _, ev := range fx.Events {
			if ev.Kind == Exit || ev.Kind == Stop {
				return ev.Reason, true
			}
		}
	}
	return "", false
}

// The network accepts nothing more for a minute, because the peer works through its socket buffers. It
// answers a PING every 9 s, and then stops reading.
func TestAThirdPartyThatAnswersPingsIsReading(t *testing.T) {
	const count = 10 * pingSpacing
	e, id := engineWithPeer(t, thirdPartySeed, Limits{QueueMsgs: count + 10}, 1)
	burst(t, e, id, count, withoutFastPath)
	now := mono.Time(0)
	for i := range uint16(7) {
		if err := e.Do(now, &ShoutTo{Group: "G"}, &Effects{}); err == nil {
			t.Fatal("the queue is not full")
		}
		now = now.Add(9 * time.Second)
		if reason, hasEnded := runUntil(e, now); hasEnded {
			t.Fatalf("EXIT %s before answer %d", reason, i+1)
		}
		e.Step(now, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindPingOK, Seq: 2 + i}}}, &Effects{})
	}
	e.peers.get(id).liveness.lastBeacon = now.Add(DefaultSlowPeer) // its beacons go on, so this is not an outage
	if reason, _ := runUntil(e, now.Add(DefaultSlowPeer)); reason != ReasonOverflow {
		t.Errorf("after it has stopped reading, the EXIT reason is %q, want %q", reason, ReasonOverflow)
	}
}

// On a slow link, the second PING of a burst may be queued for longer than Expired after the first is answered.
func TestAThirdPartyIsNotSilentWhileItsNextPingIsQueued(t *testing.T) {
	e, id := engineWithPeer(t, thirdPartySeed, Limits{}, 1)
	burst(t, e, id, 2*pingSpacing, withoutFastPath)
	e.Step(0, &Wrote{Link: 1, Msgs: pingSpacing + 1}, &Effects{})
	e.Step(0, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindPingOK, Seq: 2}}}, &Effects{})
	for now := mono.Time(0); now < mono.Time(2*DefaultExpired); now = now.Add(time.Second) {
		if reason, hasEnded := runUntil(e, now); hasEnded {
			t.Fatalf("EXIT %s after %s, although the network accepts a message every second", reason, time.Duration(now))
		}
		e.Step(now, &Wrote{Link: 1, Msgs: 1}, &Effects{})
	}
}

func TestClosingWaitsForAThirdPartyThatAnswersPings(t *testing.T) {
	const pings = 6
	e, id := engineWithPeer(t, thirdPartySeed, Limits{}, 1)
	burst(t, e, id, pings*pingSpacing, withoutFastPath)
	queue := &e.peers.get(id).mailbox.queue
	e.Step(0, &Wrote{Link: 1, Msgs: queue.msgs, Bytes: queue.bytes}, &Effects{})
	if err := e.Do(0, &StopNode{Flush: true}, &Effects{}); err != nil {
		t.Fatal(err)
	}
	now := mono.Time(0)
	for i := range uint16(pings) {
		now = now.Add(4 * time.Second)
		runUntil(e, now)
		e.Step(now, &Drained{Link: 1}, &Effects{})
		if e.stopping {
			t.Fatalf("the node has stopped before answer %d", i+1)
		}
		e.Step(now, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindPingOK, Seq: 2 + i}}}, &Effects{})
	}
}

// One message may fill a tiny queue so far that a PING behind it would count as an overflow.
func TestAPingWithinABurstWaitsForRoom(t *testing.T) {
	e, id := engineWithPeer(t, thirdPartySeed, Limits{QueueBytes: 1, Message: 100}, 1)
	queue := &e.peers.get(id).mailbox.queue
	for i := range 2 * pingSpacing {
		if err := e.Do(0, &WhisperTo{Peer: id, Content: [][]byte{make([]byte, 100)}}, &Effects{}); err != nil {
			t.Fatalf("message %d: %v", i, err)
		}
		e.Step(0, &Wrote{Link: 1, Msgs: queue.msgs, Bytes: queue.bytes}, &Effects{})
	}
}

// libzmq lets a node read ahead of its application, and then blocks it for about a thousand messages.
func TestClosingWaitsUntilExpiredForAThirdPartyWithABacklog(t *testing.T) {
	e, id := engineWithPeer(t, thirdPartySeed, Limits{}, 1)
	burst(t, e, id, 3*pingSpacing, withoutFastPath)
	queue := &e.peers.get(id).mailbox.queue
	e.Step(0, &Wrote{Link: 1, Msgs: queue.msgs, Bytes: queue.bytes}, &Effects{})
	e.Step(0, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindPingOK, Seq: 2}}}, &Effects{})
	if err := e.Do(0, &StopNode{Flush: true}, &Effects{}); err != nil {
		t.Fatal(err)
	}
	if runUntil(e, mono.Time(DefaultExpired-time.Second)); e.stopping {
		t.Error("the node has stopped before Expired")
	}
	if runUntil(e, mono.Time(DefaultExpired)); !e.stopping {
		t.Error("the node still waits after Expired")
	}
}
