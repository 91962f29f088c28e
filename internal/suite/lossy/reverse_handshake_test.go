//go:build long

package lossy

import (
	"bytes"
	"context"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// Node a is behind a firewall. Its mailbox moves to another address while a reverse connection is in its
// handshake, which b has already completed. So b has no connection until the next HELLO arrives.
func TestASessionMovesDuringTheHandshakeOfAReverseConnection(t *testing.T) {
	simulate(t, func(m *mesh) {
		m.addStations(2, variant{hasIPv6: true})
		a, b := m.stations[0], m.stations[1]
		a.host.BlockIncoming(true)
		network := &fadingNetwork{Roaming: a.cfg.Network.(memnet.Roaming), fadesAt: time.Now().Add(5 * time.Second)}
		a.cfg.Network = network
		m.start(a)
		m.start(b)
		time.Sleep(time.Until(network.fadesAt))
		m.net.Reset(a.host, b.host)
		if took := m.timeUntilExit(b, a); took < time.Minute {
			m.fail("b reports the EXIT of a after %v", took)
		}
		if network.deadAddress() == "" {
			m.fail("a has opened no reverse connection")
		}
	})
}

// A fadingNetwork stalls the first reverse connection after fadesAt, once the node has sent READY on it. The
// address of the mailbox then fails, and HELLOs and preambles are late.
type fadingNetwork struct {
	memnet.Roaming
	fadesAt time.Time

	mu      sync.Mutex
	mailbox net.Conn
	dead    string
}

func (n *fadingNetwork) deadAddress() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.dead
}

func (n *fadingNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if address == n.deadAddress() {
		return nil, syscall.EHOSTUNREACH
	}
	nc, err := n.Roaming.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &fadingConn{Conn: nc, network: n, address: address}, nil
}

type fadingConn struct {
	net.Conn
	network   *fadingNetwork
	address   string
	isStalled atomic.Bool // nothing arrives any more
}

func (c *fadingConn) SetLinger(int) error {
	tunnel.ResetOnClose(c.Conn)
	return nil
}

func (c *fadingConn) Write(p []byte) (int, error) {
	n := c.network
	isHello := bytes.Contains(p, []byte("X-ZYRE-ACKS"))
	isGreeting := bytes.Contains(p, []byte("NULL"))
	if !isGreeting && n.deadAddress() != "" {
		time.Sleep(2 * time.Second)
	}
	n.mu.Lock()
	if isHello {
		n.mailbox = c.Conn
	}
	stalls := bytes.Contains(p, []byte("ROUTER")) && time.Now().After(n.fadesAt) && n.dead == ""
	if stalls {
		c.isStalled.Store(true)
		n.dead = c.address
		tunnel.ResetOnClose(n.mailbox)
		n.mailbox.Close()
	}
	n.mu.Unlock()
	return c.Conn.Write(p)
}

func (c *fadingConn) Read(p []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(p); err != nil || !c.isStalled.Load() {
			return n, err
		}
	}
}
