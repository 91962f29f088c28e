//go:build long && linux

package stored

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const postgresRow = "PostgreSQL log"

// A postgresCell describes a situation in SQL. OWNER is the name of the log's schema and of the role that owns it.
type postgresCell struct {
	arrange, undo string
	cause         string // if set, the collector must fail with this pattern
	isEmptied     bool
	notApplicable string
}

var (
	serverOwnsFiles = postgresCell{notApplicable: "the server manages the files"}
	postgresCells   = map[situation]postgresCell{
		newer: {
			arrange: "UPDATE OWNER.version SET version = version + 90", undo: "UPDATE OWNER.version SET version = version - 90",
			cause: "later version of zyre: use that version",
		},
		unreadable: {
			arrange: "REVOKE ALL ON OWNER.version FROM OWNER", undo: "GRANT ALL ON OWNER.version TO OWNER",
			cause: "permission denied for table version",
		},
		missing:    {arrange: "DROP SCHEMA OWNER CASCADE; CREATE SCHEMA OWNER AUTHORIZATION OWNER", isEmptied: true},
		truncated:  serverOwnsFiles,
		zeroTailed: serverOwnsFiles,
		linked:     serverOwnsFiles,
		dangling:   serverOwnsFiles,
		readOnly:   serverOwnsFiles,
		usedByRoot: {}, // the server's administrator takes the place of root
	}
)

func TestPostgreSQL(t *testing.T) {
	dsn := os.Getenv("ZYRE_TEST_POSTGRES")
	if dsn == "" {
		t.Skip("needs a PostgreSQL server: make postgres starts one")
	}
	base := newBase(t)
	for i, s := range situations {
		t.Run(string(s), func(t *testing.T) {
			c, ok := postgresCells[s]
			if !ok {
				t.Fatal("the situation has neither a result nor a reason why it does not apply")
			}
			if c.notApplicable != "" {
				t.Skip("does not apply: " + c.notApplicable)
			}
			log := postgresLog{newHome(t, base), dsn, fmt.Sprintf("stored_%d_%d", os.Getpid(), i)}
			log.test(c, s == usedByRoot)
		})
	}
}

type postgresLog struct {
	*home
	dsn, owner string
}

func (l postgresLog) test(c postgresCell, byAdministrator bool) {
	l.execute("CREATE ROLE OWNER; CREATE SCHEMA OWNER AUTHORIZATION OWNER")
	defer l.execute("DROP SCHEMA OWNER CASCADE; DROP ROLE OWNER")
	check.Equal(l.t, "the failure of the first use", l.use(l.owner, "first-record").failure, "")
	if byAdministrator {
		check.Equal(l.t, "the failure of the administrator", l.use("none", "other-record").failure, "")
	}
	l.execute(c.arrange)
	if c.cause != "" {
		if s := l.use(l.owner, "other-record"); s.failure == "" || !s.shows("zyre: .*"+c.cause) {
			l.t.Errorf("the collector has not failed with %q", c.cause)
		}
		l.execute(c.undo)
	}
	s := l.use(l.owner, "last-record")
	check.Equal(l.t, "whether the log has the new record", s.shows(`"type":"LOG".*last-record`), true)
	check.Equal(l.t, "whether the log has the old record", s.shows(`"type":"LOG".*first-record`), !c.isEmptied)
}

// use adds a record as a role, and prints the log. It keeps the test's user, who can reach the server.
func (l postgresLog) use(role, text string) *session {
	l.values["ZYRE_LOG_DSN"] = l.dsn
	l.values["PGOPTIONS"] = "-c role=" + role
	return l.as(nil, func(s *session) {
		s.start("log collect --json --schema " + l.owner)
		s.run("zyre log write --wait 60s " + text)
		s.stop()
		s.run("zyre log query --json --schema " + l.owner)
	})
}

func (l postgresLog) execute(statements string) {
	ctx := context.Background() // it also runs after the test has failed
	conn, err := pgx.Connect(ctx, l.dsn)
	check.NoError(l.t, err)
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, strings.ReplaceAll(statements, "OWNER", l.owner))
	check.NoError(l.t, err)
}
