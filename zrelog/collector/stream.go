package collector

import (
	"context"
	"fmt"
	"math"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// maxStreams limits the number of node runs that are tracked. For an evicted run, the Sink is queried
// again.
const maxStreams = 16 << 10

// maxGap limits the number of records that one gap counts as lost. A reporter chooses its sequence
// numbers, and stores add up all gaps in 64 bits.
const maxGap = math.MaxInt32

// nodeRun identifies a run of a node.
type nodeRun struct {
	node zre.ID
	run  int64
}

// streams tracks the last sequence number collected for each run of a node. It is not safe for
// concurrent use.
//
// Active runs move from before to last, so that finished runs are evicted first.
type streams struct {
	last, before map[nodeRun]uint64
}

// set records that a run is stored up to last.
func (s *streams) set(from nodeRun, last uint64) {
	if s.last == nil {
		s.last = map[nodeRun]uint64{}
	}
	if len(s.last) >= maxStreams/2 {
		s.before = s.last
		s.last = make(map[nodeRun]uint64, maxStreams/2)
	}
	s.last[from] = last
}

// has reports whether a run is being tracked.
func (s *streams) has(from nodeRun) bool {
	if _, ok := s.last[from]; ok {
		return true
	}
	last, ok := s.before[from]
	if ok {
		delete(s.before, from)
		s.set(from, last)
	}
	return ok
}

// advance handles a record of a known run. fresh is false for a duplicate. missing is the
// number of records missing before r.
func (s *streams) advance(r *zrelog.Record) (fresh bool, missing uint64) {
	from := nodeRun{r.Node, r.Run}
	last := s.last[from]
	if r.Seq <= last {
		return false, 0
	}
	s.last[from] = r.Seq
	if last > 0 {
		missing = r.Seq - last - 1
	}
	return true, missing
}

// gapRecord returns the record about records that are missing before r.
func gapRecord(r *zrelog.Record, missing uint64) zrelog.Record {
	what := "records are"
	if missing == 1 {
		what = "record is"
	}
	return zrelog.Record{
		Time: r.Time, Received: r.Received, Node: r.Node, Name: r.Name, Run: r.Run,
		Level: zrelog.Warning, Event: zrelog.Gap, Text: fmt.Sprintf("%d %s missing", missing, what),
		Attrs: map[string]any{
			zrelog.AttrLost: int64(min(missing, maxGap)), zrelog.AttrFirst: int64(min(r.Seq-missing, math.MaxInt64)),
		},
	}
}

// dedupe removes duplicates from records of a reporter, and inserts records about gaps.
// The result may use the memory of list.
func (c *Collector) dedupe(ctx context.Context, list []zrelog.Record) []zrelog.Record {
	sorted, own := list[:0], false // sorted never has more records than were read from list
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range list {
		r := &list[i]
		if r.Seq == 0 {
			sorted = append(sorted, *r)
			continue
		}
		c.resume(ctx, nodeRun{r.Node, r.Run})
		fresh, missing := c.streams.advance(r)
		if c.cfg.Level != 0 {
			missing = 0
		}
		switch {
		case !fresh:
			c.counts.duplicates.Add(1)
			if c.cfg.Duplicate != nil {
				c.cfg.Duplicate(*r)
			}
			continue
		case missing > 0:
			c.counts.gaps.Add(1)
			c.counts.lost.Add(min(missing, maxGap))
			if !own {
				sorted = append(make([]zrelog.Record, 0, len(list)+1), sorted...)
				own = true
			}
			sorted = append(sorted, gapRecord(r, missing))
		}
		sorted = append(sorted, *r)
	}
	return sorted
}

// resume starts to track a run, unless it is tracked. The caller must hold mu, which is released meanwhile.
func (c *Collector) resume(ctx context.Context, from nodeRun) {
	if c.streams.has(from) {
		return
	}
	c.mu.Unlock()
	stored := c.storedUpTo(ctx, from)
	c.mu.Lock()
	if !c.streams.has(from) {
		c.streams.set(from, stored)
	}
}

// storedUpTo asks the Sink for the last stored record of a run.
func (c *Collector) storedUpTo(ctx context.Context, from nodeRun) uint64 {
	sink, ok := c.cfg.Sink.(Resumer)
	if !ok {
		return 0
	}
	seq, err := sink.Last(ctx, from.node, from.run)
	if err != nil && ctx.Err() == nil { // Once Close has given up, nothing is stored anyway.
		c.cfg.Logger.Warn("cannot read the last stored record of a node: records may be stored twice", "node", from.node, "error", err)
	}
	return seq
}
