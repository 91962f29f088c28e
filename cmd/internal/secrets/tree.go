package secrets

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// dirVerdictTime is how long a Tree relies on what it has found out about a directory.
const dirVerdictTime = time.Second

// A Tree recognizes the secrets below a directory for a command that meets its files one by one, and not in a walk that
// could skip a secret directory. It is safe for concurrent use.
type Tree struct {
	set Set
	top string

	mu    sync.Mutex
	since time.Time             // guarded by mu; when dirs was emptied
	dirs  map[string]dirVerdict // guarded by mu; by path
}

type dirVerdict struct {
	isSecret bool // it is a secret, or inside one
	inside   func(path string, info fs.FileInfo) bool
}

// NewTree returns a Tree for the directory with the clean path top.
func NewTree(s Set, top string) *Tree { return &Tree{set: s, top: top} }

// Withholds reports whether the file at a path, or one of its directories up to the top, satisfies Set.IsSecret.
func (t *Tree) Withholds(path string) bool {
	t.mu.Lock()
	if time.Since(t.since) > dirVerdictTime {
		t.since = time.Now()
		t.dirs = map[string]dirVerdict{}
	}
	dir := t.verdictOn(filepath.Dir(path))
	t.mu.Unlock()
	info, err := os.Lstat(path)
	return dir.isSecret || (err == nil && dir.inside(path, info))
}

// verdictOn examines a directory. The caller must hold mu.
func (t *Tree) verdictOn(dir string) dirVerdict {
	v, isKnown := t.dirs[dir]
	if !isKnown {
		parent := filepath.Dir(dir)
		v.isSecret = t.set.IsSecret(dir) || (dir != t.top && parent != dir && t.verdictOn(parent).isSecret)
		v.inside = t.set.In(dir)
		t.dirs[dir] = v
	}
	return v
}
