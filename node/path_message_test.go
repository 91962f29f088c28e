package node

import (
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

func TestAPeerCannotClaimTheListenerOfAnother(t *testing.T) {
	c := newCrowd(t, curve.Key{})
	listen := func(user byte, h zre.Hello) zre.ID {
		in := c.enter(user, h)
		c.step(&Read{Link: in.Link, Msgs: []zre.Msg{{Kind: zre.KindLeader, Seq: 2, Group: pathGroup, Node: verbPorts + " 80"}}})
		return in.Peer
	}
	want := func(address string, want zre.ID) {
		t.Helper()
		got, found := c.e.ListenerAt(netip.MustParseAddrPort(address))
		if got != want || found == want.IsZero() {
			t.Errorf("the listener at %s is %s (%v), want %s", address, got, found, want)
		}
	}
	claims := zre.Hello{Headers: zre.Headers{{Name: endpointsHeader, Value: "tcp://10.2.0.1:7,tcp://10.9.0.1:7"}}}
	impostor := listen(1, claims)
	server := listen(2, zre.Hello{})
	want("10.2.0.1:80", server)
	want("10.9.0.1:80", impostor)
	listen(3, claims)
	want("10.9.0.1:80", zre.ID{})
}
