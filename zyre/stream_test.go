package zyre_test

import (
	"bytes"
	"context"
	"errors"
	"io"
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
	t.Parallel()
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

// Real sockets drop unsent data if they are closed with unread input, such as an end record.
func TestShutdownDeliversAResponseOverRealSockets(t *testing.T) {
	for name, security := range map[string]*zyre.Security{"plain": nil, "secure": {Allow: zyre.AllowAny}} {
		t.Run(name, func(t *testing.T) {
			client, server := loopbackPair(t, security)
			dialed, accepted := dialPair(t, client, server)
			defer dialed.Close()
			dialed.Write([]byte("never read"))
			dialed.(interface{ CloseWrite() error }).CloseWrite()
			sent := randomBytes(8 << 20)
			done := make(chan error)
			go func() {
				_, err := accepted.Write(sent)
				done <- errors.Join(err, accepted.Close(), server.Shutdown(t.Context()))
			}()
			if got, err := io.ReadAll(dialed); err != nil || !bytes.Equal(got, sent) {
				t.Errorf("got %d of %d bytes: %v", len(got), len(sent), err)
			}
			if err := <-done; err != nil {
				t.Error(err)
			}
		})
	}
}
