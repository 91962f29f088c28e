package boxfile

import (
	"context"
	"database/sql"
	"errors"

	"github.com/zyremesh/go-zyre/zre"
)

// HasBox is the lowest rank of a peer that is known to have a box. It is the default for a name without
// a stored rank.
const HasBox = 2

// A Name maps a name to a peer.
type Name struct {
	Name   string
	Peer   zre.ID // zero if the name is unknown
	Rank   int
	Former zre.ID // the name's previous peer, until the user has been warned
}

const selectNames = "SELECT name, peer, coalesce(rank, ?), former FROM names LEFT JOIN names_ranks USING (name, peer) "

func (n *Name) columns() []any {
	return []any{&n.Name, idColumn{&n.Peer}, &n.Rank, idColumn{&n.Former}}
}

// Names returns all names, oldest first.
func (f *File) Names() ([]Name, error) {
	rows, err := f.read.Query(selectNames+"ORDER BY seq", HasBox)
	return collect(rows, err, (*Name).columns)
}

// Find looks up a name. The result's Peer is zero if the name is unknown.
func (f *File) Find(name string) (n Name, err error) {
	err = f.read.QueryRow(selectNames+"WHERE name = ?", HasBox, name).Scan(n.columns()...)
	if errors.Is(err, sql.ErrNoRows) {
		return n, nil
	}
	return n, err
}

// PutName stores a name, or deletes it if its Peer is zero.
func (t *Tx) PutName(n Name) error {
	if n.Peer.IsZero() {
		_, err := t.tx.Exec("DELETE FROM names WHERE name = ?1; DELETE FROM names_ranks WHERE name = ?1", n.Name)
		return err
	}
	if err := t.requireRoom(3 * len(n.Name)); err != nil {
		return err
	}
	_, err := t.tx.Exec("INSERT OR REPLACE INTO names(name, peer) VALUES (?1, ?2); INSERT OR REPLACE INTO names_ranks VALUES (?1, ?2, ?3, ?4)",
		n.Name, formatIDs(n.Peer), n.Rank, formatIDs(n.Former))
	return err
}

// ForgetFormer records that the user has been warned about a name's new peer.
func (t *Tx) ForgetFormer(n Name) error {
	_, err := t.tx.Exec("UPDATE names_ranks SET former = '' WHERE name = ? AND peer = ?", n.Name, formatIDs(n.Peer))
	return err
}

// NodeID returns the box's node ID. If none is stored, it stores and returns fresh.
func (f *File) NodeID(fresh zre.ID) (zre.ID, error) {
	const query = "SELECT value FROM settings WHERE name = 'node'"
	var text string
	err := f.read.QueryRow(query).Scan(&text)
	if errors.Is(err, sql.ErrNoRows) {
		err = f.Commit(context.Background(), func(t *Tx) error {
			if _, err := t.tx.Exec("INSERT OR IGNORE INTO settings VALUES ('node', ?)", fresh.String()); err != nil {
				return err
			}
			return t.tx.QueryRow(query).Scan(&text)
		})
	}
	if err != nil {
		return zre.ID{}, err
	}
	return zre.ParseID(text)
}
