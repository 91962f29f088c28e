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

// sharedMap checks that all members end with the same entries, which are those that Watch has
// reported. Bound entries and those with a TTL end. A key with a single writer has its last write.
type sharedMap struct {
	open    map[*member]*shared.Map
	watched map[*member]map[string]string
	written map[string]string // by hosts with a file, to their own keys; "" if deleted
}

func newSharedMap() layer {
	return &sharedMap{
		open:    map[*member]*shared.Map{},
		watched: map[*member]map[string]string{},
		written: map[string]string{},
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
		l.open[m] = sm
		l.watched[m] = view
	})
	m.work.Go(func() {
		for change := range sm.Watch(m.ctx, "") {
			m.note(func() {
				if change.Old != nil && string(change.Old.Value) != view[change.Key] {
					m.broken("%s: %s changes from %q, but was %q", m.run, change.Key, change.Old.Value, view[change.Key])
				}
				delete(view, change.Key)
				if change.New != nil {
					view[change.Key] = string(change.New.Value)
				}
			})
		}
	})
	m.every(2, func(rng *rand.Rand, n int) { l.write(m, sm, rng, fmt.Sprint(m.run, "/", n)) })
	return sm.Set(m.ctx, "here/"+m.run, []byte("yes"), shared.Bound())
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
	case kind == 2 && !own:
		err = sm.Set(m.ctx, key, []byte(value), shared.Bound())
	default:
		err = sm.Set(m.ctx, key, []byte(value))
	}
	if err != nil {
		m.note(func() { m.broken("%s: %v", m.run, err) })
	} else if own {
		m.locked(func() { l.written[key] = value })
	}
}

func (l *sharedMap) unsettled(w *world) error {
	first := l.watched[w.members[0]]
	for _, m := range w.members {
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
		case !maps.Equal(all, first):
			return fmt.Errorf("%s has\n%v\nbut h0 has\n%v", m.run, all, first)
		case bound != len(w.members) || all["here/"+m.run] == "":
			return fmt.Errorf("the bound entries are not those of the members: %v", all)
		}
	}
	for key, want := range l.written {
		if first[key] != want {
			return fmt.Errorf("the key %s has %q, but its last write was %q", key, first[key], want)
		}
	}
	return nil
}
