package logcmd

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zyre"
)

// smallBufferReporter is the index of the reporter that keeps only its last 64 records.
const smallBufferReporter = 3

// reporters starts n nodes whose applications write logs.
func reporters(t *testing.T, port string, n int) (nodes []*zyre.Node, logs []*slog.Logger) {
	t.Helper()
	beacons, err := strconv.Atoi(port)
	if err != nil {
		t.Fatal(err)
	}
	for i := range n {
		node, err := zyre.Start(t.Context(), zyre.Config{Name: fmt.Sprint("talker-", i), Interface: "lo", BeaconPort: beacons})
		if err != nil {
			t.Fatal(err)
		}
		o := zrelog.Options{}
		if i == smallBufferReporter {
			o.Records = 64
		}
		r := zrelog.Attach(node, o)
		t.Cleanup(func() {
			r.Close()
			_ = node.Close(context.Background())
		})
		nodes, logs = append(nodes, node), append(logs, slog.New(r.Handler(nil)))
	}
	return nodes, logs
}

// kept describes the stored records of a node.
type kept struct {
	times  map[uint64]int // how often each record is stored, by its number
	oldest uint64
	newest uint64
	lost   int64 // number of missing records, according to GAPs
}

// awaitStored waits until the log has a line of a node, and describes all records of that node.
func awaitStored(t *testing.T, db string, id zyre.ID, line string) kept {
	t.Helper()
	ctx := clitest.Context(t)
	poll := time.NewTicker(20 * time.Millisecond)
	defer poll.Stop()
	for ; ctx.Err() == nil; <-poll.C {
		s, err := sqlite.Open(ctx, db, sqlite.Options{ReadOnly: true})
		if err != nil {
			continue // the file doesn't exist yet
		}
		k := kept{times: map[uint64]int{}, oldest: math.MaxUint64}
		page, err := s.Query(ctx, store.Filter{Nodes: []zyre.ID{id}, Text: line})
		if err == nil && len(page.Entries) > 0 {
			for e, err := range store.All(ctx, s, store.Filter{Nodes: []zyre.ID{id}}) {
				if err != nil {
					t.Fatal(err)
				}
				if k.lost += store.Lost(&e.Record); e.Event != zrelog.Gap {
					k.times[e.Seq]++
					k.oldest, k.newest = min(k.oldest, e.Seq), max(k.newest, e.Seq)
				}
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if k.newest > 0 {
			return k
		}
	}
	t.Fatalf("%q of %s is not in the log", line, id)
	return kept{}
}

// TestCollectorIsKilled kills a collector while nodes log, and starts another one with the same
// database. Every record must be stored once, or counted as missing by a GAP. Only the node
// that keeps too few records may have gaps.
func TestCollectorIsKilled(t *testing.T) {
	long.Only(t)
	t.Setenv(clitest.AsProgram, "1")
	port, db := clitest.Port(t), filepath.Join(t.TempDir(), "mesh.db")
	nodes, logs := reporters(t, port, 20)
	said := 0
	talk := func(lines int) {
		for range lines {
			said++
			for i, log := range logs {
				log.Info(fmt.Sprint("line", said), "node", i)
			}
		}
	}
	for round := range 3 {
		c, err := lifecycle.StartChild(clitest.Context(t), clitest.OnLoopback(port, "log", "collect", "--db", db, "--json")...)
		if err != nil {
			t.Fatal(err)
		}
		talk(200)
		for _, n := range nodes {
			awaitStored(t, db, n.ID(), fmt.Sprint("line", said))
		}
		talk(300) // kill the collector while it receives these
		if err := c.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = c.Wait()
		t.Logf("round %d: killed after %d lines of each", round, said)
		talk(100) // no collector is running
	}
	last := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "collect", "--db", db, "--json")...)
	talk(1)
	for i, n := range nodes {
		k := awaitStored(t, db, n.ID(), fmt.Sprint("line", said))
		for seq, times := range k.times {
			if times != 1 {
				t.Errorf("%s: record %d is stored %d times", n.Name(), seq, times)
			}
		}
		// Records that were dropped before the first collector started don't count as missing.
		missing := int64(k.newest-k.oldest) + 1 - int64(len(k.times))
		if missing != k.lost {
			t.Errorf("%s: %d of %d records are missing, GAPs say %d", n.Name(), missing, k.newest, k.lost)
		}
		if (missing > 0) != (i == smallBufferReporter) {
			t.Errorf("%s: %d of %d records are missing", n.Name(), missing, k.newest)
		}
	}
	if code := last.Interrupt(); code != cli.ExitOK {
		t.Errorf("exit code %d: %s", code, last.Stderr)
	}
	last.Want(`{"type":"COLLECTED","stored":`)
}

func TestSummaryCountsUnstoredRecords(t *testing.T) {
	var text strings.Builder
	st := collector.Stats{Received: 20, Duplicates: 7, Gaps: 1, Lost: 2, Stored: 11}
	err := printCollected(console.NewPrinter(&text, false), console.PaletteOf(&text), st, false)
	if err == nil || !strings.Contains(err.Error(), "up to 3 of") || !strings.Contains(text.String(), "stored 11 records; up to 5 missing") {
		t.Errorf("got %q and %v", text.String(), err)
	}
}
