package engine

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

const listingTime = 1_800_000_000_000

func filled(t *testing.T, keys int) *Map {
	m := NewMap(zre.ID{1}, Limits{})
	for i := range keys {
		if err := m.Set(listingTime, fmt.Sprint("k", i), nil, 0, false); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestAListingPausesAndSurvivesWrites(t *testing.T) {
	const slicesInMap = 3
	m := filled(t, slicesInMap*sliceItems)
	want := m.Keys("k")
	pauses := 0
	pause := func(work func()) {
		pauses++
		for i := range 500 {
			m.Set(listingTime, fmt.Sprint("new", pauses, "/", i), nil, 0, false)
			m.Set(listingTime, fmt.Sprint("k", i), []byte("newer"), 0, false)
		}
		work()
	}
	if got, _ := m.ListKeys("k", pause); !slices.Equal(got, want) {
		t.Errorf("%d of %d keys were listed", len(got), len(want))
	}
	if pauses <= slicesInMap {
		t.Errorf("the listing has paused %d times", pauses)
	}

	request := bytes.Repeat([]byte{1}, digestSize)
	copy(request, m.Digests()[:8]) // bucket 0, which is also the field of an entry that has not been hashed
	wanted, _, _ := m.ListDiffering(request, neverPause)
	entries, _, _ := m.ListDiffering(request, pause)
	listed := map[string]bool{}
	for _, e := range entries {
		listed[e.Key] = true
	}
	for _, e := range wanted {
		if !listed[e.Key] {
			t.Fatalf("%s is missing from the response", e.Key)
		}
	}
}

func TestDigestsVisitOnlyWhatHasChanged(t *testing.T) {
	m := filled(t, 100)
	m.Digests()
	m.Set(listingTime, "k1", []byte("newer"), 0, false)
	m.Delete(listingTime, "k2")
	if m.uncounted.isAll || len(m.uncounted.items) != 2 {
		t.Errorf("after two writes, the digests would visit %+v", m.uncounted)
	}
	replica := NewMap(zre.ID{2}, Limits{})
	for _, e := range m.Shared() {
		replica.Receive(listingTime, zre.ID{1}, e.Message())
	}
	if !bytes.Equal(m.Digests(), replica.Digests()) {
		t.Error("the digests differ from those of a replica")
	}
}

func TestMakingRoomVisitsOnlyBoundTombstones(t *testing.T) {
	m := NewMap(zre.ID{1}, Limits{Bound: 10})
	for i := range 5 {
		m.Set(listingTime, fmt.Sprint("k", i), nil, 0, true)
	}
	m.Delete(listingTime, "k0")
	m.Delete(listingTime, "k1")
	m.Set(listingTime, "k1", nil, 0, true)
	if deleted := m.owners[m.id].deleted; len(deleted) != 1 || deleted["k0"] == nil {
		t.Errorf("the tombstones are %v, want k0", deleted)
	}
}

func TestTheOldestTombstonesAreEvicted(t *testing.T) {
	const limit, tolerated = 100, 110
	want := 0
	m := NewMap(zre.ID{1}, Limits{Deleted: limit})
	m.Set(listingTime, "expiring", nil, time.Hour, false)
	for i := range 3 * limit {
		key := fmt.Sprint("k", i)
		for range 2 { // The second write replaces a tombstone.
			m.Set(listingTime, key, nil, time.Minute, false)
			m.Delete(listingTime, key)
		}
		want++
		if want > tolerated {
			want = limit
		}
		hasOldest := m.items[fmt.Sprint("k", i+1-want)] != nil
		if m.deleted != want || m.tombstones.Len() != want || !hasOldest || m.expiry.Len() != 1 {
			t.Fatalf("after %s: %d tombstones, %d queued, %d expiring; want the newest %d", key, m.deleted, m.tombstones.Len(), m.expiry.Len(), want)
		}
	}
}
