//go:build long

package soak

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/shared"
)

// sharedMap checks that all members converge on the same entries, and that Watch has reported them. Bound
// entries and those with a TTL expire, but never early. A key with a single writer contains its last write,
// identifies that writer, and never reverts to an earlier value. A keeper restarts with everything that it has
// acknowledged. Unless the network is partitioned, a map opens with all bound entries.
type sharedMap struct {
	open    map[*member]*shared.Map
	watched map[*member]map[string]string
	written map[string]string    // by hosts with a file, to their own keys; "" if deleted
	unsure  map[string]bool      // own keys whose last write was not confirmed
	ends    map[string]time.Time // of the keys that are written once, with a TTL
}

func newSharedMap() layer {
	return &sharedMap{
		open:    map[*member]*shared.Map{},
		watched: map[*member]map[string]string{},
		written: map[string]string{},
		unsure:  map[string]bool{},
		ends:    map[string]time.Time{},
	}
}

func hasFile(m *member) bool { return m.host%2 == 0 }

func (l *sharedMap) start(m *member) error {
	opts := shared.Options{Logger: m.log}
	if hasFile(m) {
		opts.File = filepath.Join(m.dir, "map")
	}
	sm, err := shared.Open(m.ctx, m.mesh, "map", opts)
	if err != nil {
		return err
	}
	m.atEnd(sm.Close)
	view := map[string]string{}
	m.note(func() {
		l.checkOpened(m, sm)
		l.open[m] = sm
		l.watched[m] = view
	})
	m.work.Go(func() {
		for change := range sm.Watch(m.ctx, "") {
			m.note(func() {
				if change.Old != nil && string(change.Old.Value) != view[change.Key] {
					m.broken("%s: %s changes from %q, but was %q", m.run, change.Key, change.Old.Value, view[change.Key])
				}
				l.checkChange(m, change)
				delete(view, change.Key)
				if change.New != nil {
					view[change.Key] = string(change.New.Value)
				}
			})
		}
	})
	m.every(2, func(rng *rand.Rand, _ int) { l.write(m, sm, rng, m.age()) })
	m.every(10, func(_ *rand.Rand, n int) {
		key := fmt.Sprint("once/", m.run, "/", n)
		m.locked(func() { l.ends[key] = time.Now().Add(onceTTL) })
		if err := sm.Set(m.ctx, key, []byte("brief"), shared.TTL(onceTTL)); err != nil {
			m.note(func() { m.broken("%s: %v", m.run, err) })
		}
	})
	return sm.Set(m.ctx, "here/"+m.run, []byte("yes"), shared.Bound())
}

const onceTTL = 30 * time.Second

// age returns a value that names its writer. Later ones are greater, compared as text.
func (m *member) age() string { return fmt.Sprintf("%020d by %s", time.Since(m.began), m.run) }

// checkOpened checks the content of a map that has just opened.
func (l *sharedMap) checkOpened(m *member, sm *shared.Map) {
	for key, want := range l.written {
		e, _ := sm.Get(key)
		isOwn := strings.HasPrefix(key, fmt.Sprint("own/", m.host, "/"))
		if isOwn && !l.unsure[key] && string(e.Value) != want && string(e.Value) != "brief" {
			m.broken("%s opens with %q for %s, but has confirmed %q", m.run, e.Value, key, want)
		}
	}
	for other, theirs := range l.open {
		_, isMet := m.node.Peer(other.node.ID())
		_, meetsUs := other.node.Peer(m.node.ID())
		_, theyHave := theirs.Get("here/" + other.run)
		if _, weHave := sm.Get("here/" + other.run); m.calm && isMet && meetsUs && theyHave && !weHave && other.ctx.Err() == nil {
			m.broken("%s opens without the bound entry of %s", m.run, other.run)
		}
	}
}

// checkChange checks a change that Watch has reported.
func (l *sharedMap) checkChange(m *member, c shared.Change) {
	if c.New == nil && time.Now().Before(l.ends[c.Key]) {
		m.broken("%s: %s ends %v early", m.run, c.Key, time.Until(l.ends[c.Key]))
	}
	var host, number int
	if _, err := fmt.Sscanf(c.Key, "own/%d/%d", &host, &number); err != nil || c.New == nil {
		return
	}
	if c.New.By != hostID(host) {
		m.broken("%s: %s was written by %s", m.run, c.Key, c.New.By)
	}
	if c.Old == nil || string(c.Old.Value) == "brief" {
		return
	}
	if string(c.New.Value) < string(c.Old.Value) {
		m.broken("%s: %s returns from %q to %q", m.run, c.Key, c.Old.Value, c.New.Value)
	}
}

func (l *sharedMap) write(m *member, sm *shared.Map, rng *rand.Rand, value string) {
	key := fmt.Sprint("any/", rng.IntN(20))
	own := hasFile(m) && rng.IntN(2) == 0
	if own {
		key = fmt.Sprint("own/", m.host, "/", rng.IntN(10))
	}
	var err error
	switch kind := rng.IntN(6); {
	case kind == 0:
		err = sm.Delete(m.ctx, key)
		value = ""
	case kind == 1:
		err = sm.Set(m.ctx, key, []byte("brief"), shared.TTL(5*time.Second))
		value = ""
	case kind == 2 && !own && !m.isLeaf(m.host): // Other leaves would see another value.
		err = sm.Set(m.ctx, key, []byte(value), shared.Bound())
	default:
		err = sm.Set(m.ctx, key, []byte(value))
	}
	if err != nil {
		m.note(func() { m.broken("%s: %v", m.run, err) })
	}
	if own {
		m.locked(func() {
			l.written[key] = value
			l.unsure[key] = err != nil || m.ctx.Err() != nil
		})
	}
}

func (l *sharedMap) unsettled(w *world) error {
	first := l.watched[w.members[0]]
	for _, m := range w.members {
		visible := maps.Clone(first)
		for _, other := range w.members {
			if w.areApart(m.host, other.host) {
				delete(visible, "here/"+other.run)
			}
		}
		all := map[string]string{}
		bound := 0
		for key, e := range l.open[m].All("") {
			all[key] = string(e.Value)
			if all[key] == "brief" {
				return fmt.Errorf("%s: the entry %s has outlived its TTL", m.run, key)
			}
			if strings.HasPrefix(key, "here/") {
				bound++
			}
		}
		switch {
		case !maps.Equal(all, l.watched[m]):
			return fmt.Errorf("%s has\n%v\nbut Watch has reported\n%v", m.run, all, l.watched[m])
		case !maps.Equal(all, visible):
			return fmt.Errorf("%s has\n%v\nbut h0 has\n%v", m.run, all, first)
		case bound != len(w.reachable(m.host)) || all["here/"+m.run] == "":
			return fmt.Errorf("the bound entries are not those of the members: %v", all)
		}
	}
	for key, want := range l.written {
		if first[key] != want && !l.unsure[key] {
			return fmt.Errorf("the key %s has %q, but its last write was %q", key, first[key], want)
		}
	}
	return nil
}
