package tester

import (
	"flag"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/history"
)

var (
	oneSeed   = flag.Uint64("seed", 0, "the one seed that TestWorlds is to play, with what happens in it")
	strain    = flag.Bool("strain", false, "as Options.Strain, in TestWorlds")
	firstSeed = flag.Uint64("first", long.Pick[uint64](4, 1), "the first of the seeds that TestWorlds plays")
	worlds    = flag.Int("worlds", 0, "how many seeds TestWorlds plays; if 0, 2, or 40 in a long run")
)

// TestWorlds plays small worlds, each drawn from its seed.
func TestWorlds(t *testing.T) {
	t.Parallel()
	first, n := *firstSeed, long.Pick[uint64](2, 40)
	if *worlds > 0 {
		n = uint64(*worlds)
	}
	if *oneSeed != 0 {
		first, n = *oneSeed, 1
	}
	failures := 0
	for seed := first; seed < first+n; seed++ {
		sc, err := Draw(seed, Options{Strain: *strain})
		if err != nil {
			t.Fatal(err)
		}
		var watch Watch
		if *oneSeed != 0 {
			t.Logf("%+v", sc)
			watch.Record = func(r *history.Record) { t.Log(r) }
			watch.Line = func(host int, at time.Duration, line, effects string) {
				t.Logf("%12s n%c %s\n%s", at, 'a'+host, line, effects)
			}
		}
		r := playStrictly(sc, watch)
		if testing.Verbose() {
			t.Logf("seed %d %s nodes %d virtual %s steps %d sent %d", seed, sc.Profile, len(sc.Nodes), r.Report.Virtual, r.Report.Steps, r.Report.Sent)
		}
		if r.Failure != nil {
			kinds := ""
			for i := range sc.Nodes {
				kinds += sc.Nodes[i].Kind.String() + " "
			}
			t.Log(kinds)
			t.Errorf("seed %d (%s): %v\nto replay: go test ./tester -run TestWorlds -v -seed %d", seed, sc.Profile, r.Failure, seed)
			if failures++; failures > 20 {
				t.FailNow()
			}
		}
	}
}
