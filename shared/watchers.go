package shared

import "github.com/zyremesh/go-zyre/internal/shared/engine"

// watchers contains the watchers of a map by their prefixes, so that a change costs nothing for those that it does
// not concern. The zero value is empty.
type watchers struct {
	byPrefix map[string][]*watcher
	byLength []int // for each length, how many watchers have such a prefix
}

func (all *watchers) isEmpty() bool { return len(all.byPrefix) == 0 }

// add adds a watcher, unless it is there already, or no key can have its prefix.
func (all *watchers) add(w *watcher) {
	if w.place > 0 || len(w.prefix) > engine.MaxKey {
		return
	}
	if all.byPrefix == nil {
		all.byPrefix = map[string][]*watcher{}
	}
	for len(all.byLength) <= len(w.prefix) {
		all.byLength = append(all.byLength, 0)
	}
	all.byLength[len(w.prefix)]++
	all.byPrefix[w.prefix] = append(all.byPrefix[w.prefix], w)
	w.place = len(all.byPrefix[w.prefix])
}

// remove removes a watcher if it is there.
func (all *watchers) remove(w *watcher) {
	if w.place == 0 {
		return
	}
	list := all.byPrefix[w.prefix]
	last := len(list) - 1
	list[w.place-1] = list[last]
	list[last].place = w.place
	list[last] = nil
	w.place = 0
	all.byLength[len(w.prefix)]--
	all.byPrefix[w.prefix] = list[:last]
	if last == 0 {
		delete(all.byPrefix, w.prefix)
	}
}

// each calls f for the watchers with a prefix of key.
func (all *watchers) each(key string, f func(*watcher)) {
	for length, count := range all.byLength[:min(len(all.byLength), len(key)+1)] {
		if count == 0 {
			continue
		}
		for _, w := range all.byPrefix[key[:length]] {
			f(w)
		}
	}
}
