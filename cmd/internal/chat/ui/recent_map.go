package ui

// maxRecent is the minimum number of keys that a recentMap remembers. It equals the message limit of a
// room.
const maxRecent = 50_000

// A recentMap is a map that forgets its oldest keys, so that a flood cannot exhaust memory. The zero value
// is empty.
type recentMap[K comparable, V any] struct{ current, previous map[K]V }

func (l *recentMap[K, V]) get(key K) (V, bool) {
	if v, ok := l.current[key]; ok {
		return v, true
	}
	v, ok := l.previous[key]
	return v, ok
}

func (l *recentMap[K, V]) put(key K, v V) {
	if l.current == nil || len(l.current) >= maxRecent {
		l.previous = l.current
		l.current = map[K]V{}
	}
	l.current[key] = v
}
