package pieces

import (
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// closeWatcher closes its channel with the connection.
type closeWatcher chan struct{}

func (closeWatcher) Receive(*link.Conn, *link.Batch) {}
func (closeWatcher) Wrote(*link.Conn, int, int)      {}
func (w closeWatcher) Closed(*link.Conn, error)      { close(w) }

func TestAReceiverBeyondItsShareOfConnectionsIsRefused(t *testing.T) {
	alice := newPeer(t, true)
	alice.mu.Lock()
	alice.receivers.Add(fairshare.OwnerOf(curve.Key{}, netip.MustParseAddr("127.0.0.1")), link.DefaultConns/4*3)
	alice.mu.Unlock()
	closed := make(closeWatcher)
	dial(t, alice, closed)
	<-closed
}

func TestUnreadRepliesAreLimitedPerKey(t *testing.T) {
	alice := newPeer(t, true)
	conn, err := link.Dial(t.Context(), []zre.Endpoint{{Host: "127.0.0.1", Port: alice.Port()}}, link.Config{Socket: link.Dealer})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.Queue(make([]byte, maxBacklog/2), nil) // It is never written, because conn is not started.
	fits := func(owner fairshare.Owner) bool {
		g := &uploader{h: alice.Host, conn: conn, owner: owner}
		return g.countBacklog()
	}
	for fits("guest") {
		if held := alice.backlogs.Total(); held > maxBacklogs {
			t.Fatalf("one key has %d bytes of unread replies", held)
		}
	}
	if !fits("ann") {
		t.Error("no room is left for another key")
	}
}
