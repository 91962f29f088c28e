package zyre

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/node"
)

// keyringInterval is the time between two checks of the files of Security.
const keyringInterval = time.Second

// The texts of notes about unreadable files of Security. Diagnose looks for them.
const (
	noteStaleAllow = "the list of keys cannot be read: its last content applies"
	noteStaleKnown = "the file of known peers cannot be read or written: its last content applies, and new peers are remembered until the node stops"
)

// keyring has the keys that Security.Allow lists.
type keyring struct {
	path  string // empty if every key is allowed
	stamp string // fileStamp of the list in keys; used by reload alone

	mu   sync.RWMutex
	keys map[curve.Key]bool // guarded by mu
}

// openKeyring reads the list that Security.Allow names.
func openKeyring(allow string) (*keyring, error) {
	if allow == AllowAny {
		return &keyring{}, nil
	}
	r := &keyring{path: allow}
	_, err := r.reload()
	return r, err
}

// contains reports whether key is listed.
func (r *keyring) contains(key curve.Key) bool {
	if r.path == "" {
		return true
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.keys[key]
}

// reload reads the list if it has changed. After an error the old list stays, and the
// next call tries again.
func (r *keyring) reload() (changed bool, err error) {
	stamp, err := fileStamp(r.path)
	if err != nil || stamp == r.stamp {
		return false, err
	}
	list, err := curve.LoadKeys(r.path)
	if err != nil {
		return false, err
	}
	keys := make(map[curve.Key]bool, len(list))
	for _, l := range list {
		keys[l.Key] = true
	}
	r.mu.Lock()
	r.keys = keys
	r.mu.Unlock()
	// The stamp is older than the list: a change in between is read the next time.
	r.stamp = stamp
	return true, nil
}

// fileStamp returns a text that changes with the names, sizes, times and modes of a file
// or of the files in a folder.
func fileStamp(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	add := func(i os.FileInfo) { fmt.Fprintln(&b, i.Name(), i.Size(), i.ModTime().UnixNano(), i.Mode()) }
	add(info)
	if !info.IsDir() {
		return b.String(), nil
	}
	files, err := os.ReadDir(path)
	if err != nil {
		return "", err
	}
	for _, f := range files {
		// Not f.Info: a link has to change with the file that it leads to.
		if info, err := os.Stat(filepath.Join(path, f.Name())); err == nil {
			add(info)
		}
	}
	return b.String(), nil
}

// watchKeyring reloads the list every second until the node stops, and closes peers
// whose key is no longer listed.
func (n *Node) watchKeyring() {
	defer n.work.Done()
	tick := time.NewTicker(keyringInterval)
	defer tick.Stop()
	for {
		select {
		case <-n.stopped:
			return
		case <-tick.C:
		}
		changed, err := n.auth.keyring.reload()
		if err != nil {
			n.warnStale(noteStaleAllow, err)
		}
		if changed {
			for _, key := range n.auth.takeDelisted() {
				n.Revoke(key)
			}
		}
	}
}

// warnStale logs, and tells Diagnose, that a file of Security can't be read. The level is
// WARN, which most programs show: a key that was removed from the file may still be
// valid.
func (n *Node) warnStale(text string, err error) {
	note := node.Note{Text: text, Info: strings.ReplaceAll(err.Error(), "\n", "; ")}
	n.mu.Lock()
	n.diag.noted(n.clock.now(), []node.Note{note})
	n.mu.Unlock()
	n.logLimiter.writeAt(slog.LevelWarn, &note)
}
