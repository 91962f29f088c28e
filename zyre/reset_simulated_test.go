package zyre_test

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// dialWatcher is a network that records how the connections end that it has dialed.
type dialWatcher struct {
	zyre.Network
	mu    sync.Mutex
	conns []*watchedConn
}

type watchedConn struct {
	net.Conn
	isClosed, isReset atomic.Bool
}

func (w *dialWatcher) Underlying() virtual.Network { return w.Network }

func (w *dialWatcher) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	nc, err := w.Network.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	c := &watchedConn{Conn: nc}
	w.conns = append(w.conns, c)
	return c, nil
}

func (w *dialWatcher) open() (conns []*watchedConn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.conns {
		if !c.isClosed.Load() {
			conns = append(conns, c)
		}
	}
	return conns
}

func (c *watchedConn) SetLinger(seconds int) error {
	c.isReset.Store(seconds == 0 && !c.isClosed.Load())
	return nil
}

func (c *watchedConn) Close() error {
	c.isClosed.Store(true)
	return c.Conn.Close()
}

// Behind a firewall, ann has dialed both connections of the session. She gives them up when bob moves.
func TestConnectionsOnAnOldRouteAreReset(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		watcher := new(dialWatcher)
		ann := new(station)
		ann.host = lan.Host("ann", func(ctx context.Context, _ string) (err error) {
			if watcher.Network, err = virtual.Choose(ctx, nil); err != nil {
				return err
			}
			if ann.Node, err = zyre.Start(ctx, zyre.Config{Name: "ann", Network: watcher, Discard: true}); err != nil {
				return err
			}
			<-ctx.Done()
			_ = ann.Close(ctx) // nothing was sent
			return nil
		})
		ann.host.BlockIncoming(true)
		bob := addStation(lan, "bob", zyre.Config{})
		time.Sleep(5 * time.Second)
		wantPath(t, ann, bob, "reverse")
		before := watcher.open()
		if len(before) != 2 {
			t.Fatalf("ann has dialed %d open connections, want 2", len(before))
		}

		bob.Network().(*virtual.Process).Network.(*memnet.Process).Renumber()
		time.Sleep(20 * time.Second)
		for i, c := range before {
			if !c.isClosed.Load() || !c.isReset.Load() {
				t.Errorf("connection %d is closed: %t, and reset: %t; want both", i, c.isClosed.Load(), c.isReset.Load())
			}
		}
		bob.want(t, zyre.Exit, 0)
	})
}
