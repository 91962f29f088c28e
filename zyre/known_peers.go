package zyre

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
)

// maxKnown is the number of known IDs at which new peers are refused.
const maxKnown = 10_000

var (
	errOtherKey  = errors.New("its ID is registered with a different key")
	errKnownFull = errors.New("it is a new peer, and the known-peers file is full")
)

// knownPeers is the file of Security.Known, with the peers that will be added to it.
type knownPeers struct {
	path  string
	stamp string        // fileStamp of the version in peers; used by keepKnown alone
	wake  chan struct{} // tells keepKnown that a new peer has entered

	refused atomic.Uint64 // connections with another key

	mu      sync.RWMutex
	peers   map[ID]knownPeer // in the file; guarded by mu
	unsaved map[ID]knownPeer // connected, and added to the file once they have entered; guarded by mu
}

// openKnown reads the file. It creates a missing one, so that a path where no peer could
// be remembered is an error at the start.
func openKnown(path string) (*knownPeers, error) {
	k := &knownPeers{path: path, wake: make(chan struct{}, 1), unsaved: map[ID]knownPeer{}}
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := writeKnown(path, ""); err != nil {
			return nil, err
		}
	case err == nil && info.Mode()&fs.ModeNamedPipe != 0:
		return nil, fmt.Errorf("%s is a named pipe, which cannot store known peers", path)
	}
	return k, k.reload()
}

// find returns the key of an ID. A nil k knows no peer.
func (k *knownPeers) find(id ID) (key curve.Key, ok bool) {
	if k == nil {
		return key, false
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	p, ok := k.lookup(id)
	return p.key, ok
}

// lookup returns the entry of an ID. The caller must hold mu.
func (k *knownPeers) lookup(id ID) (p knownPeer, ok bool) {
	if p, ok = k.peers[id]; !ok {
		p, ok = k.unsaved[id]
	}
	return p, ok
}

// check returns an error if id is registered with a different key, or if there is no room to
// remember it. k may be nil.
func (k *knownPeers) check(id ID, key curve.Key) error {
	if k == nil || id.IsZero() {
		return nil
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	return k.checkLocked(id, key)
}

// checkLocked is like check, but the caller must hold mu.
func (k *knownPeers) checkLocked(id ID, key curve.Key) error {
	saved, inFile := k.peers[id]
	fresh, ok := k.unsaved[id]
	switch {
	case inFile && saved.key != key:
		k.refused.Add(1)
		return fmt.Errorf("%w (%s): to accept the new key, remove its line from %s", errOtherKey, saved.key, k.path)
	case inFile:
		return nil
	case ok && fresh.key != key:
		k.refused.Add(1)
		return fmt.Errorf("%w, %s, which a connected peer is using", errOtherKey, fresh.key)
	case !ok && len(k.peers)+len(k.unsaved) >= maxKnown:
		return fmt.Errorf("%w: remove lines from %s", errKnownFull, k.path)
	}
	return nil
}

// claim assigns id to key until release, or permanently if the peer enters. It is called when a
// connection is made, not when a peer enters: a connection that is older than the peer would
// otherwise not be checked against it. The inbox of a C node sends no ID and claims none: that node
// sends it when it connects to us. It returns the error from check. k may be nil.
func (k *knownPeers) claim(id ID, key curve.Key) error {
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

// release drops a claim when its connection closes. An ID whose peer has not entered is free after
// its last claim is dropped. k may be nil.
func (k *knownPeers) release(id ID, key curve.Key) {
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

// entered marks a new peer to be saved. k may be nil.
func (k *knownPeers) entered(ev *Event) {
	if k == nil {
		return
	}
	k.mu.Lock()
	p, fresh := k.unsaved[ev.Peer]
	if fresh {
		p.name, p.entered = ev.Name, true
		k.unsaved[ev.Peer] = p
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

// reload reads the file if it has changed. After an error the old content stays valid.
func (k *knownPeers) reload() error {
	stamp, err := fileStamp(k.path)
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
	k.stamp = stamp // older than the content, as in keyring.reload
	return nil
}

// save adds the new peers to the current content of the file, so that it keeps what
// users have edited. After an error the peers stay in memory, and stay valid.
func (k *knownPeers) save() error {
	k.mu.RLock()
	fresh := maps.Clone(k.unsaved)
	k.mu.RUnlock()
	maps.DeleteFunc(fresh, func(_ ID, p knownPeer) bool { return !p.entered })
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
	for _, id := range slices.SortedFunc(maps.Keys(fresh), ID.Compare) {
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

// keepKnown saves new peers and reloads the file after edits, until the node stops.
func (n *Node) keepKnown() {
	defer n.life.work.Done()
	k := n.auth.known
	tick := n.newPulse()
	for running := true; running; {
		select {
		case <-n.life.stopped:
			running = false
		case <-k.wake:
		case <-tick:
		}
		if err := errors.Join(k.reload(), k.save()); err != nil {
			n.warnStale(noteStaleKnown, err)
		}
	}
}
