package postgres

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/zyremesh/go-zyre/zrelog"
)

// breakingConn breaks at the first commit, before or after the server gets it.
type breakingConn struct {
	net.Conn
	broken  *atomic.Bool
	arrives bool
}

func (c breakingConn) Write(b []byte) (int, error) {
	if !bytes.Contains(b, []byte("commit")) || c.broken.Swap(true) {
		return c.Conn.Write(b)
	}
	if c.arrives {
		_, _ = c.Conn.Write(b)
		_, _ = c.Conn.Read(make([]byte, 100))
	}
	_ = c.Conn.Close()
	return 0, io.ErrClosedPipe
}

func TestLostCommitStoresRecordsOnce(t *testing.T) {
	admin := session(t)
	for _, arrives := range []bool{false, true} {
		schema := fmt.Sprintf("zyre_commit_%d_%t", os.Getpid(), arrives)
		s, err := Open(t.Context(), admin.Config().ConnString()+" sslmode=disable", Options{Schema: schema})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			_ = s.Close()
			_, _ = admin.Exec(context.Background(), "DROP SCHEMA "+schema+" CASCADE")
		})
		cfg := s.pool.Config()
		s.pool.Close()
		var broken atomic.Bool
		cfg.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			return breakingConn{conn, &broken, arrives}, err
		}
		if s.pool, err = pgxpool.NewWithConfig(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		records := []zrelog.Record{{Time: 1e18, Seq: 1, Text: "one"}, {Time: 1e18, Seq: 2, Text: "two"}}
		if err := s.Append(t.Context(), records); err == nil {
			t.Fatal("the commit did not fail")
		}
		if err := s.Append(t.Context(), records); err != nil {
			t.Fatal(err)
		}
		if stats, err := s.Stats(t.Context()); err != nil || stats.Records != 2 {
			t.Errorf("the commit arrives: %t; got %d records, %v", arrives, stats.Records, err)
		}
	}
}
