package lossy

import (
	"cmp"
	"flag"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/virtual"
)

var (
	firstSeed = flag.Uint64("first", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 0, "number of seeds for each variant of each setting; by default 1, or 5 in a long run")
	verbose   = flag.Bool("log", false, "add the nodes' logs and every segment to the history, and print it even without a failure")
)

func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1) // so that goroutines that wake at the same instant run in a repeatable order
	hosttest.Main(m)
}

// simulate calls play with an empty mesh, once for each seed. The test's name is part of the seed, because
// variants with the same faults would fail together.
func simulate(t *testing.T, play func(m *mesh)) {
	defer virtual.Begin()()
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*seeds, long.Pick[uint64](1, 5)); seed++ {
		hash := fnv.New64a()
		fmt.Fprint(hash, t.Name(), seed)
		pattern := "^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$"
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			defer func() {
				if t.Failed() {
					t.Logf("to repeat it: go test -tags long ./internal/suite/lossy -run '%s' -first %d -seeds 1 -log", pattern, seed)
				}
			}()
			synctest.Test(t, func(t *testing.T) {
				m := newMesh(t, hash.Sum64())
				defer m.close()
				play(m)
				m.history.report(t)
			})
		})
	}
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

func upTo(rng *rand.Rand, d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }
