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
	if b.movesAside() {
		rule.IsMovable = b.isMovable
	}
	o, err := rule.Obstacles(name, isDir)
	if errors.Is(err, fileguard.ErrForeign) {
		rule.Owns = b.ownsWithForce
		if _, withForce := rule.Obstacles(name, isDir); withForce == nil {
			return o, b.otherSenderError(deleteAdvice)
		}
	}
	for _, file := range o.Files {
		err = cmp.Or(err, b.rights.check(file))
		if b.mirror != nil && !b.isOwnCopy(file) {
			err = cmp.Or(err, fileguard.ErrForeign)
		}
	}
	return o, err
}

// makeWay removes the sender's own files and directories that prevent the creation of name, because
// they are of the other kind. For a mirror, it only moves the user's files aside. That sender has its unmodified
// copies removed beforehand, because only it knows which of them are excluded.
func (b *inbox) makeWay(ctx context.Context, name string, isDir bool) error {
	if b.mirror != nil {
		return b.moveObstacles(ctx, name, isDir)
	}
	_, err := b.clearObstacles(ctx, name, isDir)
	return err
}

// clearObstacles implements makeWay, and returns how many files it has deleted.
func (b *inbox) clearObstacles(ctx context.Context, name string, isDir bool) (deleted int, err error) {
	o, err := b.obstacles(name, isDir)
	if err == nil && len(o.Dirs) > 0 { // A command may be running for a file that it has moved out of them.
		unlock, _, lockErr := b.lockPath(ctx, name, filemq.SHA256{})
		if lockErr != nil {
			return 0, lockErr
		}
		defer unlock(false)
		o, err = b.obstacles(name, isDir)
	}
	if err = cmp.Or(err, b.Moved()); err != nil {
		return 0, err
	}
	if isDir && len(o.Files) > 0 && b.mirror == nil { // A new file has passed the gate itself, and a mirror is always new.
		if err := b.askGate(ctx, o.Files[0], filemq.SHA256{}, false); err != nil {
			return 0, err
		}
	}
	remove := func(file string) error {
		if b.mayBeAnothers(file) {
			return nil // moveObstacles keeps it.
		}
		err := b.removeObstacle(ctx, file)
		if err == nil {
			deleted++
		}
		return err
	}
	err = b.obstacleRule().Clear(ctx, o, func(dir string) { b.Store.ReleaseDir(b.asOwner(ctx), dir) }, remove)
	if err != nil && b.movesAside() { // The rest is moved once the new entry has been accepted.
		for _, file := range o.Files {
			if !b.senders.Missing(file) && !b.isEdited(ctx, file) {
				_ = remove(file) // The entry then fails.
			}
		}
	}
	return deleted, err
}

// obstacleRule is like rule, but a mirror deletes no modified file.
func (b *inbox) obstacleRule() fileguard.Rule {
	rule := b.rule()
	rule.Overwrite = rule.Overwrite && b.mirror == nil
	return rule
}

// mayBeAnothers reports whether a file counts as a mirror's copy only because senders are not authenticated, and
// the one that has delivered it has left.
func (b *inbox) mayBeAnothers(file string) bool {
	r := b.senders.Get(file)
	return b.mirror != nil && r.Mirror == "" && r.Sender != b.sender
}

func (b *inbox) isEdited(ctx context.Context, file string) bool {
	_, err := b.obstacleRule().Check(ctx, file, filemq.SHA256{}, b.senders.ReadDigest)
	return errors.Is(err, fileguard.ErrChanged)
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
	if err := b.obstacleRule().Remove(ctx, b.Store, file); err != nil {
		return err
	}
	b.notifyDeleted(file)
	return nil
}

// notifyDeleted reports a deletion. The receipt must be gone, or the file counts as delivered again.
func (b *inbox) notifyDeleted(name string) {
	b.notify(filemq.Event{Kind: filemq.Deleted, Path: "/" + name, Entry: filemq.Entry{Deleted: true}})
}
