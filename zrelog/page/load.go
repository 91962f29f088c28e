package page

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/pause"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/story"
)

// load reads a period from a store.
func load(ctx context.Context, s store.Store, from, until time.Time, self zre.ID) (*period, error) {
	p := &period{from: from, self: self, loaded: map[recordID]bool{}}
	p.story = p.newStory()
	snap, err := s.Snapshot(ctx, from)
	if err != nil {
		return nil, err
	}
	if err := dropUnconfirmed(ctx, s, &snap); err != nil {
		return nil, err
	}
	p.changes = prime(&snap)
	p.primed = len(p.changes)
	if err := findAddresses(ctx, s, p.changes, from); err != nil {
		return nil, err
	}
	changes, err := readChanges(ctx, s, from, until, p.loaded)
	if err != nil {
		return nil, err
	}
	p.changes = append(p.changes, changes...)
	for i := range p.changes[:p.primed] {
		p.story.Add(&p.changes[i])
	}
	p.begin(p.story)
	for i := range changes {
		p.story.Add(&changes[i])
	}
	p.changes = slices.DeleteFunc(p.changes, func(c story.Change) bool { return !kept(&c) })
	return p, nil
}

// A run identifies one run of a node.
type run struct {
	node zre.ID
	run  int64
}

// readChanges returns the changes of a period, sorted by the collector's clock. It adds the records
// that arrived shortly before until, or later, to recent.
func readChanges(ctx context.Context, s store.Store, from, until time.Time, recent map[recordID]bool) ([]story.Change, error) {
	var changes []story.Change
	replayed := map[int]int64{} // times of arrival, by index in changes
	behind := map[run]int64{}   // the minimum delay between a record's own time and its arrival
	for part, f := range []store.Filter{
		{Limit: maxChanges, Events: append([]zrelog.Event{zrelog.Heard, zrelog.Gap}, store.Presences...)},
		{Limit: maxLines, Events: []zrelog.Event{zrelog.Text}},
		{Limit: maxStatus, Events: []zrelog.Event{zrelog.Status}},
		{Limit: maxPauses, Events: []zrelog.Event{zrelog.Status}, Text: pause.Word},
	} {
		f.Since = from
		f.Until = until.Add(store.MaxSkew) // records are filed by the clocks of their nodes
		for e, err := range store.All(ctx, s, f) {
			if err != nil {
				return nil, err
			}
			c, ok := story.ChangeOf(&e.Record)
			wantsPause := f.Text != ""
			if !ok || wantsPause != (c.Paused != 0) {
				continue
			}
			if least, ok := behind[run{e.Node, e.Run}]; !ok || e.Received-e.Time < least {
				behind[run{e.Node, e.Run}] = e.Received - e.Time
			}
			if e.Received > until.Add(-time.Minute).UnixNano() {
				recent[idOf(&e.Record)] = true
			}
			if c.At < e.Received {
				replayed[len(changes)] = e.Received
			}
			changes = append(changes, c)
		}
		if part == 0 && len(changes) == maxChanges { // older changes were not read
			changes = append(changes, story.Change{At: changes[maxChanges-1].At, Event: zrelog.Status, Paused: from.UnixNano()})
		}
	}
	// A replayed record has only the time of its node's clock, which may be behind.
	for i, received := range replayed {
		c := &changes[i]
		c.At = min(c.At+max(behind[run{c.Node, c.Run}], 0), received)
	}
	slices.Reverse(changes) // keep the order of records at the same time
	slices.SortStableFunc(changes, func(a, b story.Change) int { return cmp.Compare(a.At, b.At) })
	return changes, nil
}

// dropUnconfirmed removes the nodes that have not connected to any other since the collector last
// started. They exited while it was down, and appear only in their own old records.
func dropUnconfirmed(ctx context.Context, s store.Store, snap *store.Snapshot) error {
	starts, err := s.Query(ctx, store.Filter{Until: snap.At, Events: []zrelog.Event{zrelog.Status}, Text: pause.StartedText})
	if err != nil {
		return err
	}
	var started int64
	for i := range starts.Entries {
		e := &starts.Entries[i]
		p, _ := pause.Parse(e.Node, e.Received, e.Text, e.Attrs)
		started = max(started, p.To)
	}
	if started == 0 {
		return nil
	}
	confirmed := map[zre.ID]bool{}
	for _, l := range snap.Links {
		if l.Since.UnixNano() >= started {
			confirmed[l.Node] = true
			confirmed[l.Peer] = true
		}
	}
	snap.Nodes = slices.DeleteFunc(snap.Nodes, func(n store.Presence) bool { return !confirmed[n.ID] })
	snap.Links = slices.DeleteFunc(snap.Links, func(l store.Link) bool { return !confirmed[l.Node] || !confirmed[l.Peer] })
	return nil
}

// prime returns the changes that lead to a snapshot.
func prime(snap *store.Snapshot) (changes []story.Change) {
	names, witness := map[zre.ID]string{}, map[zre.ID]zre.ID{}
	for _, n := range snap.Nodes {
		names[n.ID] = n.Name
	}
	for _, l := range snap.Links {
		witness[l.Peer] = l.Node
		changes = append(changes, story.Change{At: l.Since.UnixNano(), Node: l.Node, Name: names[l.Node], Peer: l.Peer, Text: names[l.Peer], Event: zrelog.Enter})
	}
	slices.SortStableFunc(changes, func(a, b story.Change) int { return cmp.Compare(a.At, b.At) })
	for _, n := range snap.Nodes {
		by, seen := witness[n.ID]
		if !seen {
			by = n.ID
		}
		for _, g := range n.Groups {
			changes = append(changes, story.Change{At: snap.At.UnixNano(), Node: by, Peer: n.ID, Event: zrelog.Join, Group: g})
		}
		for _, g := range n.Leads {
			changes = append(changes, story.Change{At: snap.At.UnixNano(), Node: by, Peer: n.ID, Event: zrelog.Leader, Group: g})
		}
	}
	return changes
}

// findAddresses adds to each Enter what a snapshot lacks: the endpoint and member of the peer, whether
// it is a collector, and whether either node is a leaf.
func findAddresses(ctx context.Context, s store.Store, changes []story.Change, until time.Time) error {
	about := lastEnters{}
	by := lastEnters{}
	for i := range changes {
		c := &changes[i]
		if c.Event != zrelog.Enter {
			continue
		}
		if err := about.find(ctx, s, c.Peer, store.Filter{Peers: []zre.ID{c.Peer}, Until: until}); err != nil {
			return err
		}
		if err := by.find(ctx, s, c.Node, store.Filter{Nodes: []zre.ID{c.Node}, Until: until}); err != nil {
			return err
		}
		c.Endpoint = about[c.Peer].Endpoint
		c.Collector = about[c.Peer].Collector
		c.PeerMember = about[c.Peer].PeerMember
		c.PeerLeaf = about[c.Peer].PeerLeaf
		c.Leaf = by[c.Node].Leaf
	}
	return nil
}

// lastEnters caches one Enter for each of up to maxAddresses nodes.
type lastEnters map[zre.ID]story.Change

// find stores the last Enter that matches f under id, unless id is known.
func (known lastEnters) find(ctx context.Context, s store.Store, id zre.ID, f store.Filter) error {
	if _, ok := known[id]; ok || len(known) == maxAddresses {
		return nil
	}
	f.Events = []zrelog.Event{zrelog.Enter}
	f.Limit = 1
	page, err := s.Query(ctx, f)
	known[id] = story.Change{}
	for k := range page.Entries {
		known[id], _ = story.ChangeOf(&page.Entries[k].Record)
	}
	return err
}
