package shared

import (
	"cmp"
	"container/list"
	"context"
	"iter"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// Change describes an update or deletion of a key.
type Change struct {
	Key string // the key that changed
	Old *Entry // nil if the key did not exist
	New *Entry // nil if the key no longer exists
	// Overruled reports a write conflict: this node wrote Old, and another member overwrote it
	// without having seen it. Old is lost unless this node writes it again. Old is nil if the lost
	// write was a deletion. If changes were coalesced, Old can be nil or an earlier value.
	Overruled bool
	// Ready marks the end of the initial entries. Such a Change has no key.
	Ready bool
}

// Watch iterates over the changes to keys that begin with prefix. It yields the existing entries, then
// a Change with Ready set, and then each later change. If the loop falls behind, changes to the same
// key are coalesced, so the loop sees the latest value but can miss intermediate ones. The iteration
// ends with the error of ctx, or one that matches zyre.ErrClosed. The loop may keep the values,
// but must not modify them.
func (sm *Map) Watch(ctx context.Context, prefix string) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		if err := goroutine.CheckReentry(sm.node); err != nil {
			yield(Change{}, err)
			return
		}
		w := newWatcher(selection{prefix: prefix}, nil)
		sm.scan(func() { sm.startWatcher(w) })
		defer sm.endWatcher(w)
		for {
			changes, ready, err := sm.nextChanges(ctx, w, 1)
			if err != nil {
				yield(Change{}, err)
				return
			}
			change := Change{Ready: ready}
			if !ready {
				c := changes[0]
				change = Change{Key: c.Key, Old: public(c.Old), New: public(c.New), Overruled: c.Overruled}
			}
			if !yield(change, nil) {
				return
			}
		}
	}
}

// A selection is the keys that begin with prefix.
type selection struct {
	prefix string
	exact  bool // prefix is the whole key
}

// watcher holds the changes that a Watch loop or a read call has not seen yet, at most one per key. The
// Map's mu guards it.
type watcher struct {
	selection
	first []string // initial keys that have not been reported yet, sorted
	ready bool     // the end of the initial keys has been reported

	order   list.List // contains *engine.Change, oldest first
	pending map[string]*list.Element
	batch   []engine.Change
	wake    chan struct{}

	place      int           // in its list in watchers.byPrefix, plus one; 0 if it is in none
	remote     *remoteReader // nil for a Watch loop
	overflowed bool          // a change was dropped, because the remote reader is too far behind
}

func newWatcher(keys selection, remote *remoteReader) *watcher {
	return &watcher{selection: keys, remote: remote, pending: map[string]*list.Element{}, wake: make(chan struct{}, 1)}
}

// startWatcher lists the initial keys of a watcher for a prefix. Call it in a scan. It returns its CPU time.
func (sm *Map) startWatcher(w *watcher) time.Duration {
	sm.watchers.add(w) // first, because the listing may miss keys that change while it runs
	keys, visited := sm.machine.Keys(w.prefix, sm.pause)
	w.first = keys
	w.forgetOldValues()
	return listingTime(visited, len(keys))
}

// forgetOldValues removes the old values from the pending changes of a watcher that has seen nothing yet.
func (w *watcher) forgetOldValues() {
	for _, place := range w.pending {
		c := place.Value.(*engine.Change)
		c.Old = nil
		if c.New == nil && !c.Overruled {
			w.remove(place)
		}
	}
}

func (sm *Map) endWatcher(w *watcher) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	sm.watchers.remove(w)
	w.remote.release(len(w.pending))
}

// nextChanges waits for up to limit changes, which are valid until the next call. After the initial
// keys, it returns once with ready set instead.
func (sm *Map) nextChanges(ctx context.Context, w *watcher, limit int) (changes []engine.Change, ready bool, err error) {
	get := func(key string) *engine.Entry { return sm.machine.GetFor(w.remote.peer(), key) }
	for {
		if err := cmp.Or(ctx.Err(), sm.closed()); err != nil {
			return nil, false, err
		}
		sm.mu.Lock()
		changes, ready = w.next(get, limit)
		overflowed := w.overflowed
		sm.mu.Unlock()
		if overflowed {
			return nil, false, errFellBehind
		}
		if len(changes) > 0 || ready {
			return changes, ready, nil
		}
		select {
		case <-w.wake:
		case <-ctx.Done():
		case <-sm.open.Done():
		}
	}
}

// add records a change of a key with its prefix. A key that is created and deleted before the watcher sees it uses no memory.
func (w *watcher) add(c engine.Change) {
	if w.exact && c.Key != w.prefix {
		return
	}
	place := w.pending[c.Key]
	if place == nil && !w.remote.reserve() {
		w.overflowed = true
		clock.Wake(w.wake)
		return
	}
	if place == nil {
		place = w.order.PushBack(&engine.Change{Key: c.Key, Old: c.Old})
		w.pending[c.Key] = place
	}
	p := place.Value.(*engine.Change)
	p.New = c.New
	p.Overruled = p.Overruled || c.Overruled
	if p.Old == nil && p.New == nil && !p.Overruled {
		w.remove(place)
	}
	clock.Wake(w.wake)
}

func (w *watcher) remove(place *list.Element) engine.Change {
	c := w.order.Remove(place).(*engine.Change)
	delete(w.pending, c.Key)
	w.remote.release(1)
	return *c
}

// next removes and returns up to limit changes. get returns the current entry of a key.
func (w *watcher) next(get func(key string) *engine.Entry, limit int) (changes []engine.Change, ready bool) {
	w.batch = w.batch[:0]
	for len(w.first) > 0 && len(w.batch) < limit {
		c := engine.Change{Key: w.first[0], New: get(w.first[0])}
		w.first = w.first[1:]
		if place := w.pending[c.Key]; place != nil {
			c.Overruled = w.remove(place).Overruled
		}
		if c.New != nil || c.Overruled {
			w.batch = append(w.batch, c)
		}
	}
	if !w.ready {
		w.ready = len(w.batch) == 0
		if w.ready {
			w.first = nil
		}
		return w.batch, w.ready
	}
	for w.order.Len() > 0 && len(w.batch) < limit {
		w.batch = append(w.batch, w.remove(w.order.Front()))
	}
	return w.batch, false
}
