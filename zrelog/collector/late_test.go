package collector

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// The records of a short command may arrive after its goodbye.
func TestASecureNodeThatHasLeftMayStillReport(t *testing.T) {
	cfg := mesh(t)
	cfg.Security = &zyre.Security{Secret: "a passphrase for this test"}
	var sink memory
	c := collect(t, cfg, Config{Sink: &sink})
	alice, _ := node(t, cfg, "alice", zrelog.Options{Off: true})
	check.Eventually(t, "alice enters", func() bool { return len(c.Node().Peers()) == 1 })
	p := dial(t, c, link.Config{Curve: alice.Curve(), PeerKey: c.Node().Curve().Cert.PublicKey()})
	alice.Close(t.Context())
	check.Eventually(t, "alice exits", func() bool { return len(c.Node().Peers()) == 0 })
	p.send(record(zrelog.Record{Node: alice.ID(), Name: "alice", Run: 1, Seq: 1, Level: zrelog.Info, Text: "last words"}))
	sink.text(t, alice, "last words")
}
