package sqlite

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
)

// findLatestOfEach returns the newest record that meets c for each of its reporters, in one scan.
func (v view) findLatestOfEach(ctx context.Context, c criteria) ([]*hit, error) {
	latest := &latestHits{nodes: len(c.reporters.Any), byNode: map[int64]*hit{}}
	c.isPending = latest.isPending
	s := scan{criteria: c, results: latest}
	err := s.run(ctx, v)
	return slices.Collect(maps.Values(latest.byNode)), err
}

// latestHits implements results for findLatestOfEach.
type latestHits struct {
	nodes int

	mu     sync.Mutex
	byNode map[int64]*hit // guarded by mu
	oldest store.Cursor   // no hit is older; guarded by mu
}

func (l *latestHits) add(from *part, matches []*block.Record) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range slices.Backward(matches) { // Those of a node are usually in order.
		if old := l.byNode[r.Node]; old != nil && old.Place.Compare(r.Place) > 0 {
			continue
		}
		h := &hit{*r, from}
		h.Content = bytes.Clone(h.Content)
		l.byNode[r.Node] = h
		if l.oldest.IsZero() || h.Place.Compare(l.oldest) < 0 {
			l.oldest = h.Place
		}
	}
}

func (l *latestHits) end() store.Cursor {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.byNode) < l.nodes {
		return store.Cursor{}
	}
	return l.oldest
}

func (l *latestHits) isPending(node int64, in *block.Block) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.byNode[node] == nil || l.byNode[node].Place.At <= in.Newest
}
