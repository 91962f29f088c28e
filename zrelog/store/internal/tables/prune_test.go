package tables

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

func TestBeforeReturnsTheLaterLimit(t *testing.T) {
	hour := func(n int64) time.Time { return time.Unix(n*3600, 0).UTC() }
	db := reader("SELECT DISTINCT hour", fakeRow{99}, fakeRow{98}, fakeRow{97})
	for _, c := range []struct {
		keep         time.Duration
		before, want int64
	}{{0, 50, 50}, {2 * time.Hour, 50, 98}, {2 * time.Hour, 99, 99}} {
		got, err := Before(t.Context(), db, store.Retention{Now: hour(100), Keep: c.keep, Before: hour(c.before)})
		check.Equal(t, "the error", err, nil)
		check.Equal(t, "the cutoff", got, hour(c.want))
	}
	_, err := Before(t.Context(), reader("", nil), store.Retention{Now: hour(100), Keep: time.Hour})
	check.Equal(t, "the error of a failed query", err, errDatabase)
}

func TestRemoveTakesLimitedSteps(t *testing.T) {
	for _, c := range []struct {
		stored, most int64
		steps        []int64
	}{
		{20_000, 12_000, []int64{5000, 5000, 2000}}, {6000, 20_000, []int64{5000, 5000, 5000}}, {1, 0, nil},
	} {
		var steps []int64
		left := c.stored
		removed, err := Remove(func(most int64) (int64, error) {
			steps = append(steps, most)
			n := min(most, left)
			left -= n
			return n, nil
		}, c.most)
		check.Equal(t, "the error", err, nil)
		check.Equal(t, "records removed", removed, min(c.stored, c.most))
		check.Equal(t, "steps", steps, c.steps)
	}
}

func TestRemoveExcess(t *testing.T) {
	held := []store.Arrivals{{Node: 1, Hour: 1, Records: 50}, {Node: 2, Hour: 2, Records: 50}}
	// The size is 60% too large, so 61 records go. Node 1 keeps 9, which is half of an equal share.
	for failingNode, want := range map[int64]int64{0: 61, 1: 0, 2: 41} {
		removed, err := RemoveExcess(held, 100, 1000, 400, func(node int64) Step {
			return func(most int64) (int64, error) {
				if node == failingNode {
					return most, errDatabase // the transaction is rolled back
				}
				return most, nil
			}
		})
		check.Equal(t, "records removed", removed, want)
		check.Equal(t, "whether it failed", err != nil, failingNode != 0)
	}
}
