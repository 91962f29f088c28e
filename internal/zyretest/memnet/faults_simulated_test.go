package memnet

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// pair is a subnet with the hosts a and b. b listens on port 1.
type pair struct {
	t        *testing.T
	net      *Net
	a, b     *Process
	listener net.Listener
}

func newPair(t *testing.T) *pair {
	p := &pair{t: t, net: New(1)}
	p.a = p.net.Add("a").Boot()
	p.b = p.net.Add("b").Boot()
	p.listener = check.Must(p.b.Listen("tcp", ":1"))
	return p
}

func (p *pair) connect() (dialed, accepted net.Conn) {
	return check.Must(p.a.Dial(p.t.Context(), "tcp", "b:1")), check.Must(p.listener.Accept())
}

func TestAnOutageDropsDatagramsInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(1)
		a := n.Add("a")
		b := n.Add("b")
		n.SetLink(a, b, Link{Delay: time.Second})
		sender := check.Must(a.Boot().ListenPacket("udp", ":1"))
		receiver := check.Must(b.Boot().ListenPacket("udp", ":1"))
		for _, want := range []error{nil, os.ErrDeadlineExceeded} {
			check.Must(sender.WriteTo([]byte("x"), receiver.LocalAddr()))
			if want != nil {
				n.Cut(a, b)
			}
			receiver.SetReadDeadline(time.Now().Add(2 * time.Second))
			if _, _, err := receiver.ReadFrom(make([]byte, 1)); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	})
}

func TestHowThePeerSeesAClose(t *testing.T) {
	for _, tt := range []struct {
		name    string
		prepare func(closer, peer net.Conn)
		want    error
	}{
		{"orderly", func(_, _ net.Conn) {}, io.EOF},
		{"without linger", func(closer, _ net.Conn) { closer.(*conn).SetLinger(0) }, syscall.ECONNRESET},
		{"with unread data", func(_, peer net.Conn) { check.Must(peer.Write([]byte("x"))) }, syscall.ECONNRESET},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := New(1)
			l := check.Must(n.Add("b").Boot().Listen("tcp", ":1"))
			closer := check.Must(n.Add("a").Boot().Dial(t.Context(), "tcp", "b:1"))
			peer := check.Must(l.Accept())
			defer peer.Close()
			tt.prepare(closer, peer)
			time.Sleep(time.Second)
			closer.Close()
			if _, err := peer.Read(make([]byte, 1)); !errors.Is(err, tt.want) {
				t.Errorf("%s: got %v, want %v", tt.name, err, tt.want)
			}
		})
	}
}

func TestHowThePeerSeesAnExit(t *testing.T) {
	for unread, want := range map[string]error{"": io.EOF, "x": syscall.ECONNRESET} {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t)
			dialed, accepted := p.connect()
			defer accepted.Close()
			check.Must(accepted.Write([]byte(unread)))
			time.Sleep(time.Second)
			dialed.(*conn).process.Exit(func() {})
			if _, err := accepted.Read(make([]byte, 1)); !errors.Is(err, want) {
				t.Errorf("with %q unread: got %v, want %v", unread, err, want)
			}
		})
	}
}

func TestResetOneBreaksBothEndsOfOneConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		var ends [3][2]net.Conn
		for i := range ends {
			ends[i][0], ends[i][1] = p.connect()
		}
		for want := 1; want <= len(ends); want++ {
			if !p.net.ResetOne(p.a.host, p.b.host) {
				t.Fatalf("reset %d finds no connection", want)
			}
			time.Sleep(time.Second)
			broken := 0
			for _, e := range ends {
				if e[0].(*conn).HasFailed() && e[1].(*conn).HasFailed() {
					broken++
				}
			}
			if broken != want {
				t.Errorf("%d connections are broken, want %d", broken, want)
			}
		}
		if p.net.ResetOne(p.a.host, p.b.host) {
			t.Error("a connection is reset twice")
		}
	})
}

func TestResetDialedSparesTheOtherHostsConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		dialed, accepted := p.connect()
		for _, step := range []struct {
			from, to *Host
			breaks   bool
		}{{p.b.host, p.a.host, false}, {p.a.host, p.b.host, true}} {
			p.net.ResetDialed(step.from, step.to)
			time.Sleep(time.Second)
			if dialed.(*conn).HasFailed() != step.breaks || accepted.(*conn).HasFailed() != step.breaks {
				t.Errorf("after a reset of what %s has dialed, the connection of a must be broken: %t", step.from.name, step.breaks)
			}
		}
	})
}

func TestARenumberedHostAnswersOnlyAtItsNewAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(1)
		client := n.Add("a").Boot()
		server := n.Add("b").Boot()
		l := check.Must(server.Listen("tcp", ":1"))
		old := check.Must(client.Dial(t.Context(), "tcp", "b:1"))
		accepted := check.Must(l.Accept())
		server.Renumber()

		check.Must(old.Write([]byte("x")))
		if _, err := accepted.Read(make([]byte, 1)); !errors.Is(err, syscall.ETIMEDOUT) {
			t.Errorf("reading from an old connection: got %v, want a timeout", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := client.Dial(ctx, "tcp", old.RemoteAddr().String()); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dialing the old address: got %v, want a timeout", err)
		}
		got := check.Must(client.Dial(t.Context(), "tcp", "b:1")).RemoteAddr().String()
		if want := server.Addrs()[0].Addr().String() + ":1"; got != want {
			t.Errorf("the name leads to %s, want %s", got, want)
		}
	})
}
