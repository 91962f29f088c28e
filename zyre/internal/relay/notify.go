package relay

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/zre"
)

// maxNotes is how many notes wait for the Handler. The oldest are dropped.
const maxNotes = 64

// notices holds the pending calls of the Handler.
type notices struct {
	finds  []gossip.Find
	at     map[zre.ID]int // index of each node in finds, which only has the last find about it
	locals []netip.Addr
	notes  []gossip.Note
}

func (n *notices) empty() bool { return len(n.finds)+len(n.locals)+len(n.notes) == 0 }

func (n *notices) addFind(f *gossip.Find) {
	if i, waits := n.at[f.ID]; waits {
		n.finds[i] = *f
		return
	}
	if n.at == nil {
		n.at = map[zre.ID]int{}
	}
	n.at[f.ID] = len(n.finds)
	n.finds = append(n.finds, *f)
}

func (n *notices) note(note *gossip.Note) {
	if len(n.notes) >= maxNotes {
		n.notes = append(n.notes[:0], n.notes[1:]...)
	}
	n.notes = append(n.notes, *note)
}

// markForFlush marks w to be flushed when mu is unlocked.
func (r *Relay) markForFlush(w *relayConn) {
	if !w.needsFlush {
		w.needsFlush = true
		r.toFlush = append(r.toFlush, w)
	}
}

// unlock unlocks mu and flushes the marked connections.
func (r *Relay) unlock() {
	if !r.running {
		r.mu.Unlock()
		return
	}
	flush := r.toFlush
	r.toFlush = nil
	for _, w := range flush {
		w.needsFlush = false
	}
	r.mu.Unlock()
	for _, w := range flush {
		w.conn.Flush()
	}
}

// startNotifier starts the goroutine that calls the Handler, unless it runs, so that
// readers of connections do not wait. The caller must hold mu.
func (r *Relay) startNotifier() {
	if r.notices.empty() || r.notifying || !r.running {
		return
	}
	r.notifying = true
	r.work.Go(r.notify)
}

// notify calls the Handler until nothing is left.
func (r *Relay) notify() {
	h := r.cfg.Handler
	r.mu.Lock()
	for ; !r.notices.empty(); r.mu.Lock() {
		n := r.notices
		r.notices = notices{}
		r.mu.Unlock()
		for _, local := range n.locals {
			h.Connected(local)
		}
		for _, f := range n.finds {
			h.Found(f)
		}
		for _, note := range n.notes {
			h.Note(note)
		}
	}
	r.notifying = false
	r.mu.Unlock()
}
