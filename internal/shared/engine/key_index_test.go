package engine

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// keyModel makes random writes, and remembers when the value of each key expires, or 0.
type keyModel struct {
	*Map
	rng     *rand.Rand
	now     int64
	expires map[string]int64
}

func (m *keyModel) write(t *testing.T, deletedPercent int) (key string) {
	key = fmt.Sprint(m.rng.IntN(4), "/", m.rng.IntN(600))
	m.now++
	m.Tick(m.now)
	switch {
	case m.rng.IntN(100) < deletedPercent:
		check.NoError(t, m.Delete(m.now, key))
		delete(m.expires, key)
	case m.rng.IntN(10) == 0:
		check.NoError(t, m.Set(m.now, key, nil, time.Second, false))
		m.expires[key] = m.now + 1000
	default:
		check.NoError(t, m.Set(m.now, key, nil, 0, false))
		m.expires[key] = 0
	}
	m.Shouts()
	m.Changes()
	return key
}

func (m *keyModel) keys(prefix string) (keys []string) {
	for key, end := range m.expires {
		if strings.HasPrefix(key, prefix) && (end == 0 || end > m.now) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

func TestListingsAgreeWithAPlainModel(t *testing.T) {
	for seed := range uint64(3) {
		m := keyModel{NewMap(zre.ID{1}, Limits{Deleted: 100}), rand.New(rand.NewPCG(seed, 0)), listingTime, map[string]int64{}}
		for round := range 300 {
			deletedPercent := []int{0, 50, 100, 100}[round/30%4] // The map grows and empties.
			for range []int{0, 1, 3, 50, 400}[m.rng.IntN(5)] {
				m.write(t, deletedPercent)
			}
			if m.rng.IntN(40) == 0 { // too many for the index
				for range 4000 {
					m.write(t, 50)
				}
			}
			prefix := fmt.Sprint(m.rng.IntN(5), "/", m.rng.IntN(600), "..")[:m.rng.IntN(6)]
			if got, want := m.Keys(prefix), m.keys(prefix); !slices.Equal(got, want) {
				t.Fatalf("seed %d, round %d: %q has the keys %v, want %v", seed, round, prefix, got, want)
			}
		}
	}
}

func TestAnIndexGetsTheWritesDuringItsConstruction(t *testing.T) {
	m := filled(t, 2*sliceItems)
	m.Keys("none")
	pauses := 0
	m.ListKeys("k", func(work func()) {
		check.NoError(t, m.Delete(listingTime, fmt.Sprint("k", pauses)))
		check.NoError(t, m.Set(listingTime, fmt.Sprint("new", pauses), nil, 0, false))
		pauses++
		work()
	})
	check.Equal(t, "keys", m.Keys(""), m.scanKeys("", neverPause))
}

func TestTheCostOfRepeatedListingsFollowsTheirResults(t *testing.T) {
	const keys = 4 * sliceItems
	m := filled(t, keys)
	costOfListing := func() int {
		_, visited := m.ListKeys("k1000", neverPause)
		return visited
	}
	check.Equal(t, "the cost of a scan", costOfListing(), keys)
	check.Equal(t, "the cost of the index", costOfListing(), keys+sortVisits*keys)
	check.NoError(t, m.Set(listingTime, "k1", []byte("newer"), 0, false))
	check.Equal(t, "the cost after an update", costOfListing(), 0)
	for i := range 4 * runKeys {
		check.NoError(t, m.Set(listingTime, fmt.Sprint("new", i), nil, 0, false))
		check.Equal(t, "the cost after a new key", costOfListing(), sortVisits)
	}
	for _, run := range m.index.runs {
		if len(run) >= 2*runKeys {
			t.Fatalf("a run has %d keys", len(run))
		}
	}
	for i := range keys {
		check.NoError(t, m.Delete(listingTime, fmt.Sprint("k", i)))
	}
	if m.index != nil {
		t.Errorf("an unused index keeps %d changes", len(m.index.changed))
	}
	check.Equal(t, "the cost without the index", costOfListing(), m.Len())
}

func TestAListingFromTheIndexPauses(t *testing.T) {
	m := filled(t, 3*sliceItems)
	for range 2 {
		m.Keys("")
	}
	for i := range 2 * sliceItems / sortVisits {
		check.NoError(t, m.Set(listingTime, fmt.Sprint("new", i), nil, 0, false))
	}
	pauses := 0
	m.ListKeys("k", func(func()) { pauses++ })
	check.Equal(t, "pauses for the changes and the result", pauses, 2+3)
}
