package machine

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

func TestAKeyKeepsItsSeatWhileItsPromiseMayCount(t *testing.T) {
	var seats Seats
	for i, step := range []struct {
		second     time.Duration
		key, voter byte
		want       bool
	}{
		{0, 1, 1, true},
		{0, 1, 2, false},
		{1, 2, 1, true}, // another key under that ID frees no seat
		{2, 1, 2, false},
		{3, 1, 1, true},
		{7, 1, 2, false},
		{8, 1, 2, true},
	} {
		if got := seats.Take(mono.Time(step.second*time.Second), Key{step.key}, zre.ID{step.voter}, 1); got != step.want {
			t.Errorf("step %d: %v", i, got)
		}
	}
}

func TestSeatsOfEach(t *testing.T) {
	for _, c := range [][3]int{{3, 8, 1}, {3, 3, 1}, {5, 3, 2}, {3, 2, 2}, {3, 1, 3}, {3, 0, 3}} {
		if got := SeatsOfEach(c[0], c[1]); got != c[2] {
			t.Errorf("%d voters of %d members: %d, want %d", c[0], c[1], got, c[2])
		}
	}
}

func TestSeatsAreCountedByKeyAndVoter(t *testing.T) {
	var seats Seats
	for i, step := range []struct {
		key, voter byte
		want       bool
	}{
		{1, 1, true},
		{1, 1, true}, // a repeated answer takes no second seat
		{1, 2, true},
		{1, 3, false},
		{2, 3, true},
	} {
		if got := seats.Take(0, Key{step.key}, zre.ID{step.voter}, 2); got != step.want {
			t.Errorf("step %d: %v", i, got)
		}
	}
}
