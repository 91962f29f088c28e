package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// A position is how far a run of a node is stored. The successor of a log starts with its positions, because nodes
// send their buffered records again to a collector that has restarted.
type position struct {
	node      zre.ID
	name      string
	run, last int64
}

// emptyLifetime is the first_filed of a node that no record has mentioned, except for backdated lines.
const emptyLifetime = "9223372036854775807"

// hasOnlyPosition is the condition that a log knows the node n only from its predecessor.
const hasOnlyPosition = "n.first_filed IS " + emptyLifetime + " AND n.id NOT IN (SELECT node FROM arrivals)"

// StartSuccessor creates a log at path that continues the one that was moved from there to previous. It has no
// records, but its Last method knows the latest run of the store.MaxIdle nodes that were heard most recently. It gets
// the owner and the permissions of previous, and is not created if that is impossible. Its owner may always write.
func StartSuccessor(ctx context.Context, path, previous string) error {
	old, err := Open(ctx, previous, Options{Existing: true})
	if err != nil {
		return err
	}
	access := disk.AccessOf(old.w.file)
	access.Mode |= 0o600 // The old log may have been made read-only for the archive.
	positions, err := old.w.positions(ctx)
	if err = errors.Join(old.wrapError(err), old.Close()); err != nil {
		return err
	}
	if err := createWithAccess(path, access); err != nil {
		return err
	}
	s, err := Open(ctx, path, Options{})
	if err != nil {
		return err
	}
	err = s.write(ctx, func(ctx context.Context, w *writer) error { return w.addPositions(ctx, positions) })
	return errors.Join(err, s.Close())
}

// createWithAccess creates an empty file, unless a collector has just done so.
func createWithAccess(path string, want disk.Access) error {
	file, err := disk.OpenFile(disk.OS, path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var has disk.Access
	info, err := file.Stat()
	if err == nil {
		rules := disk.Copy{Source: want, IsMirror: true, Replaced: &want, Dir: want}
		has, err = rules.Apply(file, disk.AccessOf(info))
	}
	if err == nil && has.User != want.User {
		err = fmt.Errorf("%s: the new log cannot be given to the owner of the old one", path)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		_ = disk.OS.Remove(path) // The collector creates its own.
	}
	return err
}

// positions returns the positions for a successor, starting with the node that was heard last.
func (w *writer) positions(ctx context.Context) ([]position, error) {
	order := "s.id DESC"
	switch has, err := hasLifetimes(ctx, w.conn); {
	case err != nil:
		return nil, err
	case has:
		order = "n.alive_received DESC, s.id" // Nodes that only have a position were added in this order.
	}
	db := reader{w.conn}
	return tables.Collect(ctx, db, func(p *position) []any { return []any{db.ID(&p.node), &p.name, &p.run, &p.last} },
		"SELECT n.uuid, s.name, s.run, s.last FROM sources s JOIN nodes n ON n.id = s.node "+
			"WHERE s.id IN (SELECT max(id) FROM sources WHERE last > 0 GROUP BY node) ORDER BY "+order+" LIMIT ?", store.MaxIdle)
}

// addPositions stores positions, in the current transaction.
func (w *writer) addPositions(ctx context.Context, positions []position) error {
	for _, p := range positions {
		node, err := w.Node(ctx, p.node, p.name)
		if err != nil {
			return err
		}
		source, err := w.Source(ctx, tables.Source{Node: node.Number, Run: p.run, Name: p.name})
		if err != nil {
			return err
		}
		if err := w.exec(ctx, updateLast, p.last, source); err != nil {
			return err
		}
	}
	return w.exec(ctx, "UPDATE nodes SET first_filed = "+emptyLifetime+" WHERE first_filed IS NULL")
}
