package storetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

func clocks(t *testing.T, s store.Store) {
	now := start.UnixNano()
	hour := int64(time.Hour)
	appendAll(t, s,
		zrelog.Record{Text: "none", Time: 0, Received: now},
		zrelog.Record{Text: "1970", Time: 5, Received: now + 1_000_000},
		zrelog.Record{Text: "2200", Time: 7_258_118_400_000_000_000, Received: now + 2_000_000},
		zrelog.Record{Text: "before", Time: -hour, Received: now + 3_000_000},
		zrelog.Record{Text: "late", Time: now - 23*hour, Received: now + 4_000_000},
		zrelog.Record{Text: "too late", Time: now - 25*hour, Received: now + 5_000_000},
		zrelog.Record{Text: "ahead", Time: now + 23*hour, Received: now + 6_000_000},
	)
	if got, want := texts(t, s, store.Filter{Oldest: true}), "late,none,1970,2200,before,too late,ahead"; got != want {
		t.Errorf("order %s, want %s", got, want)
	}
	if got, want := texts(t, s, store.Filter{Oldest: true, Since: start, Until: start.Add(4 * time.Millisecond)}), "none,1970,2200,before"; got != want {
		t.Errorf("found %s, want %s", got, want)
	}
	if got := query(t, s, store.Filter{Text: "1970"}); len(got) != 1 || got[0].Time != 5 {
		t.Errorf("the time of the record's own clock has changed: %+v", got)
	}
}

func filings(t *testing.T, s store.Store) {
	const hour, weekend = time.Hour, 50 * time.Hour
	late := func(text string, age time.Duration, filing zrelog.Filing) zrelog.Record {
		r := at(-age, 1, zrelog.Record{Text: text, Filing: filing})
		r.Received = start.UnixNano()
		return r
	}
	appendAll(t, s,
		late("by clock", weekend, zrelog.FileByClock), late("by time", weekend, zrelog.FileByTime),
		late("by arrival", 13*hour, zrelog.FileByArrival), late("in time", 13*hour, zrelog.FileByClock))
	var got []zrelog.Filing
	for _, e := range query(t, s, store.Filter{Oldest: true}) {
		got = append(got, e.Filing)
	}
	if want := []zrelog.Filing{zrelog.FileByTime, zrelog.FileByClock, zrelog.FileByClock, zrelog.FileByArrival}; !slices.Equal(got, want) {
		t.Errorf("filings %v, want %v", got, want)
	}
	for age, want := range map[time.Duration][]string{weekend: {"by time"}, 13 * hour: {"in time"}, 0: {"by clock", "by arrival"}} {
		f := store.Filter{Oldest: true, Since: start.Add(-age), Until: start.Add(time.Second - age)}
		if got := texts(t, s, f); got != strings.Join(want, ",") {
			t.Errorf("%v ago: found %q, want %q", age, got, want)
		}
		bins, err := s.Counts(t.Context(), f.Since, f.Until, 1)
		if err != nil || bins[0].Events[zrelog.Text] != int64(len(want)) {
			t.Errorf("%v ago: counted %+v, want %d: %v", age, bins, len(want), err)
		}
	}
	if st, err := s.Stats(t.Context()); err != nil || !st.Oldest.Equal(start.Add(-weekend)) {
		t.Errorf("stats %+v, %v", st, err)
	}
	if n, err := s.Prune(t.Context(), store.Retention{Keep: 12 * hour, Now: start}); n != 2 || err != nil {
		t.Errorf("pruned %d, %v", n, err)
	}
	if got := texts(t, s, store.Filter{Oldest: true}); got != "by clock,by arrival" {
		t.Errorf("after pruning: %s", got)
	}
	if st, err := s.Stats(t.Context()); err != nil || st.Records != 2 {
		t.Errorf("stats after pruning %+v, %v", st, err)
	}
}

func crowd(t *testing.T, s store.Store) {
	const many = 3000
	var batch []zrelog.Record
	for i := range many {
		r := at(0, i%3, zrelog.Record{Text: fmt.Sprint("early ", i)})
		r.Seq = uint64(i)
		batch = append(batch, r)
	}
	for chunk := range slices.Chunk(batch, many/3) {
		appendAll(t, s, chunk...)
		appendAll(t, s, at(time.Microsecond, 9, zrelog.Record{Text: "behind"}))
	}
	appendAll(t, s, at(time.Millisecond, 9, zrelog.Record{Text: "after"}))
	seen := map[uint64]bool{}
	for e, err := range store.All(t.Context(), s, store.Filter{Text: "early", Until: start.Add(1)}) {
		if err != nil {
			t.Fatal(err)
		}
		seen[e.Seq] = true
	}
	if len(seen) != many {
		t.Errorf("found %d of %d", len(seen), many)
	}
	if got := texts(t, s, store.Filter{Since: start.Add(1)}); got != "after,behind,behind,behind" {
		t.Errorf("records after the burst: %s", got)
	}
}

func renamed(t *testing.T, s store.Store) {
	one := at(0, 1, zrelog.Record{Name: "old", Text: "one"})
	two := at(time.Second, 1, zrelog.Record{Name: "new", Text: "two"})
	two.Run = 2
	met := at(2*time.Second, 2, zrelog.Record{Event: zrelog.Enter, Peer: id(3), Text: "carol"})
	gone := at(3*time.Second, 2, zrelog.Record{Event: zrelog.Exit, Peer: id(3), Text: "not a name"})
	appendAll(t, s, one, two)
	appendAll(t, s, met, gone)
	got := query(t, s, store.Filter{Nodes: []zre.ID{id(1)}, Oldest: true})
	if len(got) != 2 || got[0].Name != "old" || got[0].Run != 1 || got[1].Name != "new" || got[1].Run != 2 {
		t.Errorf("%+v", got)
	}
	nodes, err := s.Nodes(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := []store.Node{{ID: id(1), Name: "new", Reporter: true}, {ID: id(2), Name: "node-2", Reporter: true}, {ID: id(3), Name: "carol"}}
	if !slices.Equal(nodes, want) {
		t.Errorf("nodes %+v, want %+v", nodes, want)
	}
}

func stats(t *testing.T, s store.Store) {
	appendAll(t, s,
		at(0, 1, zrelog.Record{}), at(time.Minute, 1, zrelog.Record{Level: zrelog.Error}), at(time.Hour, 2, zrelog.Record{Event: zrelog.Enter, Peer: id(1)}))
	gap := at(2*time.Hour, 2, zrelog.Record{Event: zrelog.Gap, Level: zrelog.Warning, Attrs: map[string]any{zrelog.AttrLost: int64(40), zrelog.AttrFirst: int64(7)}})
	exit := at(3*time.Hour, 2, zrelog.Record{Event: zrelog.Exit, Peer: id(1), Attrs: map[string]any{zrelog.AttrLost: int64(3)}})
	appendAll(t, s, gap, exit)
	appendAll(t, s, zrelog.Record{Time: start.UnixNano() + 1, Level: zrelog.Info, Attrs: map[string]any{zrelog.AttrHash: int64(5)}})
	st, err := s.Stats(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if st.Records != 6 || st.Lost != 40 || st.Bytes <= 0 || !st.Oldest.Equal(start) || !st.Newest.Equal(start.Add(3*time.Hour)) {
		t.Errorf("%+v", st)
	}
	if l := st.Levels; len(l) != 3 || l[zrelog.Info] != 4 || l[zrelog.Error] != 1 || l[zrelog.Warning] != 1 {
		t.Errorf("levels %v", l)
	}
	if e := st.Events; len(e) != 4 || e[zrelog.Text] != 3 || e[zrelog.Enter] != 1 || e[zrelog.Gap] != 1 || e[zrelog.Exit] != 1 {
		t.Errorf("events %v", e)
	}
	if n := st.Nodes; len(n) != 3 || n[id(1)] != 2 || n[id(2)] != 3 || n[zre.ID{}] != 1 {
		t.Errorf("nodes %v", n)
	}
	if n, err := s.Prune(t.Context(), store.Retention{Before: start.Add(2*time.Hour + time.Second)}); n != 5 || err != nil {
		t.Errorf("pruned %d, %v", n, err)
	}
	if st, err = s.Stats(t.Context()); err != nil || st.Records != 1 || st.Lost != 0 || len(st.Levels) != 1 || len(st.Nodes) != 1 || !st.Oldest.Equal(st.Newest) {
		t.Errorf("after pruning: %+v, %v", st, err)
	}
}

func pruneAge(t *testing.T, s store.Store) {
	const many = 2500
	var batch []zrelog.Record
	for i := range many {
		batch = append(batch, at(time.Duration(i)*time.Second, 1, zrelog.Record{Text: fmt.Sprint("word line", i)}))
	}
	appendAll(t, s, batch...)
	if n, err := s.Prune(t.Context(), store.Retention{Before: start.Add(2400 * time.Second)}); n != 2400 || err != nil {
		t.Fatalf("pruned %d, %v", n, err)
	}
	for _, f := range []store.Filter{{Limit: many}, {Text: "word", Limit: many}, {Nodes: []zre.ID{id(1)}, Limit: many, Oldest: true}} {
		if got := query(t, s, f); len(got) != 100 || slices.ContainsFunc(got, func(e store.Entry) bool { return e.Time < start.Add(2400*time.Second).UnixNano() }) {
			t.Errorf("%+v finds %d", f, len(got))
		}
	}
	if got := texts(t, s, store.Filter{Text: "line7"}); got != "" {
		t.Errorf("found %s", got)
	}
	appendAll(t, s, batch[0])
	if got := texts(t, s, store.Filter{Text: "line0"}); got != batch[0].Text {
		t.Errorf("after appending pruned records again, found %q", got)
	}
	if n, err := s.Prune(t.Context(), store.Retention{}); n != 0 || err != nil {
		t.Errorf("an empty Retention removes %d, %v", n, err)
	}
}

func pruneSize(t *testing.T, s store.Store) {
	const many = 8000
	for b := range 8 {
		var batch []zrelog.Record
		for i := range many / 8 {
			n := b*many/8 + i
			batch = append(batch, at(time.Duration(n)*time.Second, n%7, zrelog.Record{Text: fmt.Sprint("some more text of a line ", n, " ", n*n)}))
		}
		appendAll(t, s, batch...)
	}
	full, err := s.Stats(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	limit := full.Bytes / 2
	for range 10 { // each call gets closer to the target
		if _, err := s.Prune(t.Context(), store.Retention{Bytes: limit}); err != nil {
			t.Fatal(err)
		}
	}
	st, err := s.Stats(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if st.Bytes > limit || st.Records < many/5 || st.Records > many*4/5 {
		t.Errorf("%d records in %d bytes became %d in %d, limit %d", full.Records, full.Bytes, st.Records, st.Bytes, limit)
	}
	got := query(t, s, store.Filter{Oldest: true, Limit: 1})
	want := start.Add(time.Duration(many-st.Records) * time.Second)
	if len(got) != 1 || got[0].When().Sub(want).Abs() > time.Minute { // all nodes lose records of the same age
		t.Errorf("the oldest is %v, want about %s", got, want)
	}
}

func last(t *testing.T, s store.Store) {
	numbered := func(run int64, seq uint64, name string) zrelog.Record {
		r := at(time.Duration(seq)*time.Second, 1, zrelog.Record{Name: name})
		r.Run = run
		r.Seq = seq
		return r
	}
	appendAll(t, s, numbered(5, 1, "a"), numbered(5, 3, "a"), numbered(6, 9, "a"), numbered(5, 2, "b"))
	appendAll(t, s, numbered(5, 2, "a"))
	if _, err := s.Prune(t.Context(), store.Retention{Before: start.Add(time.Hour)}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		node int
		run  int64
		want uint64
	}{{1, 5, 3}, {1, 6, 9}, {1, 7, 0}, {2, 5, 0}} {
		if got, err := s.Last(t.Context(), id(c.node), c.run); got != c.want || err != nil {
			t.Errorf("%+v: %d, %v", c, got, err)
		}
	}
}

// idleNodes tests many nodes, each with a single record and group.
func idleNodes(t *testing.T, s store.Store) {
	const many = store.MaxIdle + 700
	number := func(n int) (id zre.ID) {
		id[0] = 0xB0
		id[1] = byte(n >> 16)
		id[2] = byte(n >> 8)
		id[3] = byte(n)
		return id
	}
	appendAll(t, s, at(0, 1, zrelog.Record{Text: "first", Group: "LONG"}), at(24*time.Hour, 1, zrelog.Record{Text: "kept", Group: "LONG", Peer: id(2)}))
	var batch []zrelog.Record
	for i := range many {
		r := at(time.Second, 0, zrelog.Record{Group: fmt.Sprint("G", i), Peer: number(many + i)})
		r.Node = number(i)
		batch = append(batch, r)
	}
	for part := range slices.Chunk(batch, 2000) {
		appendAll(t, s, part...)
	}
	if _, err := s.Prune(t.Context(), store.Retention{Before: start.Add(time.Hour)}); err != nil {
		t.Fatal(err)
	}
	nodes, err := s.Nodes(t.Context())
	// The nodes of the kept runs remain, and the newest others.
	if err != nil || len(nodes) < store.MaxIdle || len(nodes) > 2*store.MaxIdle {
		t.Errorf("%d nodes of %d are left: %v", len(nodes), 2*many+2, err)
	}
	// The remaining records keep their names, and returning nodes get new row IDs.
	again := at(48*time.Hour, 1, zrelog.Record{Group: "G0", Peer: number(many), Text: "again"})
	appendAll(t, s, again)
	for _, f := range []store.Filter{{Groups: []string{"LONG"}, Peers: []zre.ID{id(2)}}, {Groups: []string{"G0"}, Peers: []zre.ID{number(many)}}} {
		if got := query(t, s, f); len(got) != 1 || got[0].Name != "node-1" || got[0].Group != f.Groups[0] {
			t.Errorf("%+v finds %+v", f, got)
		}
	}
	if seq, err := s.Last(t.Context(), id(1), 1); seq != 7 || err != nil {
		t.Errorf("last %d, %v", seq, err)
	}
	if seq, err := s.Last(t.Context(), number(many-1), 1); seq != 7 || err != nil {
		t.Errorf("last of the newest %d, %v", seq, err)
	}
	if seq, err := s.Last(t.Context(), number(0), 1); seq != 0 || err != nil {
		t.Errorf("last of the oldest %d, %v", seq, err)
	}
}
