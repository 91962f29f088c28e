package zyretest

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// bare is a host whose sockets and files the test uses itself.
type bare struct {
	*Host
	zyre.Network
}

func addBare(lan *LAN, name string) *bare {
	b := new(bare)
	b.Host = lan.Host(name, func(ctx context.Context, _ string) error {
		b.Network = check.Must(virtual.Choose(ctx, nil))
		<-ctx.Done()
		return nil
	})
	return b
}

// withPair runs a test with the hosts a and b.
func withPair(t *testing.T, test func(t *testing.T, lan *LAN, a, b *bare)) {
	Simulate(t, 1, func(t *testing.T, lan *LAN) { test(t, lan, addBare(lan, "a"), addBare(lan, "b")) })
}

// dial times out after ten seconds.
func (b *bare) dial(to *bare) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	return b.Dial(ctx, "tcp", to.name+":80")
}

func connect(from, to *bare) (dialed, accepted net.Conn) {
	l := check.Must(to.Listen("tcp", ":80"))
	defer l.Close()
	return check.Must(from.dial(to)), check.Must(l.Accept())
}

// read returns the first bytes that arrive within d.
func read(c net.Conn, d time.Duration) (string, error) {
	c.SetReadDeadline(time.Now().Add(d))
	buf := make([]byte, 100)
	n, err := c.Read(buf)
	return string(buf[:n]), err
}

// broadcasts returns how many of 200 broadcasts arrive.
func broadcasts(from, to *bare) (arrived int) {
	out := check.Must(from.ListenPacket("udp4", ":0"))
	defer out.Close()
	in := check.Must(to.ListenPacket("udp4", ":9"))
	defer in.Close()
	for range 200 {
		check.Must(out.WriteTo([]byte("x"), &net.UDPAddr{IP: net.IPv4bcast, Port: 9}))
		in.SetReadDeadline(time.Now().Add(time.Millisecond))
		if _, _, err := in.ReadFrom(make([]byte, 1)); err == nil {
			arrived++
		}
	}
	return arrived
}

func wantTook(t *testing.T, what string, began time.Time, least, most time.Duration) {
	t.Helper()
	if took := time.Since(began); took < least || took > most {
		t.Errorf("%s took %v, want %v to %v", what, took, least, most)
	}
}

// runNode returns a program that keeps its node in *node.
func runNode(cfg zyre.Config, node **zyre.Node) Program {
	return func(ctx context.Context, _ string) error {
		n, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		*node = n
		<-ctx.Done()
		return n.Close(ctx)
	}
}
