package letters

import (
	"context"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/namesake"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/zyre"
)

// NodeID returns the node ID stored in the box at path. If the box does not exist, it is created with
// a random ID. Pass the ID to zyre.Config.ID, so that the node keeps the same address for letters
// across restarts.
func NodeID(path string) (zyre.ID, error) {
	id, err := nodeID(path, boxfile.Open)
	if !boxfile.Damaged(err) {
		return id, err
	}
	lock, err := lockBox(path)
	if err != nil {
		return id, err
	}
	id, err = nodeID(path, boxfile.OpenWhole)
	return id, errors.Join(err, lock.Close())
}

func nodeID(path string, open func(context.Context, string, func(error)) (*boxfile.File, error)) (zyre.ID, error) {
	f, err := open(context.Background(), path, nil)
	if err != nil {
		return zyre.ID{}, err
	}
	id, err := f.NodeID(virtual.UUID(virtual.Owner(path)))
	return id, errors.Join(err, f.Close())
}

// lockBox locks a box. Closing the returned file releases the lock.
func lockBox(path string) (*disk.Locked, error) {
	path, err := disk.PrepareStore(path)
	if err != nil {
		return nil, err
	}
	f, err := disk.LockBeside(path)
	if errors.Is(err, disk.ErrInUse) {
		err = fmt.Errorf("%s: %w", path, ErrInUse)
	}
	return f, err
}

// InUse reports whether a program has the box at path open, in which case [Open] would fail.
func InUse(path string) (bool, error) {
	f, err := lockBox(path)
	if errors.Is(err, ErrInUse) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	return false, f.Close()
}

// Find resolves a peer name to an ID, using the peers recorded in the box at path. It works even while
// another program has the box open.
//
// If several peers have used the name, Find prefers the latest one that offered the service "inbox",
// then one that has sent a letter, then one that offered any service, and then any other. While the
// chosen peer is connected, the name keeps resolving to it, unless a peer that ranks higher in this
// order appears, or a new inbox with the name finds that the chosen peer no longer answers.
//
// With a roster, or a keyring with named keys, the box also remembers which member the peer
// authenticated as. Letters to the returned ID are delivered only to that member. To address a
// member regardless of its nodes' names, set Letter.Member.
func Find(path, name string) (id zyre.ID, ok bool, err error) {
	err = boxfile.Use(context.Background(), path, func(f *boxfile.File) error {
		found, err := f.Find(name)
		id = found.Peer
		return err
	})
	return id, err == nil && !id.IsZero(), err
}

// checkNamesakes passes a name on if its holder is dead and the rival is alive, as after a power cut. If
// both remain, it calls warn, which may be nil.
func (b *Box) checkNamesakes(r box.Report, warn func()) {
	both := []zyre.ID{r.Former, r.Peer}
	check := hooks.Of(b.mesh.Node()).CheckAlive
	alive, _ := namesake.Narrow(b.ctx, check, namesake.Fresh, both, func(id zyre.ID) zyre.ID { return id })
	switch {
	case len(alive) == 1 && alive[0] == r.Peer:
		b.do(func(now mono.Time) { b.engine.Replaced(now, r.Former, r.Peer) })
	case len(alive) == len(both) && warn != nil:
		warn()
	}
}
