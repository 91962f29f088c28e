// Package knownpeers binds each node ID to the first key that uses it (trust on first use), and
// keeps those bindings in the file of Security.Known.
package knownpeers

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/disk/filestamp"
	"github.com/zyremesh/go-zyre/zre"
)

// maxKnown is the number of known IDs at which new peers are refused.
const maxKnown = 10_000

// ErrOtherKey means that a peer uses an ID that belongs to another key.
var ErrOtherKey = errors.New("its ID is registered with a different key")

var errKnownFull = errors.New("it is a new peer, and the known-peers file is full")

// Table is the file of Security.Known, with the peers that will be added to it. Reload and
// Save must be called from one goroutine. The other methods are safe for concurrent use.
type Table struct {
	path  string
	stamp string        // filestamp.Of of the version in peers; used only by Reload
	wake  chan struct{} // see Unsaved

	refused atomic.Uint64 // connections with another key

	mu      sync.RWMutex
	peers   map[zre.ID]knownPeer // in the file; guarded by mu
	unsaved map[zre.ID]knownPeer // connected, and added to the file once they have entered; guarded by mu
}

// Open reads the file. It creates a missing one, so that a path where no peer could
// be remembered is an error at the start.
func Open(path string) (*Table, error) {
	k := &Table{path: path, wake: make(chan struct{}, 1), unsaved: map[zre.ID]knownPeer{}}
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := writeKnown(path, ""); err != nil {
			return nil, err
		}
	case err == nil && info.Mode()&fs.ModeNamedPipe != 0:
		return nil, fmt.Errorf("%s is a named pipe, which cannot store known peers", path)
	}
	return k, k.Reload()
}

// Find returns the key of an ID. A nil k knows no peer.
func (k *Table) Find(id zre.ID) (key curve.Key, ok bool) {
	if k == nil {
		return key, false
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	p, ok := k.lookup(id)
	return p.key, ok
}

// lookup returns the entry of an ID. The caller must hold mu.
func (k *Table) lookup(id zre.ID) (p knownPeer, ok bool) {
	if p, ok = k.peers[id]; !ok {
		p, ok = k.unsaved[id]
	}
	return p, ok
}

// Check returns an error if id is registered with a different key, or if there is no room to
// remember it. k may be nil.
func (k *Table) Check(id zre.ID, key curve.Key) error {
	if k == nil || id.IsZero() {
		return nil
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	return k.checkLocked(id, key)
}

// checkLocked is like check, but the caller must hold mu.
func (k *Table) checkLocked(id zre.ID, key curve.Key) error {
	saved, inFile := k.peers[id]
	fresh, ok := k.unsaved[id]
	switch {
	case inFile && saved.key != key:
		k.refused.Add(1)
		return fmt.Errorf("%w (%s): to accept the new key, remove its line from %s", ErrOtherKey, saved.key, k.path)
	case inFile:
		return nil
	case ok && fresh.key != key:
		k.refused.Add(1)
		return fmt.Errorf("%w, %s, which a connected peer is using", ErrOtherKey, fresh.key)
	case !ok && len(k.peers)+len(k.unsaved) >= maxKnown:
		return fmt.Errorf("%w: remove lines from %s", errKnownFull, k.path)
	}
	return nil
}

// Claim assigns id to key until release, or permanently if the peer enters. It is called when a
// connection is made, not when a peer enters: a connection that is older than the peer would
// otherwise not be checked against it. The inbox of a C node sends no ID and claims none: that node
// sends it when it connects to us. It returns the error from check. k may be nil.
func (k *Table) Claim(id zre.ID, key curve.Key) error {
	if k == nil || id.IsZero() {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.checkLocked(id, key); err != nil {
		return err
	}
	if _, inFile := k.peers[id]; !inFile {
		p := k.unsaved[id]
		p.key, p.conns = key, p.conns+1
		k.unsaved[id] = p
	}
	return nil
}

// Release drops a claim when its connection closes. An ID whose peer has not entered is free after
// its last claim is dropped. k may be nil.
func (k *Table) Release(id zre.ID, key curve.Key) {
	if k == nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	p, ok := k.unsaved[id]
	if !ok || p.key != key {
		return
	}
	if p.conns--; p.conns <= 0 && !p.entered {
		delete(k.unsaved, id)
		return
	}
	k.unsaved[id] = p
}

// Entered marks a new peer to be saved. k may be nil.
func (k *Table) Entered(id zre.ID, name string) {
	if k == nil {
		return
	}
	k.mu.Lock()
	p, fresh := k.unsaved[id]
	if fresh {
		p.name, p.entered = name, true
		k.unsaved[id] = p
	}
	k.mu.Unlock()
	if !fresh {
		return
	}
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// Unsaved returns a channel that receives a value when there is a new peer for Save.
func (k *Table) Unsaved() <-chan struct{} { return k.wake }

// Refused returns how many connections were refused with ErrOtherKey. k may be nil.
func (k *Table) Refused() uint64 {
	if k == nil {
		return 0
	}
	return k.refused.Load()
}

// Reload reads the file if it has changed. After an error the old content stays valid.
func (k *Table) Reload() error {
	stamp, err := filestamp.Of(k.path)
	if err != nil || stamp == k.stamp {
		return err
	}
	_, peers, err := readKnown(k.path)
	if err != nil {
		return err
	}
	k.mu.Lock()
	k.peers = peers
	k.mu.Unlock()
	k.stamp = stamp // older than the content, so a change in between is read the next time
	return nil
}

// Save adds the new peers to the current content of the file, so that it keeps what
// users have edited. After an error the peers stay in memory, and stay valid.
func (k *Table) Save() error {
	k.mu.RLock()
	fresh := maps.Clone(k.unsaved)
	k.mu.RUnlock()
	maps.DeleteFunc(fresh, func(_ zre.ID, p knownPeer) bool { return !p.entered })
	if len(fresh) == 0 {
		return nil
	}
	text, peers, err := readKnown(k.path)
	if err != nil {
		return err
	}
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	var added strings.Builder
	for _, id := range slices.SortedFunc(maps.Keys(fresh), zre.ID.Compare) {
		if _, ok := peers[id]; !ok {
			peers[id] = fresh[id]
			added.WriteString(fresh[id].line(id))
		}
	}
	if err := writeKnown(k.path, text+added.String()); err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.peers = peers
	for id := range fresh {
		delete(k.unsaved, id)
	}
	return nil
}
