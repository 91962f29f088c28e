package node

import (
	"fmt"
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

func TestAPeerIsShownWithTheRelayOfItsOwnConnection(t *testing.T) {
	s := losslessScript(t)
	s.play(t, `1s accepted in4 peer A0000000 remote 10.0.0.9:44000 relay E0000000
		1s read in4 | WHISPER seq 2 "relayed"`)
	if info, _ := s.e.Peer(losslessPeer); info.Path != Relayed || info.Relay != (zre.ID{0xE0}) {
		t.Errorf("the peer has the path %s and the relay %s, want relay E0000000", info.Path, info.Relay)
	}
}

func TestListenerAtKnowsTheFirst32PortsOfTheSession(t *testing.T) {
	const hello = "endpoint tcp://10.0.0.2:5000 groups [] status 0 name bob"
	ports := "ports nonsense"
	for port := 1; port <= 33; port++ {
		ports += fmt.Sprint(" ", port)
	}
	s := newScript()
	s.outputOf(t, "start", "1s meet-paths A0000000 in2 "+hello, discoverStranger, "1s read in2 | LEADER seq 2 group X-ZYRE-PATHS node "+ports)
	isServed := func(port uint16) bool {
		_, ok := s.e.ListenerAt(netip.AddrPortFrom(netip.MustParseAddr("10.0.0.2"), port))
		return ok
	}
	for port, want := range map[uint16]bool{0: false, 1: true, 32: true, 33: false} {
		if got := isServed(port); got != want {
			t.Errorf("port %d is served: %v, want %v", port, got, want)
		}
	}

	s.outputOf(t, "2s read in2 | HELLO seq 1 "+hello, "2s read in2 | PING-OK seq 2")
	if _, hasEntered := s.e.Peer(losslessPeer); !hasEntered {
		t.Fatal("the second session has not started")
	}
	if isServed(1) {
		t.Error("a port of the previous session is still served")
	}
}
