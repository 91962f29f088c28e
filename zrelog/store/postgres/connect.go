package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	connectTimeout = 10 * time.Second // the default of connect_timeout
	pingTimeout    = 2 * time.Second  // An idle connection that takes longer to answer is replaced.
	warnEvery      = time.Minute      // minimum time between warnings about a lock
)

// errSilent means that the server is not responding and shows no activity for the session.
var errSilent = errors.New("the server has not responded")

// sessionSettings disables text encoding conversion, regardless of the user's or the database's
// defaults. A log without the unconverted mark was written under those defaults, and must be read
// with them. It also enables TCP keepalives, so that the server releases the locks of a session
// that was abandoned during an outage.
const sessionSettings = `SELECT set_config('client_encoding', current_setting('server_encoding'), false)
WHERE to_regclass('version') IS NULL OR obj_description(to_regclass('version'), 'pg_class') = ` + unconverted + `;
SET tcp_keepalives_idle = 15; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 6`

// selectActivity reports whether a session is active rather than waiting for its client, and
// whether it is waiting for a lock.
const selectActivity = `SELECT coalesce(state, '') NOT LIKE 'idle%' AND coalesce(wait_event, '') NOT IN ('ClientRead', 'ClientWrite'),
	coalesce(wait_event_type = 'Lock', false) FROM pg_stat_activity WHERE pid = $1`

// parseDSN returns a pool configuration. Its errors never quote dsn, which may contain a password.
func parseDSN(dsn string) (*pgxpool.Config, error) {
	cfg, err := pgxpool.ParseConfig(dsn)
	if err == nil {
		return cfg, nil
	}
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, fmt.Errorf("postgres: cannot read a file named in the DSN: %w", file)
	}
	reason := err.Error()
	reason = reason[strings.LastIndex(reason, "`: ")+1:]
	reason, _, _ = strings.Cut(strings.TrimPrefix(reason, ": "), " (")
	if quote := strings.IndexAny(reason, "\"'`:"); quote >= 0 {
		reason = reason[:quote]
	}
	return nil, fmt.Errorf("postgres: bad DSN (%s): expected postgres://user:password@host:5432/database with special "+
		"characters as %%XX, or host=... user=... password='...'", strings.TrimSpace(reason))
}

// hideSplitPassword replaces an error that may quote part of the password. If the password in a URL
// contains "@" or "/", the rest of it is parsed as the host or the database.
func hideSplitPassword(cfg *pgconn.Config, err error) error {
	failed := (*pgconn.ConnectError)(nil)
	names := cfg.Host + cfg.Database
	for _, other := range cfg.Fallbacks {
		names += other.Host
	}
	if errors.As(err, &failed) && strings.Contains(names, "@") {
		return errors.New(`postgres: cannot connect, and the host or database name contains "@", which suggests unescaped characters: in the password, write @ as %40 and / as %2F`)
	}
	return err
}

// watchPool gives each of a pool's connections a link, and sets the pool's own timeouts.
func watchPool(cfg *pgxpool.Config, log *slog.Logger) {
	cfg.ConnConfig.ConnectTimeout = cmp.Or(cfg.ConnConfig.ConnectTimeout, connectTimeout)
	cfg.PingTimeout = cmp.Or(cfg.PingTimeout, pingTimeout)
	p := &prober{cfg: cfg.ConnConfig.Copy(), log: log}
	cfg.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		c.DialFunc = newLink(c.DialFunc, max(c.ConnectTimeout, connectTimeout)).dial
		return nil
	}
	cfg.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		c := linkConnOf(conn.PgConn())
		pid := conn.PgConn().PID()
		working := func(ctx context.Context) bool { return p.working(ctx, c, pid) }
		c.link.working.Store(&working)
		err := conn.PgConn().Exec(ctx, sessionSettings).Close()
		if err != nil {
			c.link.end(net.ErrClosed)
		}
		return err
	}
	cfg.BeforeClose = func(conn *pgx.Conn) {
		l := linkConnOf(conn.PgConn()).link
		time.AfterFunc(closeTimeout, func() { l.end(net.ErrClosed) })
	}
}

// prober uses a separate connection to ask the server what a silent session is doing.
type prober struct {
	cfg    *pgx.ConnConfig
	log    *slog.Logger
	warned atomic.Pointer[time.Time] // when a lock was last logged
}

// working reports whether c's server is busy with the session that has this process ID. If the
// server rejects the probe, for example because it has too many connections, it is alive and is
// assumed to be busy.
func (p *prober) working(ctx context.Context, c *linkConn, pid uint32) bool {
	l := newLink(p.cfg.DialFunc, 0)
	defer l.end(net.ErrClosed)
	cfg := p.cfg.Copy()
	cfg.ValidateConnect = nil
	cfg.ConnectTimeout = 0 // ctx provides the timeout
	cfg.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return l.dial(ctx, c.network, c.address) // A DSN may name several servers.
	}
	var working, locked bool
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err == nil {
		err = conn.QueryRow(ctx, selectActivity, int64(pid)).Scan(&working, &locked)
		_ = conn.Close(ctx) // An error cannot change the result.
	}
	if locked {
		p.warnOfLock(pid)
	}
	refusal := (*pgconn.PgError)(nil)
	return working || errors.As(err, &refusal)
}

func (p *prober) warnOfLock(pid uint32) {
	if last := p.warned.Load(); last != nil && time.Since(*last) < warnEvery {
		return
	}
	now := time.Now()
	p.warned.Store(&now)
	p.log.Warn("waiting for a lock held by another PostgreSQL session", "see", fmt.Sprintf("SELECT pg_blocking_pids(%d)", pid))
}
