package letters

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"

	"github.com/zyremesh/go-zyre/internal/filelock"
	"github.com/zyremesh/go-zyre/internal/savefile"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/zyre"
)

// NodeID returns the ID of the node for a box. A new box gets a random one. Letters to
// this ID arrive whenever a node with the box runs.
func NodeID(path string) (zyre.ID, error) {
	id, err := nodeID(path, openStore)
	if sqliteCode(err) != corrupt {
		return id, err
	}
	lock, err := lockStore(path)
	if err != nil {
		return id, err
	}
	id, err = nodeID(path, openWhole)
	return id, errors.Join(err, lock.Close())
}

func nodeID(path string, open func(string) (*store, error)) (zyre.ID, error) {
	s, err := open(path)
	if err != nil {
		return zyre.ID{}, err
	}
	id, err := s.nodeID(virtual.UUID(virtual.Owner(path)))
	return id, errors.Join(err, s.close())
}

// lockStore takes the lock of a box, which goes with the file that it returns.
func lockStore(path string) (*os.File, error) {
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

// nodeID returns the ID of the box's node, which is id if there was none.
func (s *store) nodeID(id zyre.ID) (zyre.ID, error) {
	err := s.commit(context.Background(), func(tx *sql.Tx) error {
		_, err := tx.Exec("INSERT OR IGNORE INTO settings VALUES ('node', ?)", id.String())
		return err
	})
	if err != nil {
		return id, err
	}
	var text string
	if err := s.read.QueryRow("SELECT value FROM settings WHERE name = 'node'").Scan(&text); err != nil {
		return id, err
	}
	return zyre.ParseID(text)
}

// lastAdded reads the number of the last letter that Add has posted.
func (s *store) lastAdded(seq *int64) error {
	return s.read.QueryRow("SELECT coalesce(max(CAST(value AS INTEGER)), 0) FROM settings WHERE name = 'added'").Scan(seq)
}

// InUse reports whether a program has a box open, so that Open would fail.
func InUse(path string) (bool, error) {
	f, err := lockStore(path)
	if errors.Is(err, ErrInUse) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	return false, f.Close()
}

// maxNames is the maximum number of names that a box remembers, because peers choose
// them.
const maxNames = 10_000

// enter notes the name of a peer, so that letters can be addressed to it while it is away.
func (b *Box) enter(id zyre.ID, name string) {
	b.mu.Lock()
	if len(b.met) < maxNames {
		b.met[name] = id
	}
	b.mu.Unlock()
	b.signal()
}

// remember stores the new names.
func (b *Box) remember() error {
	b.mu.Lock()
	met := b.met
	b.met = map[string]zyre.ID{}
	b.mu.Unlock()
	if len(met) == 0 {
		return nil
	}
	return b.store.commit(b.ctx, func(tx *sql.Tx) error {
		for name, id := range met {
			if _, err := tx.Exec("INSERT INTO names(name, peer) VALUES (?, ?) ON CONFLICT DO UPDATE SET peer = excluded.peer", name, id.String()); err != nil {
				return err
			}
		}
		_, err := tx.Exec("DELETE FROM names WHERE seq <= (SELECT max(seq) FROM names) - ?", maxNames)
		return err
	})
}

// Find returns the ID of the peer that had a name when it was last met. It works on a file
// that another program has open too.
func Find(path, name string) (id zyre.ID, ok bool, err error) {
	s, err := openStore(path)
	if err != nil {
		return id, false, err
	}
	var text string
	err = s.read.QueryRow("SELECT peer FROM names WHERE name = ?", name).Scan(&text)
	if errors.Is(err, sql.ErrNoRows) {
		return id, false, s.close()
	}
	return parseID(text), err == nil, errors.Join(err, s.close())
}
