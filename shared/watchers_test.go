package shared

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

func TestAChangeReachesExactlyTheWatchersWithItsPrefix(t *testing.T) {
	longest := strings.Repeat("a", engine.MaxKey)
	keys := []string{"a", "aa", "ab", "abc", "b", longest}
	var pool []*watcher
	for _, prefix := range append(keys, "", "abcd", longest+"a") {
		for range 3 {
			pool = append(pool, newWatcher(selection{prefix: prefix}, nil))
		}
	}
	var all watchers
	isAdded := map[*watcher]bool{}
	rng := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		w := pool[rng.IntN(len(pool))]
		isAdded[w] = rng.IntN(2) == 0
		if isAdded[w] {
			all.add(w)
		} else {
			all.remove(w)
		}
		key := keys[rng.IntN(len(keys))]
		calls := map[*watcher]int{}
		all.each(key, func(w *watcher) { calls[w]++ })
		for _, w := range pool {
			if isWanted := isAdded[w] && strings.HasPrefix(key, w.prefix); isWanted != (calls[w] == 1) || calls[w] > 1 {
				t.Fatalf("a watcher of %q got %q %d times", w.prefix, key, calls[w])
			}
		}
	}
	for _, w := range pool {
		all.remove(w)
	}
	if !all.isEmpty() || len(all.byLength) > engine.MaxKey+1 {
		t.Errorf("%d prefixes and %d lengths are left", len(all.byPrefix), len(all.byLength))
	}
}
