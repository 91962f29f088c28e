package memnet

import (
	"net"
	"testing"

	"golang.org/x/net/nettest"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// Package zyretest tests the faults, as its users see them.
func TestMain(m *testing.M) { hosttest.Main(m) }

func TestConn(t *testing.T) {
	long.Only(t)
	nettest.TestConn(t, func() (a, b net.Conn, stop func(), err error) {
		n := New(1)
		l, err := n.Add("b").Boot().Listen("tcp", ":1")
		if err == nil {
			a, err = n.Add("a").Boot().Dial(t.Context(), "tcp", "b:1")
		}
		if err == nil {
			b, err = l.Accept()
		}
		stop = func() {
			a.Close()
			b.Close()
		}
		return a, b, stop, err
	})
}
