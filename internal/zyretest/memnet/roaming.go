package memnet

import (
	"net"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

// Roaming wraps the network of a simulated process whose host may have several addresses, or get a new one.
// A node watches the addresses of such a network, and announces all of them.
type Roaming struct{ virtual.Network }

// Underlying returns the wrapped network.
func (r Roaming) Underlying() virtual.Network { return r.Network }

// Listen returns a listener that reports the unspecified address as its own.
func (r Roaming) Listen(network, address string) (net.Listener, error) {
	l, err := r.Network.Listen(network, address)
	if err != nil {
		return nil, err
	}
	return wildcardListener{l}, nil
}

type wildcardListener struct{ net.Listener }

func (l wildcardListener) Addr() net.Addr {
	return &net.TCPAddr{IP: net.IPv6unspecified, Port: l.Listener.Addr().(*net.TCPAddr).Port}
}
