package pieces

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// If a node revokes a key, its host closes the connections of that key.
func TestRevokedHoldersAreClosed(t *testing.T) {
	node, err := zyre.Start(t.Context(), zyre.Config{
		Interface: "lo", BeaconPort: -1, Listen: "127.0.0.1:0", Security: &zyre.Security{Allow: zyre.AllowAny},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close(context.Background()) })
	h, err := Listen(t.Context(), Config{Listen: "127.0.0.1:0", Curve: node.Curve(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.Close() })
	own, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	conn, err := link.Dial(t.Context(), []zre.Endpoint{{Host: "127.0.0.1", Port: h.Port()}}, link.Config{
		Socket: link.Dealer, Curve: &link.Curve{Cert: own}, PeerKey: node.Curve().Cert.PublicKey(),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	holder := &ending{done: make(chan struct{})}
	conn.Start(holder)
	node.Revoke(own.PublicKey())
	select {
	case <-holder.done:
	case <-time.After(waitTimeout):
		t.Error("the holder is still connected")
	}
}
