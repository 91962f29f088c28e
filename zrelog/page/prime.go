package page

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/logpause"
	"github.com/zyremesh/go-zyre/internal/zrelog/story"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// maxAddresses limits how many nodes' addresses are looked up.
const maxAddresses = story.MaxNodes

// dropForgotten removes the nodes whose Enter and Exit have been deleted, but not their own records, as
// happens to short commands in a log at its size limit. Nobody sees such a node, and it is missing
// from the later changes although others report.
func dropForgotten(snap *store.Snapshot, later []*story.Change) {
	reports := map[zre.ID]bool{}
	for i := range later {
		reports[later[i].Node] = true
	}
	hasPeers, hasReportingPeer := map[zre.ID]bool{}, map[zre.ID]bool{}
	for _, l := range snap.Links {
		hasPeers[l.Node] = true
		hasReportingPeer[l.Node] = hasReportingPeer[l.Node] || reports[l.Peer]
	}
	forgotten := map[zre.ID]bool{}
	for _, n := range snap.Nodes {
		wouldBeSeen := hasReportingPeer[n.ID] || !hasPeers[n.ID] && len(later) > 0
		forgotten[n.ID] = wouldBeSeen && !reports[n.ID]
	}
	for _, l := range snap.Links {
		delete(forgotten, l.Peer)
	}
	snap.Nodes = slices.DeleteFunc(snap.Nodes, func(n store.Presence) bool { return forgotten[n.ID] })
	snap.Links = slices.DeleteFunc(snap.Links, func(l store.Link) bool { return forgotten[l.Node] })
}

// withoutEnded removes the changes of the nodes that have ended, but that no other change is about, so
// that the story would show them as running forever. The reports of their peers have been deleted, or
// are filed before the period because the clocks differ.
func (p *period) withoutEnded(ctx context.Context, s store.Store, changes []*story.Change) ([]*story.Change, error) {
	ended := map[zre.ID]bool{}
	for i := range changes {
		ended[changes[i].Node] = true
	}
	delete(ended, zre.ID{})
	for i := range changes {
		delete(ended, changes[i].Peer)
	}
	if len(ended) == 0 {
		return changes, nil
	}
	last, err := s.Snapshot(ctx, p.lastFiled())
	for _, n := range last.Nodes {
		delete(ended, n.ID)
	}
	return slices.DeleteFunc(changes, func(c *story.Change) bool {
		if ended[c.Node] && c.Event == zrelog.Text {
			p.linesFrom = max(p.linesFrom, c.At+1)
		}
		return ended[c.Node] && c.Event != zrelog.Gap
	}), err
}

// dropUnconfirmed removes the nodes that have not connected to any other since the collector last
// started. They exited while it was down, and appear only in their own old records.
func dropUnconfirmed(ctx context.Context, s store.Store, snap *store.Snapshot) error {
	starts, err := s.Query(ctx, store.Filter{Until: snap.At, Events: []zrelog.Event{zrelog.Status}, Text: logpause.StartedText})
	if err != nil {
		return err
	}
	var started int64
	for i := range starts.Entries {
		e := &starts.Entries[i]
		p, _ := logpause.Parse(e.Node, e.Received, e.Text, e.Attrs)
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
func prime(snap *store.Snapshot) (changes []*story.Change) {
	names, witness := map[zre.ID]string{}, map[zre.ID]zre.ID{}
	for _, n := range snap.Nodes {
		names[n.ID] = n.Name
	}
	for _, l := range snap.Links {
		witness[l.Peer] = l.Node
		changes = append(changes, &story.Change{At: l.Since.UnixNano(), Node: l.Node, Name: names[l.Node], Peer: l.Peer, Text: names[l.Peer], Event: zrelog.Enter})
	}
	slices.SortStableFunc(changes, func(a, b *story.Change) int { return cmp.Compare(a.At, b.At) })
	for _, n := range snap.Nodes {
		by, seen := witness[n.ID]
		if !seen {
			by = n.ID
		}
		for _, g := range n.Groups {
			changes = append(changes, &story.Change{At: snap.At.UnixNano(), Node: by, Peer: n.ID, Event: zrelog.Join, Group: g})
		}
		for _, g := range n.Leads {
			changes = append(changes, &story.Change{At: snap.At.UnixNano(), Node: by, Peer: n.ID, Event: zrelog.Leader, Group: g})
		}
	}
	return changes
}

// findAddresses adds to each Enter what a snapshot lacks: the endpoint and member of the peer, whether
// it is a collector, and whether either node is a leaf.
func findAddresses(ctx context.Context, s store.Store, changes []*story.Change, until time.Time) error {
	about := lastEnters{}
	by := lastEnters{}
	for i := range changes {
		c := changes[i]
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
