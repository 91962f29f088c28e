package logcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/skew"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zyre"
)

// traceLimit limits the number of records that "zyre log trace" compares.
const traceLimit = 20_000

// logTrace holds the records that two nodes reported about each other.
type logTrace struct {
	a, b  tracedNode // the runs that skew compares
	skew  skew.Estimate
	lines []tracedLine
	pairs int  // the number of pairs of runs in lines
	cut   bool // earlier records were omitted
}

type tracedNode struct {
	id   zyre.ID
	name string
}

// A runPair is a run of A and a run of B. Each pair is aligned separately, because runs with one name
// can overlap, or use different clocks.
type runPair [2]zyre.ID

type tracedLine struct {
	skew.Line
	runs  runPair
	ahead time.Duration // how far the clock of that run of B is ahead
}

// A sidedRecord is a record of A (side 0) or of B (side 1).
type sidedRecord struct {
	zrelog.Record
	side int
}

func (r *sidedRecord) isAboutItself() bool { return r.Peer.IsZero() || r.Peer == r.Node }

func newTrace(ctx context.Context, s store.Store, times store.Filter, whom []string) (t logTrace, err error) {
	for i, to := range []*tracedNode{&t.a, &t.b} {
		if *to, err = tracedOf(ctx, s, times, whom[i]); err != nil {
			return t, err
		}
	}
	if t.a.id == t.b.id {
		return t, console.Usagef("%q and %q are the same node", whom[0], whom[1])
	}
	var records []sidedRecord
	for side, who := range whom {
		aboutOther, aboutItself := times, times
		aboutOther.PeerNames = []string{whom[1-side]}
		aboutItself.Events = []zrelog.Event{zrelog.Join, zrelog.Leave}
		for _, f := range []store.Filter{aboutOther, aboutItself} {
			f.NodeNames = []string{who}
			last, more, err := readSide(ctx, s, f, side)
			if err != nil {
				return t, err
			}
			records = append(records, last...)
			t.cut = t.cut || more
		}
	}
	t.align(records)
	return t, nil
}

// readSide returns the last traceLimit records that match f, oldest first. Unless f names a peer, it
// returns only those about the node itself.
func readSide(ctx context.Context, s store.Store, f store.Filter, side int) (records []sidedRecord, more bool, err error) {
	for e, err := range store.All(ctx, s, f) {
		if err != nil {
			return nil, false, err
		}
		r := sidedRecord{e.Record, side}
		if r.isAboutItself() != (len(f.PeerNames) == 0) {
			continue
		}
		if more = len(records) == traceLimit; more {
			break
		}
		records = append(records, r)
	}
	slices.Reverse(records)
	return records, more, nil
}

// align fills lines, and takes the skew from the latest pair of runs that has one.
func (t *logTrace) align(records []sidedRecord) {
	order, byPair := groupByRuns(records, runPair{t.a.id, t.b.id})
	for _, runs := range order {
		lines, estimate := skew.Align(byPair[runs], runs[0], runs[1])
		for _, line := range lines {
			t.lines = append(t.lines, tracedLine{line, runs, estimate.Ahead})
		}
		if estimate.Pairs > 0 || t.skew.Pairs == 0 {
			t.a.id = runs[0]
			t.b.id = runs[1]
			t.skew = estimate
		}
	}
	t.pairs = len(order)
	slices.SortStableFunc(t.lines, func(x, y tracedLine) int { return cmp.Compare(x.At, y.At) })
}

// groupByRuns assigns each record to a pair of runs, and lists the pairs in the order in which they begin.
// A record about the node itself belongs to the node's current pair, or else to its first. If it has
// none, the other run comes from latest.
func groupByRuns(records []sidedRecord, latest runPair) (order []runPair, byPair map[runPair][]zrelog.Record) {
	slices.SortStableFunc(records, func(x, y sidedRecord) int { return cmp.Compare(x.Received, y.Received) })
	current := map[zyre.ID]runPair{}
	pairOf := func(r *sidedRecord) runPair {
		runs := cmp.Or(current[r.Node], latest)
		runs[r.side] = r.Node
		if !r.isAboutItself() {
			runs[1-r.side] = r.Peer
			current[r.Node] = runs
			current[r.Peer] = runs
		}
		return runs
	}
	for i := range slices.Backward(records) {
		pairOf(&records[i]) // leaves each node's first pair in current
	}
	byPair = map[runPair][]zrelog.Record{}
	for i := range records {
		runs := pairOf(&records[i])
		if byPair[runs] == nil {
			order = append(order, runs)
		}
		byPair[runs] = append(byPair[runs], records[i].Record)
	}
	return order, byPair
}

// tracedOf returns the latest run of a name, or the only node with an ID prefix.
func tracedOf(ctx context.Context, s store.Store, times store.Filter, who string) (tracedNode, error) {
	by, about := times, times
	by.NodeNames = []string{who}
	about.PeerNames = []string{who}
	for _, f := range []store.Filter{by, about} {
		f.Limit = 1
		page, err := s.Query(ctx, f)
		if err != nil {
			return tracedNode{}, err
		}
		for _, e := range page.Entries {
			found := tracedNode{e.Node, e.Name}
			if f.PeerNames != nil {
				found = tracedNode{e.Peer, e.Text}
			}
			if hasName(found.name, who) {
				return found, nil
			}
		}
	}
	nodes, err := s.Nodes(ctx)
	if err != nil {
		return tracedNode{}, err
	}
	return tracedAmong(nodes, who)
}

func hasName(name, who string) bool { return name == who || store.SameWords(name, who) }

// tracedAmong is like tracedOf, for an ID or a name without records in the requested time.
func tracedAmong(nodes []store.Node, who string) (tracedNode, error) {
	id, err := zyre.ParseID(who)
	found := tracedNode{id: id}
	if err != nil {
		found = tracedNode{name: who} // It may be a node's former name.
	}
	var prefixed []string
	for _, n := range nodes {
		if n.ID == id || hasName(n.Name, who) {
			return tracedNode{n.ID, n.Name}, nil
		}
		if beginsID(n.ID, who) {
			found = tracedNode{n.ID, n.Name}
			prefixed = append(prefixed, console.ShortID(n.ID))
		}
	}
	if len(prefixed) > 1 {
		const examples = 10
		return tracedNode{}, fmt.Errorf("%q matches %d nodes in the log: use a name or a longer prefix, such as %s",
			who, len(prefixed), strings.Join(prefixed[:min(len(prefixed), examples)], ", "))
	}
	return found, nil
}
