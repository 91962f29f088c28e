package swarm

import (
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestThePublisherSendsAFileOnce(t *testing.T) {
	const count = 300
	for _, n := range []int{1, 2, 3, 10, long.Pick(20, 60)} {
		w := newWorld(t, uint64(n), count)
		for range n {
			w.join(time.Duration(w.rng.IntN(50)) * time.Millisecond)
		}
		took := w.run()
		t.Logf("%d receivers: the publisher sends %d of %d pieces, in %s", n, w.peers[0].sent, count, took)
		if sent := w.peers[0].sent; sent != count {
			t.Errorf("%d receivers: the publisher sends %d pieces, want %d", n, sent, count)
		}
		for _, p := range w.peers[1:] {
			if p.sent > MaxHolders*count {
				t.Errorf("%d receivers: one sends %d pieces", n, p.sent)
			}
			if n >= 10 && len(p.from) < 3 {
				t.Errorf("%d receivers: one was given pieces by %d alone", n, len(p.from))
			}
		}
		// If the copies were sent one after the other, they would take n times as long.
		if alone := time.Duration(count) * w.pieceTime; took > 3*alone {
			t.Errorf("%d receivers: %s, and one copy takes %s", n, took, alone)
		}
	}
}

func TestLateReceiverDownloadsFromOtherReceivers(t *testing.T) {
	const count = 100
	w := newWorld(t, 1, count)
	for i := range 5 {
		w.join(time.Duration(i) * time.Minute)
	}
	w.run()
	if sent := w.peers[0].sent; sent != count {
		t.Errorf("the publisher sends %d pieces, want %d", sent, count)
	}
}

func TestSlowReceiverDoesNotDelayOthers(t *testing.T) {
	const count = 200
	w := newWorld(t, 1, count)
	for range 5 {
		w.join(0)
	}
	w.peers[1].up.pieceTime = 10 * time.Second
	took := w.run()
	if took > time.Minute {
		t.Errorf("it takes %s", took)
	}
	if sent := w.peers[0].sent; sent <= count || sent > 2*count {
		t.Errorf("the publisher sends %d pieces, want a few more than %d", sent, count)
	}
}

// Three of ten receivers misbehave.
func TestMisbehavingReceivers(t *testing.T) {
	const count = 200
	most := 0
	for seed := range long.Pick[uint64](15, 100) {
		w := newWorld(t, seed, count)
		w.trouble()
		w.run()
		most = max(most, w.peers[0].sent)
	}
	t.Logf("the publisher sends %d of %d pieces at most", most, count)
	if most >= 3*count {
		t.Errorf("the publisher sends %d pieces, want less than %d", most, 3*count)
	}
}

// The publisher leaves as soon as it has sent each piece once.
func TestAFileOutlivesItsPublisher(t *testing.T) {
	const count = 200
	for seed := range long.Pick[uint64](15, 100) {
		w := newWorld(t, seed, count)
		for range 2 + w.rng.IntN(9) {
			w.join(time.Duration(w.rng.IntN(1000)) * time.Millisecond)
		}
		w.until(w.complete)
		missing := 0
		for _, p := range w.peers[1:] {
			missing += p.fetch.Left()
		}
		if missing == 0 && len(w.peers) > 2 {
			t.Errorf("seed %d: all receivers have the file already", seed)
		}
		w.leave(w.peers[0])
		if took := w.run(); took > 20*time.Second {
			t.Errorf("seed %d: it takes %s", seed, took)
		}
	}
}

// The same with three receivers that misbehave.
func TestAFileOutlivesItsPublisherDespiteBadReceivers(t *testing.T) {
	long.Only(t)
	const count = 200
	for seed := range uint64(100) {
		w := newWorld(t, seed, count)
		w.trouble()
		w.until(w.complete)
		w.leave(w.peers[0])
		w.until(func() bool {
			for _, p := range w.peers[4:] {
				if p.fetch.Stuck(w.Now) && p.fetch.Left() > 0 {
					t.Fatalf("seed %d: one gives up without %d pieces", seed, p.fetch.Left())
				}
			}
			return !slices.ContainsFunc(w.peers[4:], func(p *peer) bool { return p.fetch.Left() > 0 })
		})
	}
}

// All receivers have a part of the file. The publisher leaves as soon as it has named
// them to each other.
func TestPartsAreExchanged(t *testing.T) {
	const count = 200
	for seed := range uint64(100) {
		w := newWorld(t, seed, count)
		w.parts = 6
		for range 6 {
			w.join(0)
		}
		w.until(func() bool { return w.Now > 1 })
		w.leave(w.peers[0])
		w.run()
	}
}

// If a piece is lost with its publisher, all receivers get the other pieces, and give up.
func TestFetchGivesUpOnALostPiece(t *testing.T) {
	const count = 200
	for seed := range uint64(20) {
		w := newWorld(t, seed, count)
		for range 5 {
			w.join(0)
		}
		w.until(func() bool { return w.peers[0].sent >= 100 })
		w.leave(w.peers[0])
		w.until(func() bool {
			return !slices.ContainsFunc(w.peers[1:], func(p *peer) bool { return !p.fetch.Stuck(w.Now) })
		})
		for _, p := range w.peers[2:] {
			if !slices.Equal(p.share.have, w.peers[1].share.have) {
				t.Errorf("seed %d: one has %d pieces less, one %d", seed, p.fetch.Left(), w.peers[1].fetch.Left())
			}
		}
	}
}

// A single receiver requests few pieces at first, because they would be sent again after
// a kill.
func TestSingleReceiverGrowsItsWindow(t *testing.T) {
	f := NewFetch(make([]bool, 400), 0)
	var fx Effects
	i := f.Publisher(1, Holder{}, &fx)
	for got := range 200 {
		most := min(1+got/32, Pending)
		if under := len(fx.Asks) - got; under > most || under < min(most, Pending-refill+1) {
			t.Errorf("%d pieces are requested after %d have arrived", under, got)
		}
		f.Got(1, i, fx.Asks[got].Piece, &fx)
	}
}

// A publisher closes a connection with more than 8*Pending requests.
func TestALongTransferAsksForMorePiecesInFewerMessages(t *testing.T) {
	f := NewFetch(make([]bool, 3000), 0)
	var fx Effects
	i := f.Publisher(1, Holder{}, &fx)
	most, refills := 0, 0
	for got := range 2100 {
		before := len(fx.Asks)
		most = max(most, before-got)
		if f.Got(1, i, fx.Asks[got].Piece, &fx); got >= 1100 && len(fx.Asks) > before {
			refills++
		}
	}
	if most <= Pending || most > maxPending || refills > 100 {
		t.Errorf("up to %d pieces are requested, and the last 1000 in %d steps", most, refills)
	}
}

func TestFetchWithoutSourcesIsStuck(t *testing.T) {
	f := NewFetch(make([]bool, 3), 1)
	var fx Effects
	i := f.Publisher(1, Holder{}, &fx)
	if f.Stuck(1) || len(fx.Asks) != 1 {
		t.Errorf("stuck %v, %+v", f.Stuck(1), fx)
	}
	f.Lost(2, i, &fx)
	if end := mono.Time(2).Add(Lonely); f.Stuck(end-1) || !f.Stuck(end) || f.Left() != 3 {
		t.Errorf("stuck %v, then %v, %d left", f.Stuck(end-1), f.Stuck(end), f.Left())
	}
}
