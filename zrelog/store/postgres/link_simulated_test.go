package postgres

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// pipeLink returns a watched connection, and the server's end of it.
func pipeLink(t *testing.T, working func(context.Context) bool) (client, server net.Conn) {
	t.Helper()
	near, server := net.Pipe()
	l := newLink(func(context.Context, string, string) (net.Conn, error) { return near, nil }, connectTimeout)
	t.Cleanup(func() { l.end(net.ErrClosed) })
	l.working.Store(&working)
	client, err := l.dial(t.Context(), "tcp", "db:5432")
	if err != nil {
		t.Fatal(err)
	}
	return client, server
}

// frozen is a server that does not answer a second connection either.
func frozen(ctx context.Context) bool {
	<-ctx.Done()
	return false
}

func TestSilentServerTimesOut(t *testing.T) {
	idle := func(context.Context) bool { return false }
	for _, working := range []func(context.Context) bool{frozen, idle} {
		for _, move := range []func(net.Conn, []byte) (int, error){net.Conn.Read, net.Conn.Write} {
			synctest.Test(t, func(t *testing.T) {
				client, _ := pipeLink(t, working)
				time.Sleep(time.Hour) // An unused connection may be quiet.
				began := time.Now()
				if _, err := move(client, make([]byte, 1)); !errors.Is(err, errSilent) || time.Since(began) != 15*time.Second {
					t.Errorf("got %v after %v", err, time.Since(began))
				}
			})
		}
	}
}

func TestLongQueryContinuesWhileTheServerIsBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		freezes := time.Now().Add(time.Hour)
		client, _ := pipeLink(t, func(ctx context.Context) bool { return time.Now().Before(freezes) || frozen(ctx) })
		_, err := client.Read(make([]byte, 1))
		if late := time.Since(freezes); !errors.Is(err, errSilent) || late < 0 || late > 15*time.Second {
			t.Errorf("got %v, %v after the server froze", err, late)
		}
	})
}

func TestSlowWriteKeepsAReadAlive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const pieces = 100
		client, server := pipeLink(t, frozen)
		go func() {
			for range pieces {
				time.Sleep(8 * time.Second)
				_, _ = server.Read(make([]byte, writeSize))
			}
			_, _ = server.Write([]byte{1})
		}()
		go func() { _, _ = client.Write(make([]byte, pieces*writeSize)) }()
		if _, err := client.Read(make([]byte, 1)); err != nil {
			t.Error(err)
		}
	})
}
