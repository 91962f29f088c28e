package node

import (
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAnEndpointHasTheIndexOfAnInterfaceWithAnInvalidName(t *testing.T) {
	e, _ := engineWithPeers(t, 1)
	p := e.peers.sorted[0]
	up := &Up{Remote: netip.MustParseAddrPort("[fe80::2%Ethernet 2]:5000")}
	up.Zone = 12
	p.mailbox.connected(up)
	check.Equal(t, "the endpoint", e.shownEndpoint(p), "tcp://[fe80::2%12]:5000")
}
