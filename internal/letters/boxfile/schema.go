package boxfile

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// version is the schema version. applicationID ("ZLTR") identifies the file type.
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
	body BLOB,                          -- once it is settled: NULL, or packed letters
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

// sideTables store additional data about some rows. A box may have been written by a release that
// did not update them, so any of their rows may be missing or out of date.
const sideTables = `
CREATE TABLE IF NOT EXISTS letters_notes(
	seq INTEGER PRIMARY KEY,
	failures INTEGER NOT NULL DEFAULT 0,
	error TEXT NOT NULL DEFAULT '',     -- of the last try that failed
	doubts TEXT NOT NULL DEFAULT '',    -- the peers that may have handled it, besides letters.last
	waited INTEGER NOT NULL DEFAULT 0   -- ms from its posting until it was settled
);
CREATE TABLE IF NOT EXISTS names_ranks(
	name TEXT PRIMARY KEY,
	peer TEXT NOT NULL,                 -- the row counts only while names has the same peer
	rank INTEGER NOT NULL,
	former TEXT NOT NULL                -- the box that had the name before
) WITHOUT ROWID;
`

// create creates a box in an empty database.
var create = schema + sideTables + fmt.Sprintf("PRAGMA application_id = %d; PRAGMA user_version = %d", applicationID, version)

// errNotBox means that a file is not a database. It may be any file of the user's, so it is not damaged.
var errNotBox = errors.New("this file is not a letter box: choose another file")

// unsettled selects the letters that are waiting or may be in flight.
const unsettled = "state IN ('waiting', 'sent')"

const describe = "SELECT (SELECT application_id FROM pragma_application_id), (SELECT user_version FROM pragma_user_version)," +
	" (SELECT count(*) FROM sqlite_schema), (SELECT count(*) FROM sqlite_schema WHERE name IN ('letters_notes', 'names_ranks'))"

// missing returns the statements that create a file's missing tables. It rejects a file of another type
// or a newer version. row is the result of describe.
func missing(row *sql.Row) (string, error) {
	var id, found, tables, sides int
	err := row.Scan(&id, &found, &tables, &sides)
	switch {
	case sqlitefile.Code(err) == sqlitefile.NotDatabase:
		return "", errNotBox
	case err != nil:
		return "", err
	case tables == 0:
		return create, nil
	case sides < 2:
		return sideTables, identify(id, found)
	}
	return "", identify(id, found)
}

// identify checks the application ID and the version of a database.
func identify(id, found int) error {
	switch {
	case id != applicationID:
		return errors.New("this database belongs to another program: choose another file")
	case found > version:
		return disk.Newer("this file", found, version)
	}
	return nil
}

// prepare creates the missing tables. Other programs may be doing the same concurrently.
func (f *File) prepare(ctx context.Context) error {
	script, err := missing(f.write.QueryRow(describe))
	if sqlitefile.NeedsRollbackJournal(f.path, err) {
		if err := sqlitefile.UseRollbackJournal(f.path); err != nil {
			return err
		}
		script, err = missing(f.write.QueryRow(describe))
	}
	if err != nil || script == "" {
		return err
	}
	if _, err := f.write.Exec(newLayout + "; PRAGMA journal_mode = " + sqlitefile.JournalMode(f.path)); err != nil {
		return err
	}
	tx, err := f.write.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	script, err = missing(tx.QueryRow(describe))
	if err == nil && script != "" {
		_, err = tx.Exec(script)
	}
	if err != nil {
		_ = tx.Rollback() // SQLite may have done that already.
		return err
	}
	return f.commit(tx)
}
