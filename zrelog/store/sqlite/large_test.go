package sqlite_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// Flags for make bench-log. Without them, the tests are skipped.
var (
	stormTime = flag.Duration("storm", 0, "append for so long, as fast as it goes")
	large     = flag.Int("large", 0, "search among so many records")
	largeFile = flag.String("file", "", "keep them in this file, and use it if it is there")
)

const (
	stormBatch = 2_000
	nodes      = 20
	vocabulary = 5_000
)

// generator produces random records that resemble those of a mesh. 94% of them are log lines with
// eight words, of which some are much more frequent than others. The others are events.
type generator struct {
	rng *rand.Rand
	zip *rand.Zipf
	now int64
	seq uint64
}

func newGenerator(start time.Time) *generator {
	rng := rand.New(rand.NewPCG(1, 2))
	return &generator{rng: rng, zip: rand.NewZipf(rng, 1.2, 4, vocabulary-1), now: start.UnixNano()}
}

func nodeID(n int) zre.ID { return zre.ID{0xA0, byte(n)} }

func word(n uint64) string { return fmt.Sprintf("word%x", n*2654435761%1000003) }

func (b *generator) next(r *zrelog.Record) {
	b.seq++
	b.now += int64(b.rng.IntN(40_000)) // 50 000 a second
	n := b.rng.IntN(nodes)
	*r = zrelog.Record{
		Time: b.now, Received: b.now + 2_000_000, Node: nodeID(n), Name: fmt.Sprint("node-", n), Run: 1, Seq: b.seq, Level: zrelog.Info,
	}
	if b.rng.IntN(100) < 6 {
		r.Event, r.Peer = zrelog.Event(1+b.rng.IntN(4)), nodeID(b.rng.IntN(nodes))
		if r.Event < zrelog.Enter {
			r.Group = fmt.Sprint("GROUP-", b.rng.IntN(5))
		}
		return
	}
	var text strings.Builder
	for range 8 {
		text.WriteString(word(b.zip.Uint64()) + " ")
	}
	switch {
	case b.seq%1_000_003 == 500_000:
		text.WriteString("needle")
	case n == 7 && b.rng.IntN(3) == 0:
		text.WriteString("only7")
	}
	if r.Text = text.String(); b.rng.IntN(10) == 0 {
		r.Level = zrelog.Warning
		r.Attrs = map[string]any{"attempt": int64(b.rng.IntN(10)), "error": "connection refused"}
	}
}

func (b *generator) fill(batch []zrelog.Record) {
	for i := range batch {
		b.next(&batch[i])
	}
}

// TestStorm appends for some time. It prints how many records were stored in a second,
// how long the slowest batch took, how much memory was used, and how long it takes to
// remove the older half.
func TestStorm(t *testing.T) {
	if *stormTime == 0 {
		t.Skip("takes a time of its own: make bench-log")
	}
	path := filepath.Join(t.TempDir(), "log.db")
	s := openFile(t, path, sqlite.Options{})
	start := time.Now()
	b, batch := newGenerator(start), make([]zrelog.Record, stormBatch)
	var worst, making, computed time.Duration
	var heap, wal uint64
	records, began := 0, time.Now()
	for time.Since(began)-making < *stormTime {
		at := time.Now()
		b.fill(batch)
		making += time.Since(at) // excluded from the store's time
		at = time.Now()
		before := cpuTime()
		if err := s.Append(t.Context(), batch); err != nil {
			t.Fatal(err)
		}
		computed += cpuTime() - before
		worst = max(worst, time.Since(at))
		if records += len(batch); records%100_000 == 0 {
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			heap = max(heap, m.HeapInuse)
			if fi, err := os.Stat(path + "-wal"); err == nil {
				wal = max(wal, uint64(fi.Size()))
			}
		}
	}
	rate := float64(records) / (time.Since(began) - making).Seconds()
	fi, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if computed > 0 {
		fmt.Printf("storm_cost %.1f us of processor time/record\n", computed.Seconds()*1e6/float64(records))
	}
	fmt.Printf("storm_rate %.0f records/s\nstorm_records %d records\nstorm_batch_max %d ms\nstorm_heap %d MiB\nstorm_rss %d MiB\nstorm_wal %d MiB\nstorm_size %d B/record\n",
		rate, records, worst.Milliseconds(), heap>>20, peakMemory()>>20, wal>>20, fi.Size()/int64(records))
	before := cpuTime()
	removed, err := s.Prune(t.Context(), store.Retention{Before: start.Add(time.Duration(b.now-start.UnixNano()) / 2)})
	if err != nil {
		t.Fatal(err)
	}
	if computed = cpuTime() - before; computed > 0 {
		fmt.Printf("storm_prune %.1f us of processor time/record removed\n", computed.Seconds()*1e6/float64(removed))
	}
}

// peakMemory returns the maximum memory of this process so far, in bytes, or 0 if it is
// unknown.
func peakMemory() (bytes uint64) {
	b, _ := os.ReadFile("/proc/self/status")
	for line := range strings.Lines(string(b)) {
		if _, err := fmt.Sscanf(line, "VmHWM: %d kB", &bytes); err == nil {
			return bytes << 10
		}
	}
	return 0
}

// TestLarge runs all kinds of queries on a large log.
func TestLarge(t *testing.T) {
	if *large == 0 {
		t.Skip("takes minutes: make bench-log")
	}
	path := *largeFile
	if path == "" {
		path = filepath.Join(t.TempDir(), "large.db")
	}
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	fillUp(t, path, start, *large)
	s := openFile(t, path, sqlite.Options{ReadOnly: true})
	end := start.Add(time.Duration(*large) * 20 * time.Microsecond)
	middle := start.Add(end.Sub(start) / 2)
	for _, q := range []struct {
		name string
		f    store.Filter
	}{
		{"newest", store.Filter{}},
		{"minute", store.Filter{Since: middle, Until: middle.Add(time.Minute), Limit: 1000}},
		{"minute_oldest_first", store.Filter{Since: middle, Oldest: true, Limit: 1000}},
		{"node", store.Filter{Nodes: []zre.ID{nodeID(3)}, Limit: 1000}},
		{"node_minute", store.Filter{Nodes: []zre.ID{nodeID(3)}, Since: middle, Until: middle.Add(time.Minute), Limit: 1000}},
		{"node_peer", store.Filter{Nodes: []zre.ID{nodeID(3)}, Peers: []zre.ID{nodeID(4)}, Limit: 1000}},
		{"group_event", store.Filter{Groups: []string{"GROUP-2"}, Events: []zrelog.Event{zrelog.Leave}, Limit: 1000}},
		{"level", store.Filter{Level: zrelog.Warning, Limit: 1000}},
		{"level_none", store.Filter{Level: zrelog.Error}},
		{"text_rare", store.Filter{Text: "needle"}},
		{"text_frequent", store.Filter{Text: word(0), Limit: 1000}},
		{"text_two", store.Filter{Text: word(1) + " " + word(700), Limit: 1000}},
		{"text_prefix", store.Filter{Text: "need*"}},
		{"text_attribute", store.Filter{Text: "refused", Limit: 1000}},
		{"text_node", store.Filter{Text: word(2), Nodes: []zre.ID{nodeID(5)}, Limit: 1000}},
		{"text_node_apart", store.Filter{Text: "only7", Nodes: []zre.ID{nodeID(8)}}},
		{"text_minute", store.Filter{Text: word(3), Since: middle, Until: middle.Add(time.Minute), Limit: 1000}},
		{"text_rare_level", store.Filter{Text: "needle", Level: zrelog.Warning}},
	} {
		answer(t, q.name, func(ctx context.Context) (int, error) {
			page, err := s.Query(ctx, q.f)
			return len(page.Entries), err
		})
	}
	answer(t, "stats", func(ctx context.Context) (int, error) {
		st, err := s.Stats(ctx)
		return int(st.Records), err
	})
	answer(t, "snapshot", func(ctx context.Context) (int, error) {
		snap, err := s.Snapshot(ctx, middle)
		return len(snap.Links), err
	})
}

// fillUp creates the log unless it exists.
func fillUp(t *testing.T, path string, start time.Time, records int) {
	t.Helper()
	s := openFile(t, path, sqlite.Options{})
	defer s.Close()
	st, err := s.Stats(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if st.Records >= int64(records) {
		return
	}
	b, batch := newGenerator(start), make([]zrelog.Record, 10_000)
	for n := 0; n < records; n += len(batch) {
		b.fill(batch)
		if err := s.Append(t.Context(), batch); err != nil {
			t.Fatal(err)
		}
	}
}

// answer prints how long a query takes, the first time and at best.
func answer(t *testing.T, name string, ask func(context.Context) (int, error)) {
	t.Helper()
	var first, best time.Duration
	found := 0
	for i := range 3 {
		at := time.Now()
		n, err := ask(t.Context())
		if err != nil {
			t.Errorf("%s: %v", name, err)
			return
		}
		took := time.Since(at)
		if found = n; i == 0 {
			first, best = took, took
		}
		best = min(best, took)
	}
	fmt.Printf("query_%s %.1f ms, then %.1f ms, %d found\n", name, first.Seconds()*1000, best.Seconds()*1000, found)
}
