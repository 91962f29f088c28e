package postgres

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/url"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestServerThatNeverGreets(t *testing.T) {
	long.Only(t)
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	_, err = Open(t.Context(), "postgres://zyre@"+listener.Addr().String()+"/log?connect_timeout=1", Options{})
	if !errors.Is(err, errSilent) {
		t.Fatalf("got %v", err)
	}
	if text := err.Error(); strings.Contains(text, "tls") || strings.Count(text, listener.Addr().String()) != 1 {
		t.Errorf("got %v", err)
	}
}

func TestBadDSNShowsNoPassword(t *testing.T) {
	for _, dsn := range []string{
		"postgres://zyre:secret%zz@db/log", "postgres://zyre:secret/secret@db/log",
		"password = secret port=x", "password='secret secret", "password=secret secret", "postgres:/zyre:secret@secret@db",
		"password=\"secret`: secret\" port=x",
	} {
		_, err := parseDSN(dsn)
		if err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %v", dsn, err)
		}
	}
	_, err := Open(t.Context(), "postgres:///secret@db/log?host="+url.QueryEscape(t.TempDir()), Options{})
	if err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("got %v", err)
	}
}

// session returns a new session of the server for tests.
func session(t *testing.T) *pgx.Conn {
	t.Helper()
	dsn := os.Getenv("ZYRE_TEST_POSTGRES")
	if dsn == "" {
		t.Skip("needs a PostgreSQL server")
	}
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

func TestProberDistinguishesBusyFromIdle(t *testing.T) {
	holder := session(t)
	waiter := session(t)
	var log strings.Builder
	p := &prober{cfg: holder.Config(), log: slog.New(slog.NewTextHandler(&log, nil))}
	c := &linkConn{}
	c.network, c.address = pgconn.NetworkAddress(p.cfg.Host, p.cfg.Port)
	if p.working(t.Context(), c, holder.PgConn().PID()) || p.working(t.Context(), c, 0) {
		t.Error("a session works that is idle, or does not exist")
	}
	if _, err := holder.Exec(t.Context(), "SELECT pg_advisory_lock(1)"); err != nil {
		t.Fatal(err)
	}
	pid := waiter.PgConn().PID()
	done := make(chan error)
	go func() {
		_, err := waiter.Exec(t.Context(), "SELECT pg_advisory_lock(1)")
		done <- err
	}()
	for !p.working(t.Context(), c, pid) || !strings.Contains(log.String(), "waiting for a lock") {
		runtime.Gosched()
	}
	if err := errors.Join(holder.Close(t.Context()), <-done); err != nil {
		t.Error(err)
	}
}
