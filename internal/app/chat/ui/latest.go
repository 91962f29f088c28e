package ui

// maxLatest is how many keys a latest remembers at least. It is as many as a room has messages.
const maxLatest = 50_000

// A latest is a map that forgets its oldest keys, so that a flood cannot fill the memory. The zero value
// is empty.
type latest[K comparable, V any] struct{ young, old map[K]V }

func (l *latest[K, V]) get(key K) (V, bool) {
	if v, ok := l.young[key]; ok {
		return v, true
	}
	v, ok := l.old[key]
	return v, ok
}

func (l *latest[K, V]) put(key K, v V) {
	if l.young == nil || len(l.young) >= maxLatest {
		l.old = l.young
		l.young = map[K]V{}
	}
	l.young[key] = v
}
