package letters

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/zyremesh/go-zyre/internal/disk/boxfile"
	"github.com/zyremesh/go-zyre/internal/disk/filelock"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/zyre"
)

// NodeID returns the ID of the node for a box. A new box gets a random one. Letters to
// this ID arrive whenever a node with the box runs.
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

// lockBox takes the lock of a box, which goes with the file that it returns.
func lockBox(path string) (*os.File, error) {
	path, err := savefile.Store(path)
	if err != nil {
		return nil, err
	}
	f, err := filelock.Beside(path)
	if errors.Is(err, filelock.ErrInUse) {
		err = fmt.Errorf("%s: %w", path, ErrInUse)
	}
	return f, err
}

// InUse reports whether a program has a box open, so that Open would fail.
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

// Find returns the ID of the peer that a name means. Of the peers that the box has met under the
// name, that is the last one that offered "inbox". Without one, a peer that has sent a letter comes
// next, then one with any service, and then any other. A name stays with a peer while that is
// connected, unless a peer of a better kind appears. Find works on a file that another program has open.
//
// With a roster or a keyring that names its keys, letters to this ID go only to the member whose
// key the peer had. Letter.Member addresses a member whatever its nodes are called.
func Find(path, name string) (id zyre.ID, ok bool, err error) {
	err = boxfile.Use(context.Background(), path, func(f *boxfile.File) error {
		found, err := f.Find(name)
		id = found.Peer
		return err
	})
	return id, err == nil && !id.IsZero(), err
}
