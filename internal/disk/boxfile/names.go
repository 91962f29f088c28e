package boxfile

import (
	"context"
	"database/sql"
	"errors"

	"github.com/zyremesh/go-zyre/zre"
)

// HasBox is the lowest rank of a peer that is known to have a box. A name without a stored rank
// has this one.
const HasBox = 2

// A Name is the peer that a name means.
type Name struct {
	Name   string
	Peer   zre.ID // zero if the name is unknown
	Rank   int
	Former zre.ID // the box that had the name before, until a user has been told
}

const selectNames = "SELECT name, peer, coalesce(rank, ?), former FROM names LEFT JOIN names_ranks USING (name, peer) "

func (n *Name) columns() []any {
	return []any{&n.Name, idColumn{&n.Peer}, &n.Rank, idColumn{&n.Former}}
}

// Names returns all names, the oldest first.
func (f *File) Names() ([]Name, error) {
	rows, err := f.read.Query(selectNames+"ORDER BY seq", HasBox)
	return collect(rows, err, (*Name).columns)
}

// Find returns what a name means.
func (f *File) Find(name string) (n Name, err error) {
	err = f.read.QueryRow(selectNames+"WHERE name = ?", HasBox, name).Scan(n.columns()...)
	if errors.Is(err, sql.ErrNoRows) {
		return n, nil
	}
	return n, err
}

// PutName stores a name, or deletes one without a peer.
func (t *Tx) PutName(n Name) error {
	if n.Peer.IsZero() {
		_, err := t.tx.Exec("DELETE FROM names WHERE name = ?1; DELETE FROM names_ranks WHERE name = ?1", n.Name)
		return err
	}
	_, err := t.tx.Exec("INSERT OR REPLACE INTO names(name, peer) VALUES (?1, ?2); INSERT OR REPLACE INTO names_ranks VALUES (?1, ?2, ?3, ?4)",
		n.Name, formatIDs(n.Peer), n.Rank, formatIDs(n.Former))
	return err
}

// ForgetFormer records that a user has been told of the new peer of a name.
func (t *Tx) ForgetFormer(n Name) error {
	_, err := t.tx.Exec("UPDATE names_ranks SET former = '' WHERE name = ? AND peer = ?", n.Name, formatIDs(n.Peer))
	return err
}

// NodeID returns the ID of the box's node, which becomes fresh if there is none.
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
