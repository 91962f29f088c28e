package letters

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	_ "modernc.org/sqlite" // registers the driver "sqlite"

	"github.com/zyremesh/go-zyre/internal/savefile"
	"github.com/zyremesh/go-zyre/internal/virtual"
)

// version is that of the schema. applicationID marks the file: "ZLTR".
const (
	version       = 1
	applicationID = 0x5a4c5452
)

const schema = `
CREATE TABLE letters(                        -- sent from here
	seq INTEGER PRIMARY KEY AUTOINCREMENT,
	key TEXT NOT NULL UNIQUE,
	chain TEXT NOT NULL,                -- letters of one chain arrive in order
	peer TEXT NOT NULL,                 -- 32 hex digits; empty: any instance of the service
	service TEXT NOT NULL,
	posted INTEGER NOT NULL,            -- ms since 1970
	expires INTEGER NOT NULL,
	state TEXT NOT NULL,                -- waiting, sent, done, failed, expired, canceled
	reason TEXT NOT NULL DEFAULT '',
	last TEXT NOT NULL DEFAULT '',      -- the peer to which it was sent
	size INTEGER NOT NULL,
	body BLOB,                          -- NULL once it is settled
	answer BLOB
);
CREATE INDEX unsettled ON letters(chain, seq) WHERE state IN ('waiting', 'sent');
CREATE INDEX ending ON letters(expires) WHERE state IN ('waiting', 'sent');
CREATE TABLE lanes(                          -- received here
	lane TEXT PRIMARY KEY,
	number INTEGER NOT NULL,            -- of the last letter
	used INTEGER NOT NULL,              -- ms since 1970
	answer BLOB
) WITHOUT ROWID;
CREATE TABLE settings(name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE names(seq INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT NOT NULL UNIQUE, peer TEXT NOT NULL);
`

// store is the file of a box. Writes that gather while the disk is busy share a transaction.
type store struct {
	path   string
	host   virtual.Network // leads to the clock and the random numbers of a simulated host
	file   os.FileInfo     // what path named at the start
	write  *sql.DB         // one connection
	read   *sql.DB
	hot    map[string]*sql.Stmt // by their text
	lanes  map[string]*lane     // by chain; used in transactions
	writes chan *change
	ended  chan struct{}
}

// change is a part of a transaction.
type change struct {
	do   func(*sql.Tx) error
	done chan error
}

// batch is how many changes share a transaction at most.
const batch = 512

// openStore opens the file, and makes it if there is none.
func openStore(path string) (_ *store, err error) {
	s := &store{path: path, hot: map[string]*sql.Stmt{}, lanes: map[string]*lane{}, writes: make(chan *change, batch), ended: make(chan struct{})}
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s: %w", path, errors.Join(err, s.closeDatabases()))
		}
	}()
	if s.path, err = savefile.Database(path); err != nil {
		return nil, err
	}
	if s.file, err = os.Stat(s.path); err != nil {
		return nil, err
	}
	if s.write, err = sql.Open("sqlite", source(path, "synchronous(FULL)")+"&_txlock=immediate"); err != nil {
		return nil, err
	}
	s.write.SetMaxOpenConns(1)
	if err := s.prepare(); err != nil {
		return nil, err
	}
	for _, text := range []string{insertLetter, markSent, markNext, insertReceipt} {
		if s.hot[text], err = s.write.Prepare(text); err != nil {
			return nil, err
		}
	}
	if s.read, err = sql.Open("sqlite", source(path, "query_only(1)")); err != nil {
		return nil, err
	}
	s.read.SetMaxOpenConns(4)
	go s.run()
	return s, nil
}

// wall reads the wall clock.
func (s *store) wall() time.Time { return virtual.Now(s.host) }

func source(path string, pragmas ...string) string {
	if abs, err := filepath.Abs(path); err == nil {
		path = filepath.ToSlash(abs)
	}
	u := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(path, "/")}
	return u.String() + "?" + url.Values{"_pragma": append([]string{"busy_timeout(5000)"}, pragmas...)}.Encode()
}

// prepare makes the tables of a new file, and refuses one of another kind or version.
func (s *store) prepare() error {
	var id, found, tables int
	err := s.write.QueryRow("SELECT (SELECT application_id FROM pragma_application_id), "+
		"(SELECT user_version FROM pragma_user_version), (SELECT count(*) FROM sqlite_schema)").Scan(&id, &found, &tables)
	switch {
	case sqliteCode(err) == notDatabase:
		return errors.New("this is not a box of letters: choose another file")
	case err != nil:
		return err
	case tables == 0:
		var mode string
		if err := s.write.QueryRow("PRAGMA journal_mode = WAL").Scan(&mode); err != nil {
			return err
		}
		_, err := s.write.Exec(fmt.Sprintf("BEGIN IMMEDIATE; %s PRAGMA application_id = %d; PRAGMA user_version = %d; COMMIT", schema, applicationID, version))
		return err
	case id != applicationID:
		return errors.New("this is a database of another program: choose another file")
	case found > version:
		return fmt.Errorf("this file has version %d, and this program knows up to %d: use a newer go-zyre", found, version)
	}
	return nil
}

// collect reads all rows, each into the places that scan returns for it.
func collect[T any](rows *sql.Rows, err error, scan func(*T) []any) (all []T, _ error) {
	if err != nil {
		return nil, err
	}
	for err == nil && rows.Next() {
		var row T
		err = rows.Scan(scan(&row)...)
		all = append(all, row)
	}
	return all, errors.Join(err, rows.Err(), rows.Close())
}

// commit does a change, and returns when it is on disk.
func (s *store) commit(ctx context.Context, do func(*sql.Tx) error) error {
	c := &change{do, make(chan error, 1)}
	select {
	case s.writes <- c:
	case <-ctx.Done():
		return ctx.Err()
	}
	return <-c.done // also if ctx ends: the caller has to know what is on disk
}

// exec executes one of the hot statements, or another one.
func (s *store) exec(tx *sql.Tx, text string, args ...any) (sql.Result, error) {
	if hot := s.hot[text]; hot != nil {
		return tx.Stmt(hot).Exec(args...)
	}
	return tx.Exec(text, args...)
}

func (s *store) run() {
	defer close(s.ended)
	for first := range s.writes {
		all := append(make([]*change, 0, 1+len(s.writes)), first)
		for len(s.writes) > 0 && len(all) < batch {
			all = append(all, <-s.writes)
		}
		err := s.transact(all)
		for _, c := range all {
			if err != nil && len(all) > 1 {
				c.done <- s.transact([]*change{c}) // one of them failed: the others shall not
			} else {
				c.done <- err
			}
		}
	}
}

// checkPath returns an error while the path does not name the open file. It completes that file,
// because SQLite finds the last commits by the path.
func (s *store) checkPath() error {
	if !savefile.Moved(s.path, s.file) {
		return nil
	}
	var err error
	if _, other := os.Stat(s.path); other != nil { // otherwise, the commits there may be those of another box
		_, err = s.write.Exec("PRAGMA wal_checkpoint(TRUNCATE)")
	}
	return errors.Join(fmt.Errorf("%s was moved, removed or replaced: move it back, or open the box again", s.path), err)
}

func (s *store) transact(all []*change) error {
	if err := s.checkPath(); err != nil {
		return err
	}
	tx, err := s.write.Begin()
	if err != nil {
		return err
	}
	for _, c := range all {
		if err := c.do(tx); err != nil {
			return errors.Join(err, tx.Rollback())
		}
	}
	return tx.Commit()
}

func (s *store) close() error {
	close(s.writes)
	<-s.ended
	_ = s.checkPath() // to complete a file that was moved
	return s.closeDatabases()
}

func (s *store) closeDatabases() (err error) {
	for _, db := range []*sql.DB{s.read, s.write} {
		if db != nil {
			err = errors.Join(err, db.Close())
		}
	}
	return err
}
