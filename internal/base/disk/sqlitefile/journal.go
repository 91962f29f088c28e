package sqlitefile

import (
	"database/sql"
	"errors"
	"path/filepath"
)

// cannotMap is the extended result code SQLITE_IOERR_SHMMAP.
const cannotMap = IOFailure | 21<<8

// JournalMode returns the journal mode for a database at path. A write-ahead log needs a shared memory
// mapping of its index, so file systems without those, such as JFFS2, get a rollback journal.
func JournalMode(path string) string {
	if refusesMappings(filepath.Dir(path)) {
		return "DELETE"
	}
	return "WAL"
}

// NeedsRollbackJournal reports whether err means that the file system does not support the write-ahead
// log of the database at path.
func NeedsRollbackJournal(path string, err error) bool {
	return extendedCode(err) == cannotMap && refusesMappings(filepath.Dir(path))
}

// UseRollbackJournal moves the commits in a write-ahead log into its database, and switches that to a
// rollback journal. No other connection may be open.
func UseRollbackJournal(path string) error {
	// With an exclusive lock, SQLite keeps the log's index in private memory.
	return Exec(path, "PRAGMA synchronous = EXTRA; PRAGMA journal_mode = DELETE", "locking_mode(EXCLUSIVE)")
}

// Exec runs a script in the database at path, on a connection of its own with the pragmas of [Source].
func Exec(path, script string, pragmas ...string) error {
	db, err := sql.Open("sqlite", Source(path, "rw", pragmas...))
	if err != nil {
		return err
	}
	_, err = db.Exec(script)
	return errors.Join(err, db.Close())
}
