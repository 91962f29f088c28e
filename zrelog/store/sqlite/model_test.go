package sqlite

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
)

var modelSeeds = flag.Int("seeds", 0, "run the model with so many seeds")

// TestTheStoreAgreesWithAList applies random operations to a store and to a list of records. Odd seeds start with a log
// of version 3, which is upgraded a few rows at a time.
func TestTheStoreAgreesWithAList(t *testing.T) {
	t.Parallel()
	for seed := range cmp.Or(*modelSeeds, long.Pick(2, 12)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			m := newModel(t, uint64(seed))
			for range long.Pick(120, 250) {
				m.step()
			}
			m.checkAll()
		})
	}
}

type model struct {
	t    *testing.T
	rng  *rand.Rand
	path string
	s    *Store
	now  time.Time
	seq  uint64
	list []zrelog.Record // in the order of the log
}

var modelStart = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func newModel(t *testing.T, seed uint64) *model {
	m := &model{t: t, rng: rand.New(rand.NewPCG(seed, 4)), path: filepath.Join(t.TempDir(), "log.db"), now: modelStart}
	isOld := seed%2 == 1
	if isOld {
		m.path = CreateVersion3(t, nil)
	} else {
		check.NoError(t, check.Must(Open(t.Context(), m.path, Options{})).Close())
	}
	m.open()
	t.Cleanup(func() { _ = m.s.Close() })
	if isOld {
		for range 15 {
			m.append()
			m.checkSnapshot()
			m.checkQuery(m.filter())
		}
	}
	return m
}

// open opens the log without starting an upgrade, so that the test decides when that makes progress.
func (m *model) open() {
	m.s = check.Must(Open(m.t.Context(), m.path, Options{Existing: true, Logger: slog.New(slog.DiscardHandler)}))
}

func (m *model) step() {
	switch n := m.rng.IntN(100); {
	case n < 35:
		m.append()
	case n < 43:
		check.NoError(m.t, m.s.sealAll(m.t.Context()))
	case n < 53:
		m.upgradeALittle()
	case n < 56:
		m.pruneByAge()
	case n < 59:
		m.pruneBySize()
	case n < 62:
		m.kill()
	case n < 63 && m.rng.IntN(2) == 0:
		m.rotate()
	case n < 68:
		m.checkCounts()
		m.checkSnapshot()
	case n < 70:
		m.importFiles()
	case n < 71:
		m.damageSomePage()
	default:
		m.checkQuery(m.filter())
	}
}

func pick[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

var modelWords = []string{
	"connection", "Connected", "refused", "by", "peer", "a", "10.0.0.7", "10.7.0.0", "aa:0b:cc", "status=500", "status=200", `"id":5`,
	"café", "CAFE", "日本語", "本", "\x1b[31mred\x1b[0m", `C:\new`, "two\nlines", "1234567890", "12345", "f3a9c21e77", strings.Repeat("x", 140),
}

func (m *model) text(words int) string {
	var all []string
	for range words {
		all = append(all, pick(m.rng, modelWords...))
	}
	return strings.Join(all, " ")
}

func (m *model) record(node int) zrelog.Record {
	m.seq++
	m.now = m.now.Add(pick(m.rng, 0, 0, 300, time.Millisecond, time.Second, 20*time.Second))
	clockError := []time.Duration{0, 0, -time.Second, 5 * time.Hour, -20 * time.Hour, -50 * time.Hour}[node]
	r := zrelog.Record{
		Time: m.now.Add(clockError).UnixNano(), Received: m.now.UnixNano(), Node: zre.ID{1, byte(node)}, Name: fmt.Sprint("node", node),
		Run: 1, Seq: m.seq, Level: pick(m.rng, zrelog.Info, zrelog.Info, zrelog.Info, zrelog.Debug, zrelog.Warning, zrelog.Error),
		Text: m.text(m.rng.IntN(4)), Cut: m.rng.IntN(20) == 0, Replayed: m.rng.IntN(20) == 0,
	}
	switch n := m.rng.IntN(100); {
	case n < 15:
		r.Attrs = map[string]any{"status": pick[any](m.rng, int64(500), 200.0, "refused", 1234567.5, 19.9), "req": map[string]any{"id": m.text(1)}}
	case n < 25:
		r.Event = pick(m.rng, zrelog.Enter, zrelog.Enter, zrelog.Exit, zrelog.Evasive, zrelog.Join, zrelog.Leave, zrelog.Send, zrelog.Status)
		peer := m.rng.IntN(6)
		r.Peer = zre.ID{1, byte(peer)}
		r.Text = fmt.Sprint("node", peer)
		if r.Event == zrelog.Join || r.Event == zrelog.Leave {
			r.Group = pick(m.rng, "A", "B")
		}
		if r.Event == zrelog.Exit {
			r.Attrs = map[string]any{zrelog.AttrReason: pick(m.rng, "goodbye", "timeout")}
		}
	case n < 27:
		r.Event = zrelog.Gap
		r.Attrs = map[string]any{zrelog.AttrLost: int64(n)}
	case n < 37 && m.s.w.layout.hasBlocks:
		r.Filing = pick(m.rng, zrelog.FileByTime, zrelog.FileByArrival)
	}
	return r
}

func (m *model) append() {
	var batch []zrelog.Record
	nodes := 1 + m.rng.IntN(6)
	for range 1 + m.rng.IntN(30) {
		batch = append(batch, m.record(m.rng.IntN(nodes)))
	}
	if m.rng.IntN(40) == 0 { // enough to be sealed
		for range 30 {
			batch = append(batch, m.record(0))
			batch[len(batch)-1].Attrs = map[string]any{"padding": strings.Repeat("-", 20_000)}
		}
	}
	m.add(batch)
}

// importFiles adds a pile of blocks that cover the last hours.
func (m *model) importFiles() {
	for range pileSize {
		check.NoError(m.t, m.s.sealAll(m.t.Context()))
		batch := make([]zrelog.Record, 5)
		for i := range batch {
			batch[i] = m.record(0)
			batch[i].Time -= int64(len(batch)-i) * int64(time.Hour)
		}
		m.add(batch)
	}
	check.NoError(m.t, m.s.sealAll(m.t.Context()))
	for m.s.mergePile(m.t.Context(), &block.Block{Newest: block.MaxMicros}) {
		m.checkQuery(m.filter())
	}
}

func (m *model) add(batch []zrelog.Record) {
	if layoutOf(m.t, m.s).hasBlocks {
		check.NoError(m.t, m.s.Append(m.t.Context(), batch))
	} else {
		m.s.appendVersion3(m.t, batch)
	}
	m.list = append(m.list, batch...)
	slices.SortStableFunc(m.list, func(a, b zrelog.Record) int { return cmp.Compare(micros(&a), micros(&b)) })
}

func (m *model) upgradeALittle() {
	check.NoError(m.t, m.s.write(m.t.Context(), func(ctx context.Context, w *writer) error {
		more, err := w.upgradeStep(ctx, pick[int64](m.rng, 1, 4, 16))
		if err == nil && !more && w.layout.hasWords {
			err = w.alter(ctx, dropWords)
		}
		return err
	}))
}

func (m *model) someTime() time.Time {
	if len(m.list) == 0 {
		return m.now
	}
	return time.Unix(0, store.Filed(&m.list[m.rng.IntN(len(m.list))])+pick[int64](m.rng, 0, 0, 1, -1, 1000))
}

func (m *model) pruneByAge() {
	before := slices.MinFunc([]time.Time{m.someTime(), m.someTime(), m.someTime()}, time.Time.Compare)
	removed := check.Must(m.s.Prune(m.t.Context(), store.Retention{Before: before}))
	had := len(m.list)
	m.list = slices.DeleteFunc(m.list, func(r zrelog.Record) bool { return store.Filed(&r) < before.UnixNano() })
	check.Equal(m.t, "removed by age", int(removed), had-len(m.list))
	m.checkAll()
}

// pruneBySize checks that each node loses its oldest records, as many as store.Removal says for their total.
func (m *model) pruneBySize() {
	size := check.Must(m.s.Totals(m.t.Context())).Bytes
	removed := check.Must(m.s.Prune(m.t.Context(), store.Retention{Bytes: size * int64(70+m.rng.IntN(30)) / 100}))
	left := check.Must(m.s.Stats(m.t.Context())).Nodes
	had := map[zre.ID]int64{}
	for i := range m.list {
		had[m.list[i].Node]++
	}
	total := int64(len(m.list))
	for node, n := range had {
		if share := (total - removed) / int64(2*len(had)); left[node] < min(n, share-1) {
			m.t.Errorf("node %v has %d of %d records left, but its share is %d", node, left[node], n, share)
		}
	}
	m.list = slices.DeleteFunc(m.list, func(r zrelog.Record) bool {
		had[r.Node]--
		return had[r.Node] >= left[r.Node]
	})
	check.Equal(m.t, "removed by size", removed, total-int64(len(m.list)))
	m.checkAll()
}

// kill continues with a copy of the files, which lacks what closing the log would do.
func (m *model) kill() {
	path := filepath.Join(m.t.TempDir(), "log.db")
	for _, suffix := range []string{"", "-wal"} {
		if data, err := os.ReadFile(m.path + suffix); err == nil {
			check.NoError(m.t, os.WriteFile(path+suffix, data, 0o600))
		}
	}
	check.NoError(m.t, m.s.Close())
	m.path = path
	m.open()
}

func (m *model) rotate() {
	check.NoError(m.t, m.s.Close())
	archive := filepath.Join(m.t.TempDir(), "archive.db")
	check.NoError(m.t, os.Rename(m.path, archive))
	check.NoError(m.t, StartSuccessor(m.t.Context(), m.path, archive))
	m.s = check.Must(Open(m.t.Context(), archive, Options{ReadOnly: true}))
	m.checkAll()
	check.NoError(m.t, m.s.Close())
	m.list = nil
	m.open()
}

func (m *model) search() string {
	return pick(m.rng, m.text(1), m.text(1), m.text(2), `"`+m.text(2)+`"`, "conn*", "connecte*", "co*", "12345*", "123456*", "f3a9c21*",
		"status=19.90", "1234567.5", "500.0", "日*", "req.id="+m.text(1), "status=5*", "10.0.0", "0.0.7*", "absent", "red", "lines", "ew", strings.Repeat("x", 129))
}

func (m *model) filter() store.Filter {
	f := store.Filter{Oldest: m.rng.IntN(2) == 0, Limit: pick(m.rng, 3, 20, 100, store.MaxLimit), Timeout: pick(m.rng, 0, time.Nanosecond)}
	for range m.rng.IntN(3) + 1 {
		switch m.rng.IntN(11) {
		case 0:
			f.Since = m.someTime()
		case 1:
			f.Until = m.someTime()
		case 2:
			f.Nodes = []zre.ID{{1, byte(m.rng.IntN(7))}, {1, byte(m.rng.IntN(7))}}
		case 3:
			f.Peers = []zre.ID{{1, byte(m.rng.IntN(7))}}
		case 4:
			f.Groups = []string{pick(m.rng, "A", "B", "C")}
		case 5:
			f.Events = []zrelog.Event{zrelog.Event(m.rng.IntN(12)), zrelog.Event(m.rng.IntN(5))}
		case 6:
			f.Level = pick(m.rng, zrelog.Error, zrelog.Warning, zrelog.Info, zrelog.Info)
		case 7:
			f.Not = append(f.Not, m.search())
		default:
			f.Text = m.search()
		}
	}
	if !f.Until.IsZero() && f.Until.Before(f.Since) {
		f.Since, f.Until = f.Until, f.Since
	}
	return f
}

func allows[T comparable](choices []T, v T) bool {
	return len(choices) == 0 || slices.Contains(choices, v)
}

func (m *model) matching(f *store.Filter) (all []zrelog.Record) {
	search := logsearch.New(f.Text, f.Not)
	for _, r := range m.list {
		filed := time.Unix(0, store.Filed(&r))
		isInTime := !filed.Before(f.Since) && (f.Until.IsZero() || filed.Before(f.Until))
		if isInTime && allows(f.Nodes, r.Node) && allows(f.Peers, r.Peer) && allows(f.Groups, r.Group) && allows(f.Events, r.Event) &&
			(f.Level == 0 || r.Level <= f.Level) && search.Matches(r.Text, r.Attrs) {
			all = append(all, r)
		}
	}
	if !f.Oldest {
		slices.Reverse(all)
	}
	return all
}

// checkQuery reads the first pages. The log is sealed or upgraded between some, which must not move any record.
func (m *model) checkQuery(f store.Filter) {
	m.t.Helper()
	want := m.matching(&f)
	for range 40 {
		page := check.Must(m.s.Query(m.t.Context(), f))
		for _, e := range page.Entries {
			if len(want) == 0 || !reflect.DeepEqual(e.Record, want[0]) {
				m.t.Fatalf("%+v\nfinds %.500v\nwant %.500v", f, e, want[:min(len(want), 1)])
			}
			want = want[1:]
		}
		isShort := page.More && len(page.Entries) < f.Most()
		if page.Stop == nil && (page.More != (len(want) > 0) || isShort) || len(page.Entries) > f.Most() || page.Damaged != nil {
			m.t.Fatalf("%+v: a page has %d records, and More is %v, but %d are left", f, len(page.Entries), page.More, len(want))
		}
		if !page.More {
			return
		}
		next := page.Next()
		if order := next.Compare(f.After); !f.After.IsZero() && (order == 0 || order > 0 != f.Oldest) {
			m.t.Fatalf("%+v: the next page starts at %v", f, next)
		}
		f.After = next
		switch m.rng.IntN(40) {
		case 0:
			check.NoError(m.t, m.s.sealAll(m.t.Context()))
		case 1:
			m.upgradeALittle()
		}
	}
}

func (m *model) checkAll() {
	m.t.Helper()
	m.checkQuery(store.Filter{Oldest: true, Limit: store.MaxLimit})
	want := store.Stats{Levels: map[zrelog.Level]int64{}, Events: map[zrelog.Event]int64{}, Nodes: map[zre.ID]int64{}}
	for i := range m.list {
		r := &m.list[i]
		want.Records++
		want.Lost += store.Lost(r)
		want.Levels[r.Level]++
		want.Events[r.Event]++
		want.Nodes[r.Node]++
		want.Oldest = time.Unix(0, store.Filed(&m.list[0])).UTC()
		want.Newest = time.Unix(0, store.Filed(r)).UTC()
	}
	got := check.Must(m.s.Stats(m.t.Context()))
	got.Bytes = 0
	check.Equal(m.t, "statistics", got, want)
	check.Equal(m.t, "the total", check.Must(m.s.Totals(m.t.Context())).Records, want.Records)
	m.checkReferences()
}

// checkReferences compares what repeats the records in blocks, once there are no others.
func (m *model) checkReferences() {
	var got, want struct{ facts, peers, groups, extraSummaries int }
	for _, r := range m.list {
		count := map[bool]int{true: 1}
		want.facts += count[slices.Contains(store.Presences, r.Event)]
		want.peers += count[!r.Peer.IsZero()]
		want.groups += count[r.Group != ""]
	}
	check.NoError(m.t, m.s.view(m.t.Context(), func(v view) error {
		if v.rows != "" {
			got = want
			return nil
		}
		return v.QueryRowContext(m.t.Context(), "SELECT (SELECT count(*) FROM facts), (SELECT coalesce(sum(mentions), 0) FROM nodes), "+
			"(SELECT coalesce(sum(mentions), 0) FROM groups), "+
			"(SELECT count(*) FROM summaries) - ? * (SELECT count(*) FROM blocks WHERE NOT is_open)",
			block.Summaries).Scan(&got.facts, &got.peers, &got.groups, &got.extraSummaries)
	}))
	check.Equal(m.t, "references", got, want)
}

func (m *model) checkCounts() {
	since := m.someTime()
	want := make([]store.Bin, 7)
	const step = 30 * time.Second
	for _, r := range m.matching(&store.Filter{Since: since, Until: since.Add(7 * step)}) {
		bin := &want[(store.Filed(&r)-since.UnixNano())/int64(step)]
		bin.Add(r.Event, 1)
		bin.Lost += store.Lost(&r)
	}
	check.Equal(m.t, "counts", check.Must(m.s.Counts(m.t.Context(), since, since.Add(7*step), 7)), want)
}

// checkSnapshot compares a snapshot with that of a copy in which the upgrade is complete and all blocks are sealed.
func (m *model) checkSnapshot() {
	at := m.someTime()
	path := filepath.Join(m.t.TempDir(), "copy.db")
	m.s.mu.Lock()
	_, err := m.s.w.conn.ExecContext(m.t.Context(), "VACUUM INTO ?", path)
	m.s.mu.Unlock()
	check.NoError(m.t, err)
	upgraded := check.Must(Open(m.t.Context(), path, Options{}))
	defer upgraded.Close()
	upgraded.upgrading.Wait()
	check.NoError(m.t, upgraded.sealAll(m.t.Context()))
	check.Equal(m.t, "the snapshot", check.Must(m.s.Snapshot(m.t.Context(), at)), check.Must(upgraded.Snapshot(m.t.Context(), at)))
}
