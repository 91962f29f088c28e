package zyre

import (
	"net"
	"testing"

	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// arrivedAt is a connection that claims to have arrived at another local address.
type arrivedAt struct {
	net.Conn
	local *net.TCPAddr
}

func (c arrivedAt) LocalAddr() net.Addr { return c.local }

// inboundLink returns the inbox side of a connection with a given local address and peer identity.
func inboundLink(t *testing.T, n *Node, local string, identity []byte) *link.Conn {
	t.Helper()
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	send(t, err)
	defer listener.Close()
	dialed, err := net.Dial("tcp4", listener.Addr().String())
	send(t, err)
	t.Cleanup(func() { dialed.Close() })
	go func() {
		conn, err := link.Open(dialed, false, link.Config{Socket: link.Dealer, Accept: []link.SocketType{link.Router}, Identity: identity})
		if err == nil {
			<-t.Context().Done()
			conn.Close()
		}
	}()
	accepted, err := listener.Accept()
	send(t, err)
	conn, err := link.Open(arrivedAt{accepted, &net.TCPAddr{IP: net.ParseIP(local)}}, true, n.linkConfig(link.Router))
	send(t, err)
	return conn
}

func TestDiagnoseBlamesTheInterfaceOnlyIfItIsExcluded(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Listen = "0.0.0.0:0"
	n := startReal(t, cfg)
	identity := zre.AppendIdentity(nil, ID{1})

	n.acceptOn(inboundLink(t, n, "127.0.0.1", identity), node.Relayed, ID{2}) // not from the relayed address
	if in := n.Diagnose().Inbox; in.Interface != 0 || in.Others != 1 {
		t.Errorf("after a refusal on the selected interface: %+v", in)
	}
	n.accept(inboundLink(t, n, "192.0.2.1", identity))
	if in := n.Diagnose().Inbox; in.Interface != 1 || in.Others != 1 {
		t.Errorf("after a refusal on an excluded interface: %+v", in)
	}
	for _, local := range []string{"127.0.0.1", "192.0.2.1"} {
		near, far := net.Pipe()
		far.Close()
		n.divert(arrivedAt{near, &net.TCPAddr{IP: net.ParseIP(local)}}, []byte("not a preamble"))
	}
	if in := n.Diagnose().Inbox; in.Interface != 2 || in.Others != 2 {
		t.Errorf("after a bad preamble on each interface: %+v", in)
	}
	if got := n.Stats().Refused; got != 4 {
		t.Errorf("Stats.Refused is %d, want 4", got)
	}
}
