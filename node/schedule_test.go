package node

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// engineWithPeers returns an engine with peers in session, all in group G, whose queues are empty.
func engineWithPeers(t *testing.T, peers int) (e *Engine, now mono.Time) {
	t.Helper()
	e, err := New(Config{ID: zre.ID{1, 6: 0x40, 8: 0x80}, Port: 9, Beacon: true})
	if err != nil {
		t.Fatal(err)
	}
	var fx Effects
	e.Start(0, &fx)
	for i := range peers {
		id := zre.ID{2, byte(i), byte(i >> 8), 6: 0x40, 8: 0x80}
		addr := netip.AddrFrom4([4]byte{10, byte(i >> 8), 1, byte(i)})
		fx.Reset()
		e.Step(0, &Heard{Beacon: zre.Beacon{ID: id, Port: 7}, From: addr}, &fx)
		in, out := Link(2*i+2), fx.Dials[0].Link
		e.Step(0, &Up{Link: out, Remote: netip.AddrPortFrom(addr, 7), Peer: id}, &fx)
		e.Step(0, &Accepted{Link: in, Peer: id, Remote: netip.AddrPortFrom(addr, 1)}, &fx)
		e.Step(0, &Read{Link: in, Msgs: []zre.Msg{
			{Kind: zre.KindHello, Seq: 1, Hello: &zre.Hello{Endpoint: "tcp://10.0.1.1:7", Groups: []string{"G"}, Name: "bob"}},
		}}, &fx)
	}
	now = mono.Time(2 * time.Second)
	drain(e, now, &fx)
	for range 10 { // the first beacons come in a burst
		now = now.Add(time.Second)
		e.Step(now, &Tick{}, &fx)
	}
	if n := len(e.Peers()); n != peers {
		t.Fatalf("%d of %d peers have entered", n, peers)
	}
	return e, now
}

// drain makes the network accept everything that is queued.
func drain(e *Engine, now mono.Time, fx *Effects) {
	fx.Reset()
	for _, p := range e.peers.sorted {
		e.Step(now, &Wrote{Link: p.mailbox.link, Msgs: p.mailbox.queue.msgs, Bytes: p.mailbox.queue.bytes}, fx)
	}
	fx.Reset()
}

// In a large mesh peers are sent fewer PINGs, except those that were just sent a message or
// whose beacons have stopped. EVASIVE, SILENT and EXIT come as soon as in a small one.
func TestPingSchedule(t *testing.T) {
	never := time.Hour
	for _, c := range []struct {
		name       string
		peers      int
		beacons    time.Duration // until then
		spoken     bool
		from, till time.Duration // when the PING has to come
	}{
		{"few peers", 20, never, false, 4800 * time.Millisecond, 5 * time.Second},
		{"fifty", 50, never, false, 12 * time.Second, 12500 * time.Millisecond},
		{"a hundred", 100, never, false, 14500 * time.Millisecond, 15 * time.Second},
		{"fifty, and a whisper is not answered for", 50, never, true, 4800 * time.Millisecond, 5 * time.Second},
		{"fifty without beacons", 50, 0, false, 4800 * time.Millisecond, 5 * time.Second},
		{"fifty, and beacons end", 50, 7 * time.Second, false, 9 * time.Second, 10500 * time.Millisecond},
	} {
		t.Run(c.name, func(t *testing.T) {
			e, began := engineWithPeers(t, c.peers)
			var fx Effects
			if c.beacons == 0 {
				began = began.Add(3 * time.Second) // the beacons that engineWithPeers sent are too old
			}
			for _, p := range e.peers.sorted {
				e.Step(began, &Read{Link: p.recv.link, Msgs: []zre.Msg{{Kind: zre.KindPingOK, Seq: p.recv.lastSeq + 1}}}, &fx)
			}
			p := e.peers.sorted[c.peers/2]
			if c.spoken {
				if err := e.Do(began, &WhisperTo{Peer: p.id, Content: [][]byte{{1}}}, &fx); err != nil {
					t.Fatal(err)
				}
			}
			drain(e, began, &fx)
			asked, told := time.Duration(0), map[EventKind]time.Duration{}
			for after := time.Duration(0); after < 31*time.Second; after += 100 * time.Millisecond {
				now := began.Add(after)
				if after%time.Second == 0 && after < c.beacons {
					beaconAll(e, now, &fx)
				}
				e.Step(now, &Tick{}, &fx)
				for _, s := range fx.Sends {
					if asked == 0 && s.Link == p.mailbox.link && s.Msg.Kind == zre.KindPing {
						asked = after
					}
				}
				for _, ev := range fx.Events {
					if ev.Peer == p.id {
						told[ev.Kind] = after
					}
				}
				if p.removed {
					break
				}
				drain(e, now, &fx)
			}
			if asked < c.from || asked > c.till {
				t.Errorf("PING after %v, want %v to %v", asked, c.from, c.till)
			}
			owes := max(asked, 5*time.Second)
			want := fmt.Sprint(owes+500*time.Millisecond, owes+time.Second, 30*time.Second)
			if got := fmt.Sprint(told[Evasive], told[Silent], told[Exit]); got != want {
				t.Errorf("EVASIVE, SILENT and EXIT after %s, want %s", got, want)
			}
		})
	}
}

// beaconAll sends a beacon from each peer.
func beaconAll(e *Engine, now mono.Time, fx *Effects) {
	for _, p := range slices.Clone(e.peers.sorted) {
		e.Step(now, &Heard{Beacon: zre.Beacon{ID: p.id, Port: 7}, From: p.addrs.beacons[0].addr.Addr()}, fx)
	}
}

func TestTicksAreBatchedInACrowd(t *testing.T) {
	for peers, want := range map[int]time.Duration{crowdedPeers: 0, 1000: 20 * time.Millisecond} {
		e, _ := engineWithPeers(t, peers)
		now := e.Next()
		e.Step(now, &Tick{}, new(Effects))
		e.ticks.markActive(e.peers.sorted[0], now)
		if got := e.Next().Sub(now); got != want {
			t.Errorf("with %d peers, the next tick comes after %v, want %v", peers, got, want)
		}
	}
}

// A tick in a large mesh is cheap only because it skips most peers.
func TestTicksSkipAnIdlePeerUntilItsDeadline(t *testing.T) {
	s := losslessScript(t)
	s.outputOf(t, "run 2s")
	p := s.e.peers.get(losslessPeer)
	if got, want := p.deadlines.nextCheck, s.e.deadline(p); got != want {
		t.Errorf("the next check is at %s, want %s", got, want)
	}
}
