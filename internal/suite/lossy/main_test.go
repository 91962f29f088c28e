package lossy

import (
	"cmp"
	"flag"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var (
	firstSeed = flag.Uint64("first", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 0, "number of seeds for each scene, and each variant of each setting; a few by default")
	verbose   = flag.Bool("log", false, "add the nodes' logs and every segment to the history, and print it even without a failure")
)

func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1) // so that goroutines that wake at the same instant run in a repeatable order
	hosttest.Main(m)
}

// chooseSeeds returns the seeds that the flags ask for. By default, they are the first count seeds and the pinned ones.
func chooseSeeds(count uint64, pinned ...uint64) (chosen []uint64) {
	for i := range cmp.Or(*seeds, count) {
		chosen = append(chosen, *firstSeed+i)
	}
	for _, seed := range pinned {
		if *seeds == 0 && !slices.Contains(chosen, seed) {
			chosen = append(chosen, seed)
		}
	}
	return chosen
}

func simulate(t *testing.T, play func(m *mesh)) {
	simulateSeeds(t, chooseSeeds(long.Pick[uint64](1, 5)), play)
}

// simulateSeeds calls play with an empty mesh, once for each seed. The test's name is part of the seed, because
// variants with the same faults would fail together.
func simulateSeeds(t *testing.T, seeds []uint64, play func(m *mesh)) {
	defer virtual.Begin()()
	for _, seed := range seeds {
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
