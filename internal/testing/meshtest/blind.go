package meshtest

import (
	"context"
	"errors"
	"net"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/zyre"
)

// Blind gives a simulated network sockets like those of Windows. They cannot report what the peer has
// acknowledged, and a write that reaches its deadline reports 0 bytes.
func Blind(simulated zyre.Network) zyre.Network { return blindNetwork{simulated} }

type blindNetwork struct{ zyre.Network }

func (b blindNetwork) Underlying() virtual.Network { return b.Network }

func (b blindNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	nc, err := b.Network.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return blindConn{nc}, nil
}

func (b blindNetwork) Listen(network, address string) (net.Listener, error) {
	l, err := b.Network.Listen(network, address)
	return blindListener{l}, err
}

type blindListener struct{ net.Listener }

func (l blindListener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return blindConn{nc}, nil
}

type blindConn struct{ net.Conn }

func (c blindConn) CloseWrite() error { return c.Conn.(interface{ CloseWrite() error }).CloseWrite() }

func (c blindConn) SetLinger(seconds int) error {
	return c.Conn.(interface{ SetLinger(int) error }).SetLinger(seconds)
}

func (c blindConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		n = 0
	}
	return n, err
}
