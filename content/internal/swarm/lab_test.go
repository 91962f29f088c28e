package swarm

import (
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// The time for one piece, including the headers of its packets.
const (
	at20Mbit  = 110 * time.Millisecond
	at100Mbit = 22 * time.Millisecond
)

// lab is a world like that of interop/bench-many.sh: all links are equal, and the receivers start
// almost together.
type lab struct {
	receivers, pieces    int
	pieceTime, roundTrip time.Duration
}

func (l lab) oneCopy() time.Duration { return time.Duration(l.pieces) * l.pieceTime }

func (l lab) world(t *testing.T, seed uint64) *world {
	w := newWorld(t, seed, l.pieces)
	w.segment = 32 << 10
	w.pieceTime = l.pieceTime
	w.delay = max(w.delay, l.roundTrip/4)
	w.plugIn(w.peers[0])
	for range l.receivers {
		w.join(w.within(50 * time.Millisecond))
	}
	return w
}

// within returns a random duration below the limit.
func (w *world) within(limit time.Duration) time.Duration {
	return time.Duration(w.rng.Int64N(int64(limit)))
}

// victim returns a random receiver, whose result does not count.
func (w *world) victim() *peer {
	p := w.peers[1+w.rng.IntN(len(w.peers)-1)]
	p.bad = true
	return p
}

// checkMean checks the mean time until the good receivers have the file, relative to one copy.
// prepare returns the moment from which that time counts.
func (l lab) checkMean(t *testing.T, limit float64, prepare func(*world) mono.Time) (last *world) {
	t.Helper()
	seeds := long.Pick[uint64](1, 50)
	var sum time.Duration
	for seed := range seeds {
		w := l.world(t, seed)
		from := prepare(w)
		w.until(func() bool {
			return !slices.ContainsFunc(w.peers[1:], func(p *peer) bool { return !p.bad && p.fetch.Left() > 0 })
		})
		sum += w.Now.Sub(from)
		last = w
	}
	mean := float64(sum) / float64(seeds) / float64(l.oneCopy())
	t.Logf("%.2f times one copy", mean)
	if mean > limit {
		t.Errorf("the limit is %.2f", limit)
	}
	return last
}

func TestALabNeedsLittleMoreThanOneCopy(t *testing.T) {
	for _, c := range []struct {
		name string
		lab
		limit float64
	}{
		{"1 at 20 Mbit", lab{1, 128, at20Mbit, 0}, 1.01},
		{"8 at 100 Mbit", lab{8, 256, at100Mbit, 0}, 1.2},
		{"8 at 20 Mbit", lab{8, 128, at20Mbit, 0}, 1.3},
		{"24 at 20 Mbit", lab{24, 128, at20Mbit, 0}, 1.6},
		{"1 distant", lab{1, 256, at100Mbit, 200 * time.Millisecond}, 1.35},
		{"8 distant", lab{8, 256, at100Mbit, 200 * time.Millisecond}, 2.2},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := c.checkMean(t, c.limit, func(w *world) mono.Time { return w.Now })
			if sent := w.peers[0].sent; sent > c.pieces+c.pieces/10 {
				t.Errorf("the publisher sends %d of %d pieces", sent, c.pieces)
			}
			for _, p := range w.peers[1:] {
				if p.sent > MaxHolders*c.pieces {
					t.Errorf("receiver %d sends %d of %d pieces", p.number, p.sent, c.pieces)
				}
			}
		})
	}
}

func TestTroubleInALabCostsLittle(t *testing.T) {
	l := lab{8, 128, at20Mbit, 0}
	for _, c := range []struct {
		name    string
		limit   float64
		prepare func(*world) mono.Time
	}{
		{"a late receiver", 1.2, func(w *world) mono.Time {
			for _, p := range w.peers[1:] {
				p.bad = true
			}
			after := w.within(l.oneCopy())
			w.join(after)
			return w.Now.Add(after)
		}},
		{"the rest without the publisher", 0.3, func(w *world) mono.Time {
			w.until(w.complete)
			w.leave(w.peers[0])
			return w.Now
		}},
		{"a tenth of the bandwidth", 1.7, func(w *world) mono.Time {
			p := w.victim()
			p.up.pieceTime *= 10
			p.down.pieceTime *= 10
			return w.Now
		}},
		{"a frozen receiver", 1.7, func(w *world) mono.Time {
			p := w.victim()
			w.After(w.within(l.oneCopy()), func() { p.frozen = true })
			return w.Now
		}},
		{"a killed receiver", 1.3, func(w *world) mono.Time {
			p := w.victim()
			w.After(w.within(l.oneCopy()), func() { w.leave(p) })
			return w.Now
		}},
	} {
		t.Run(c.name, func(t *testing.T) { l.checkMean(t, c.limit, c.prepare) })
	}
}

func TestDistantReceiversShareTheForwarding(t *testing.T) {
	l := lab{3, 128, at20Mbit, 200 * time.Millisecond}
	l.checkMean(t, 3.7, func(w *world) mono.Time { // A common order needs 4.0, because the uplinks are slow.
		for _, p := range w.peers[1:] {
			p.up.pieceTime *= 4
		}
		return w.Now
	})
}
