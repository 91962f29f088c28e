//go:build !(nosqlite || mips || mipsle || mips64 || mips64le)

package sqlitefile

import (
	"cmp"
	"context"
	"database/sql"

	"modernc.org/sqlite" // also registers the driver "sqlite"
)

// Available reports whether this build includes SQLite. Code behind a test of this constant is not
// linked into the other builds.
const Available = true

// Confine limits db to one connection, on which ATTACH and VACUUM INTO cannot open other files.
func Confine(db *sql.DB) error {
	const limitAttached = 7
	db.SetMaxOpenConns(1)
	conn, err := db.Conn(context.Background())
	if err != nil {
		return err
	}
	_, err = sqlite.Limit(conn, limitAttached, 0)
	return cmp.Or(err, conn.Close())
}
