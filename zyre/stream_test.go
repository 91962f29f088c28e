package zyre_test

import (
	"context"
	"net"
	"testing"

	"golang.org/x/net/nettest"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// loopbackPair starts two connected nodes with real sockets.
func loopbackPair(t testing.TB, security *zyre.Security) (client, server *zyre.Node) {
	server = zyretest.Start(t, zyre.Config{Name: "server", Security: security})
	return zyretest.Start(t, zyre.Config{Name: "client", Security: security}, server), server
}

func TestStreamIsANetConn(t *testing.T) {
	for name, security := range map[string]*zyre.Security{"plain": nil, "secure": {Allow: zyre.AllowAny}} {
		for _, target := range []string{"peer", "self"} {
			t.Run(name+"/"+target, func(t *testing.T) {
				t.Parallel()
				client, server := loopbackPair(t, security)
				if target == "self" {
					server = client
				}
				l, err := server.Listen("tcp", ":80")
				if err != nil {
					t.Fatal(err)
				}
				nettest.TestConn(t, func() (dialed, accepted net.Conn, stop func(), err error) {
					if dialed, err = client.Dial(context.Background(), "tcp", server.Name()+":80"); err == nil {
						accepted, err = l.Accept()
					}
					return dialed, accepted, func() {
						dialed.Close()
						accepted.Close()
					}, err
				})
			})
		}
	}
}
