package swarm

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func TestSeedOrdersTheMissingPieces(t *testing.T) {
	order := func(seed uint64) (pieces []int) {
		f := NewFetch([]bool{0: true, 1: true, 11: true}, seed)
		var fx Effects
		f.Publisher(1, host(0), &fx)
		for n := 0; n < len(fx.Asks); n++ {
			if f.Left() != 9-n {
				t.Fatalf("%d pieces are left after %d of 9 have arrived", f.Left(), n)
			}
			pieces = append(pieces, fx.Asks[n].Piece)
			f.Got(1, 0, fx.Asks[n].Piece, &fx)
		}
		return pieces
	}
	if got := order(0); !slices.Equal(got, sequence(2, 10)) {
		t.Errorf("seed 0 requests %v, want file order", got)
	}
	shuffled := order(1)
	if slices.IsSorted(shuffled) {
		t.Errorf("seed 1 requests %v, want a random order", shuffled)
	}
	if !slices.Equal(slices.Sorted(slices.Values(shuffled)), sequence(2, 10)) {
		t.Errorf("seed 1 requests %v, want each missing piece once", shuffled)
	}
}

func TestUnrequestedAnswersAreIgnored(t *testing.T) {
	d := newDownload(t, 2)
	d.check("a redirect", d.elsewhere(0, 1, 1), "")
	d.check("a spoilt piece", d.spoilt(0, 1), "")
	d.check("a refusal", d.lacks(0, 1)+d.wait(time.Second), "")
	d.check("a piece", d.got(0, 1), "")
	d.check("the requested piece", d.got(0, 0), "ask 0:1")
}

func TestSpoiltPieceIsRequestedAgain(t *testing.T) {
	d := newRedirected(t, 1)
	d.check("the piece is overwritten", d.spoilt(1, 0), "ask 1:0")
}

func TestOnlyNeighboringPiecesAreShuffled(t *testing.T) {
	for at, p := range NewFetch(make([]bool, 100), 1).order {
		if at/8 != p/8 {
			t.Errorf("request %d is for piece %d, which is in another group of eight", at, p)
		}
	}
}

func TestPublishersShareTheRequests(t *testing.T) {
	d := newDownload(t, 9)
	d.check("the idle one chooses first", d.publisher(1), "ask 1:1, ask 1:2, ask 1:3, ask 0:4, ask 0:5")
	d.check("a piece arrives", d.got(0, 0), "ask 0:6")
}

func TestLeastBusyHolderIsAsked(t *testing.T) {
	d := newDownload(t, 4)
	d.elsewhere(0, 0, 1, 2)
	d.up(1)
	d.up(2)
	d.check("holder 1 has one request", d.elsewhere(0, 1, 1, 2), "ask 2:1")
	d.check("both have one", d.elsewhere(0, 2, 1, 2), "ask 1:2")
}

func TestSharedWindowFollowsLatencyAndThroughput(t *testing.T) {
	for _, c := range []struct {
		name            string
		latency         time.Duration
		piecesPerSecond int
		want            int
	}{
		{"a LAN", time.Millisecond, 100, 3},
		{"a slow link with a full queue", 50 * time.Millisecond, 9, 3},
		{"a distant source", 125 * time.Millisecond, 10, 10},
		{"a distant and fast source", 250 * time.Millisecond, 100, 16},
	} {
		d := newDownload(t, 100)
		d.now = d.now.Add(c.latency)
		d.elsewhere(0, 0, 1)
		d.now = d.now.Add(2 * c.latency) // a slower answer does not count
		d.Arriving(d.now, 0, 1, c.piecesPerSecond*minPiece)
		for _, when := range []string{"at first", "after an idle second"} {
			if got := d.window(&d.sources[0]); got != c.want {
				t.Errorf("%s, %s: the window is %d, want %d", c.name, when, got, c.want)
			}
			d.wait(2 * time.Second)
		}
	}
}

func TestSharedWindowGrowsWithTheSmallPiecesOfADeltaUpdate(t *testing.T) {
	d := newDownload(t, 100)
	d.now = d.now.Add(250 * time.Millisecond)
	d.elsewhere(0, 0, 1)
	d.now = d.now.Add(250 * time.Millisecond)
	for p := 1; p <= 3; p++ {
		d.Arriving(d.now, 0, p, 1000)
		d.got(0, p)
	}
	d.wait(time.Second)
	d.got(0, 4)
	if got := d.window(&d.sources[0]); got != 6 {
		t.Errorf("after three pieces in a second, the window is %d, want 6", got)
	}
}

func TestLatencyIsMeasuredForEachRequest(t *testing.T) {
	d := newDownload(t, 9)
	d.now = d.now.Add(time.Second)
	d.elsewhere(0, 0, 1)
	d.now = d.now.Add(500 * time.Millisecond)
	d.got(0, 2)
	d.now = d.now.Add(100 * time.Millisecond)
	for _, c := range []struct {
		name  string
		piece int
		want  time.Duration
	}{
		{"an unrequested piece", 8, 500 * time.Millisecond},
		{"an older request", 3, 500 * time.Millisecond},
		{"the last request", 4, 100 * time.Millisecond},
	} {
		d.Arriving(d.now, 0, c.piece, 1)
		if got := d.sources[0].latency; got != c.want {
			t.Errorf("after data for %s, the latency is %s, want %s", c.name, got, c.want)
		}
	}
}

func TestRequestsMoveToTheRemainingPublisher(t *testing.T) {
	d := newDownload(t, 2)
	d.check("a second publisher connects", d.publisher(1), "ask 1:1")
	d.check("the first is lost, which leaves a window of one", d.lost(0), "")
	d.check("the piece arrives", d.got(1, 1), "ask 1:0")
}

func TestWindowGrowsFastOnlyWithHighLatency(t *testing.T) {
	answer := func(d *download, p int, latency time.Duration) string {
		d.now = d.now.Add(latency)
		d.Arriving(d.now, 0, p, 1)
		return d.got(0, p)
	}
	d := newDownload(t, 9)
	d.check("a fast answer", answer(d, 0, 9*time.Millisecond), "ask 0:1")
	d.check("a slow answer after a fast one", answer(d, 1, time.Second), "ask 0:2")

	d = newDownload(t, 9)
	d.check("a slow answer", answer(d, 0, 10*time.Millisecond), "ask 0:1, ask 0:2")
	d.check("another slow answer", answer(d, 1, 10*time.Millisecond), "ask 0:3, ask 0:4")
	d.check("an answer to an earlier request", answer(d, 2, 0), "ask 0:5, ask 0:6")
}

func TestTickIsDueEverySecond(t *testing.T) {
	if next := NewFetch(make([]bool, 1), 0).Next(); next != mono.Never {
		t.Errorf("without a publisher, Next is %s, want never", next)
	}
	d := newDownload(t, 1)
	due := d.now.Add(time.Second)
	d.Tick(due-1, &Effects{})
	if d.Next() != due {
		t.Errorf("after an early Tick, Next is %s, want %s", d.Next(), due)
	}
	d.wait(time.Second)
	if want := due.Add(time.Second); d.Next() != want {
		t.Errorf("after a Tick, Next is %s, want %s", d.Next(), want)
	}
}

func TestStalledSourceIsDropped(t *testing.T) {
	d := newDownload(t, 2)
	d.check("just before the timeout", d.wait(Stall-time.Second), "")
	d.Arriving(d.now, 0, 0, 16<<10)
	d.check("16 KiB restart the timeout", d.wait(Stall-time.Second), "")
	d.Arriving(d.now, 0, 0, 16<<10-1)
	d.check("fewer bytes do not", d.wait(time.Second), "drop 0")
	if d.Asked(0, 0) {
		t.Error("the dropped source still has a request")
	}
	d.check("a dropped source is not dropped again", d.wait(time.Second), "")
}

func TestAnswerRestartsTheIdleTimeout(t *testing.T) {
	d := newDownload(t, 5)
	d.publisher(1)
	for p := 1; p <= 3; p++ {
		d.got(1, p)
	}
	d.wait(time.Minute)
	d.got(0, 0)
	d.check("just before the timeout", d.wait(Stall-time.Second), "")
	d.check("the idle publisher takes over", d.wait(time.Second), "drop 0, ask 1:4")
	d.check("its timeout starts with the request", d.wait(Stall-time.Second), "")
}

func TestRedirectTriesEachHolderAndThenThePublisher(t *testing.T) {
	d := newDownload(t, 1)
	d.check("a redirect", d.elsewhere(0, 0, 1, 2), "dial 1, dial 2")
	if got := d.Source(2); got != host(2) {
		t.Errorf("source 2 is %v, want %v", got, host(2))
	}
	d.check("one holder connects", d.up(2), "ask 2:0")
	d.check("the other connects", d.up(1), "")
	d.check("the first is lost", d.lost(2), "ask 1:0")
	d.check("the other is lost", d.lost(1), "ask 0:0")
	d.check("a lost holder connects", d.up(1), "")
	d.check("a redirect to a lost holder", d.elsewhere(0, 0, 1), "without 0:1, ask 0:0")
}

func TestUnusedHoldersThatAreLostAreSkipped(t *testing.T) {
	d := newDownload(t, 1)
	d.elsewhere(0, 0, 1)
	d.check("the only holder is unreachable", d.lost(1), "ask 0:0")
	d.elsewhere(0, 0, 2, 3)
	d.up(2)
	d.up(3)
	d.check("the unused holder is lost", d.lost(3), "")
	d.check("the used holder is lost", d.lost(2), "ask 0:0")
}

func TestHolderThatRedirectsIsNotAskedAgain(t *testing.T) {
	d := newDownload(t, 2)
	d.elsewhere(0, 0, 1)
	d.up(1)
	d.check("the holder redirects", d.elsewhere(1, 0, 2), "dial 2")
	d.check("it holds another piece", d.elsewhere(0, 1, 1), "ask 1:1")
	d.check("the new holder is unreachable", d.lost(2), "ask 0:0")
}

func TestRedirectLoopIsBroken(t *testing.T) {
	d := newRedirected(t, 1)
	for range 63 {
		d.check("a holder redirects to itself", d.elsewhere(1, 0, 1), "ask 1:0")
	}
	d.check("redirect 65", d.elsewhere(1, 0, 1), "drop 1, ask 0:0")
	d.elsewhere(0, 0, 2)
	d.up(2)
	d.check("the count restarts", d.elsewhere(2, 0, 3), "dial 3")
	d.lost(3)
	for range 100 {
		d.check("a publisher is never dropped", d.elsewhere(0, 0, 1), "without 0:1, ask 0:0")
	}
}

func TestHolderWithoutAPortIsReported(t *testing.T) {
	d := newDownload(t, 1)
	leaf := Holder{Addr: netip.MustParseAddrPort("10.0.0.1:0")}
	got := effects(func(fx *Effects) { d.Elsewhere(d.now, 0, 0, []Holder{leaf}, fx) })
	d.check("a redirect to port 0", got, "without 0:1, ask 0:0")
}

func TestSourcesAreLimited(t *testing.T) {
	d := newOrphaned(t, 1, 0)
	if n := strings.Count(d.peers(sequence(1, MaxSources)...), "dial"); n != MaxSources-1 {
		t.Errorf("%d peers are dialed after one publisher, want %d", n, MaxSources-1)
	}
}
