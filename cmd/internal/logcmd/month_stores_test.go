//go:build long

package logcmd

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"database/sql"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// A testLog is a new log in one of the stores.
type testLog struct {
	storeFlags

	keepsVersion bool // no collector opens it
}

var storeKinds = []string{"SQLite", "SQLite 3", "PostgreSQL"}

func newTestLog(t testing.TB, kind string) *testLog {
	if strings.HasPrefix(kind, "SQLite") {
		l := &testLog{db: filepath.Join(t.TempDir(), "mesh.db"), keepsVersion: kind == "SQLite 3"}
		if l.keepsVersion {
			sample := check.Must(os.ReadFile("../../../zrelog/store/sqlite/testdata/v3.db.gz"))
			check.NoError(t, os.WriteFile(l.db, check.Must(io.ReadAll(check.Must(gzip.NewReader(bytes.NewReader(sample))))), 0o600))
			l.exec(t, "DELETE FROM records; DELETE FROM minutes; DELETE FROM arrivals; DELETE FROM sources; DELETE FROM nodes; "+
				"INSERT INTO words(words) VALUES('delete-all')")
		}
		return l
	}
	l := &testLog{dsn: os.Getenv("ZYRE_TEST_POSTGRES"), schema: "month_" + strings.ToLower(rand.Text())}
	if l.dsn == "" {
		t.Skip("needs a PostgreSQL server: make postgres starts one")
	}
	t.Cleanup(func() { l.exec(t, "DROP SCHEMA "+l.schema+" CASCADE") })
	return l
}

// command returns the arguments of a "zyre log" command that uses l.
func (l *testLog) command(args ...string) []string {
	return append(append([]string{"log"}, args...), "--db="+l.db, "--dsn="+l.dsn, "--schema="+l.schema)
}

// with opens the log for the duration of work.
func (l *testLog) with(t testing.TB, canWrite bool, work func(store.Store)) {
	s, err := l.open(t.Context(), openMode{create: canWrite && !l.keepsVersion, write: canWrite})
	check.NoError(t, err)
	defer s.Close()
	work(s)
}

func (l *testLog) exec(t testing.TB, statements string) {
	driver := "sqlite"
	if l.dsn != "" {
		driver = "pgx"
		statements = "SET search_path = " + l.schema + ";" + statements
	}
	db := check.Must(sql.Open(driver, l.db+l.dsn))
	defer db.Close()
	_, err := db.Exec(statements)
	check.NoError(t, err)
}

func (l *testLog) hasBlocks() bool { return l.db != "" && !l.keepsVersion }

// downgrade removes what a log of release 0.6.0 lacks, unless it has blocks. The next writer is a collector.
func (l *testLog) downgrade(t testing.TB) {
	if l.hasBlocks() {
		return
	}
	l.keepsVersion = false
	l.exec(t, "DROP INDEX nodes_name; DROP INDEX sources_name; DROP INDEX IF EXISTS records_presences")
	for _, column := range []string{"first_filed", "alive_filed", "alive_received", "exit_received", "goodbye", "enters", "exits"} {
		l.exec(t, "ALTER TABLE nodes DROP COLUMN "+column)
	}
}
