package tester

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestIdleTable counts what idle nodes do in a minute. Only PINGs grow with the number of peers:
// each pair exchanges one in about five seconds. A node's timer fires only slightly more often than
// the node sends beacons.
func TestIdleTable(t *testing.T) {
	var rows []row
	for _, n := range []int{5, 10, 20, 50, 100} {
		rows = append(rows, row{
			key:  fmt.Sprintf("%3d nodes", n),
			slow: n > 20,
			rest: func(t *testing.T) string { return rest(t, n) },
		})
	}
	compareTable(t, "testdata/rest.txt", rows)
}

// rest returns a row: the ticks, beacons and PINGs of all nodes.
func rest(t *testing.T, n int) string {
	counting := false
	var ticks, beacons, pings int
	w := newWorld(plainScenario(1, n, 0), Watch{Line: func(_ int, _ time.Duration, line, effects string) {
		if !counting {
			return
		}
		if line == "tick" {
			ticks++
		}
		beacons += strings.Count(effects, "beacon port")
		pings += strings.Count(effects, " PING seq")
	}})
	for _, h := range w.hosts {
		w.at(epoch.Add(h.spec.Start), nil, h.start)
	}
	w.run(w.now.Add(time.Minute))
	counting = true
	w.run(w.now.Add(time.Minute))
	if w.failure != nil {
		t.Errorf("%d nodes: %v", n, w.failure)
	}
	if w.report.Discovery.Len() != n*(n-1) {
		t.Errorf("%d nodes: %d of %d have met", n, w.report.Discovery.Len(), n*(n-1))
	}
	return fmt.Sprintf("%8d %8d %8d", ticks, beacons, pings)
}
