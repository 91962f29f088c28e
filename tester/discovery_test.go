package tester

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var allTables = flag.Bool("tables", false, "make every row of the tables in testdata, not only those that take no time")

// discoveryPairs is the approximate number of pairs in each row, so small meshes are
// played more often.
const discoveryPairs = 1000

// TestDiscoveryTable measures how long it takes until two nodes see each other, by the number of nodes and the
// share of lost beacons. Virtual time makes the table exact. Two nodes that connect send one HELLO each,
// however many beacons are lost.
func TestDiscoveryTable(t *testing.T) {
	t.Parallel()
	var rows []row
	for _, n := range []int{5, 10, 20, 50, 100, 200} {
		for lost := 0; lost <= 60; lost += 10 {
			rows = append(rows, row{
				key:  fmt.Sprintf("%3d nodes %2d%% lost", n, lost),
				slow: n > long.Pick(5, 20) || lost%30 != 0,
				rest: func(t *testing.T) string { return discovery(t, n, float64(lost)/100) },
			})
		}
	}
	compareTable(t, "testdata/discovery.txt", rows)
}

// discovery returns a row, for meshes of n nodes that start within two seconds.
func discovery(t *testing.T, n int, lost float64) string {
	var times Times
	greets := 0
	for seed := range uint64(max(1, 2*discoveryPairs/(n*(n-1)))) {
		w := forbidFalseExits(newWorld(plainScenario(seed+1, n, lost), Watch{}))
		for _, h := range w.hosts {
			w.at(epoch.Add(h.spec.Start), nil, h.start)
		}
		for w.failure == nil && w.report.Discovery.Len() < n*(n-1) && w.since() < time.Minute {
			w.run(w.now.Add(time.Second))
		}
		w.run(w.now.Add(5 * time.Second)) // no further HELLO follows
		switch {
		case w.failure != nil:
			t.Errorf("%d nodes, %g of beacons lost, seed %d: %v", n, lost, seed+1, w.failure)
		case w.report.Discovery.Len() != n*(n-1):
			t.Errorf("%d nodes, %g of beacons lost, seed %d: %d of %d have met", n, lost, seed+1, w.report.Discovery.Len(), n*(n-1))
		}
		times.Merge(&w.report.Discovery)
		for _, h := range w.hosts {
			for _, o := range w.hosts {
				greets = max(greets, h.greets[o.n])
			}
		}
	}
	return fmt.Sprintf("%8d %s %7d", times.Len(), quantiles(&times), greets)
}

// quantiles returns the median, the 99th percentile and the maximum in seconds, as
// columns.
func quantiles(t *Times) string {
	var b strings.Builder
	for _, q := range []float64{0.5, 0.99, 1} {
		fmt.Fprintf(&b, " %7.3f", t.Quantile(q).Seconds())
	}
	return b.String()
}

// plainScenario returns a mesh of our nodes with the default configuration, whose
// applications are quiet. The network only loses beacons.
func plainScenario(seed uint64, n int, lost float64) *Scenario {
	sc := &Scenario{
		Seed: seed, Span: time.Hour,
		Air: Air{
			Loss:   lost,
			Beacon: [2]time.Duration{time.Millisecond, 20 * time.Millisecond},
			Delay:  [2]time.Duration{time.Millisecond, 10 * time.Millisecond},
			Rate:   10 << 20, Buffer: 64 << 10,
		},
	}
	rng := newWorld(sc, Watch{}).rng
	for i := range n {
		sc.Nodes = append(sc.Nodes, Spec{N: i, Machine: i, Start: between(rng, 0, 2*time.Second), Unread: 1024})
	}
	return sc
}

// row is a line of a table: its first columns, which identify it, and a function that
// returns the others.
type row struct {
	key  string
	slow bool
	rest func(*testing.T) string
}

// compareTable compares a table in a file with the current results. Unless all rows are
// requested, slow ones are taken from the file.
func compareTable(t *testing.T, file string, rows []row) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	made := make([]string, len(rows))
	slots := make(chan int, 2)
	var wait sync.WaitGroup
	for i, r := range rows {
		if r.slow && !*allTables {
			continue
		}
		slots <- i
		wait.Go(func() {
			made[i] = r.key + " " + r.rest(t)
			<-slots
		})
	}
	wait.Wait()
	var b strings.Builder
	for line := range strings.Lines(string(text)) { // the title and the heads of the columns
		b.WriteString(line)
		if strings.HasPrefix(line, tableHead) {
			break
		}
	}
	for i, r := range rows {
		if made[i] == "" {
			made[i] = r.key + " is not there: go test -tables -rewrite"
			for line := range strings.Lines(string(text)) {
				if strings.HasPrefix(line, r.key+" ") {
					made[i] = strings.TrimRight(line, "\n")
				}
			}
		}
		b.WriteString(made[i] + "\n")
	}
	enginetest.File(t, file, b.String())
}

// tableHead begins the line with the names of the columns.
const tableHead = "# columns:"
