package tester

import (
	"slices"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// checkTables compares what the engine reports about its peers with its events and its
// limits. It runs after every checkInterval calls.
func (w *checker) checkTables() {
	e := w.h.engine
	if e == nil || w.stopped {
		return
	}
	if w.steps++; w.steps%w.h.sc.checkInterval() != 0 {
		return
	}
	w.checkSilence()
	infos, peers := e.Peers(), w.h.talkerApp.peers
	if len(infos) != len(peers) {
		w.fail("snapshot", "Peers returns %d peers, the events report %d", len(infos), len(peers))
		return
	}
	var all []string
	for i := range infos {
		w.compare(&infos[i], peers[i])
		for _, g := range peers[i].groups {
			if k, found := slices.BinarySearch(all, g); !found {
				all = slices.Insert(all, k, g)
			}
		}
	}
	if got := e.PeerGroups(); !slices.Equal(got, all) {
		w.fail("snapshot", "PeerGroups returns %v, the events report %v", got, all)
	}
	for _, g := range all {
		w.members(g)
	}
}

func (w *checker) compare(i *node.PeerInfo, k *known) {
	limit := controlFactor*w.limits.QueueMsgs + 1
	switch {
	case i.ID != k.id || i.Name != k.name || !slices.Equal(i.Groups, k.groups):
		w.fail("snapshot", "Peers returns %s in groups %v, the events report %s in %v", i.Name, i.Groups, k.name, k.groups)
	case i.State != node.StateReady && i.State != k.state:
		w.fail("snapshot", "Peers returns %s as %s, the events report %s", i.Name, i.State, k.state)
	case i.QueuedMsgs < 0, i.QueuedBytes < 0, i.QueuedMsgs > limit && i.QueuedMsgs-w.resendsQueued(k.id) > limit:
		w.fail("bounds", "%d messages with %d bytes are queued for %s", i.QueuedMsgs, i.QueuedBytes, i.Name)
	}
}

// resendsQueued returns how many of the messages that are queued for a peer belong to a resumption.
func (w *checker) resendsQueued(id zre.ID) (n int) {
	for _, link := range w.open {
		if l := w.h.links[link]; l != nil && l.seen.peer == id {
			n += l.seen.resendsQueued
		}
	}
	return n
}

func (w *checker) members(group string) {
	infos := w.h.engine.PeersByGroup(group)
	n := 0
	for _, k := range w.h.talkerApp.peers {
		if _, in := slices.BinarySearch(k.groups, group); !in {
			continue
		}
		if n >= len(infos) || infos[n].ID != k.id {
			w.fail("snapshot", "PeersByGroup lacks %s in group %s", k.name, group)
			return
		}
		n++
	}
	if n != len(infos) {
		w.fail("snapshot", "PeersByGroup returns %d peers in group %s, the events report %d", len(infos), group, n)
	}
}
