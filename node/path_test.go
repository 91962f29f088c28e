package node

import (
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestOnlyEnteredPeersHaveARoute(t *testing.T) {
	s := losslessScript(t)
	s.outputOf(t, discoverStranger, "1s up out3 local 10.0.0.1:33000 remote 10.0.0.3:5000", `1s lost out1 broken "reset"`)
	want := Route{Path: Direct, Local: netip.MustParseAddr("10.0.0.1"), Remote: netip.MustParseAddrPort("10.0.0.2:5000")}
	if got, ok := s.e.Route(losslessPeer); !ok || got != want {
		t.Errorf("the route of a resuming session is %+v (%v), want its last one, %+v", got, ok, want)
	}
	for _, id := range []zre.ID{strangerPeer, {0xC0}} {
		if route, ok := s.e.Route(id); ok {
			t.Errorf("%s has not entered, but has the route %+v", id, route)
		}
	}
}
