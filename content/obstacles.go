package content

import (
	"cmp"
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// obstacles returns what the sender must remove to create a file or directory, or an error if it may not.
func (b *inbox) obstacles(name string, isDir bool) (fileguard.Obstacles, error) {
	rule := b.rule()
	o, err := rule.Obstacles(name, isDir)
	if errors.Is(err, fileguard.ErrForeign) {
		rule.Owns = b.ownsWithForce
		if _, withForce := rule.Obstacles(name, isDir); withForce == nil {
			return o, b.otherSenderError(deleteAdvice)
		}
	}
	for _, file := range o.Files {
		err = cmp.Or(err, b.rights.check(file))
	}
	return o, err
}

// makeWay removes the sender's own files and directories that prevent the creation of name, because
// they are of the other kind.
func (b *inbox) makeWay(ctx context.Context, name string, isDir bool) error {
	o, err := b.obstacles(name, isDir)
	if err == nil && len(o.Dirs) > 0 { // A command may be running for a file that it has moved out of them.
		unlock, _, lockErr := b.lockPath(ctx, name, filemq.SHA256{})
		if lockErr != nil {
			return lockErr
		}
		defer unlock(false)
		o, err = b.obstacles(name, isDir)
	}
	if err = cmp.Or(err, b.Moved()); err != nil {
		return err
	}
	if isDir && len(o.Files) > 0 { // A new file has passed the gate itself.
		if err := b.askGate(ctx, o.Files[0], filemq.SHA256{}, false); err != nil {
			return err
		}
	}
	release := func(dir string) { _ = b.Store.ReleaseDir(dir, b.rights.c.treeOwnerOf(b.sender)) } // Clear sees whether it is gone.
	return b.rule().Clear(ctx, o, release, func(file string) error { return b.removeObstacle(ctx, file) })
}

// removeObstacle deletes a copy and its receipt.
func (b *inbox) removeObstacle(ctx context.Context, file string) error {
	b.clear(ctx, file)
	unlock, _, err := b.lockPath(ctx, file, filemq.SHA256{})
	if err != nil {
		return err
	}
	defer unlock(false)
	// The gate records that the file is obsolete, so that an old standing offer does not bring it back.
	if err := b.askGate(ctx, file, filemq.SHA256{}, true); err != nil {
		return err
	}
	if err := b.rule().Remove(ctx, file); err != nil {
		return err
	}
	// The receipt must be gone, or the file counts as delivered again.
	b.notify(filemq.Event{Kind: filemq.Deleted, Path: "/" + file, Entry: filemq.Entry{Deleted: true}})
	return nil
}
