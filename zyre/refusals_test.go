package zyre

import (
	"context"
	"io"
	"net"
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// greet sends bytes to ep, such as the greeting of a node without security, and waits
// until the node closes the connection. A dialer of this library would close it first.
func greet(t *testing.T, ep zre.Endpoint, greeting []byte) {
	t.Helper()
	c, err := net.Dial("tcp", net.JoinHostPort(ep.Host, strconv.Itoa(int(ep.Port))))
	send(t, err)
	_, err = c.Write(greeting)
	send(t, err)
	_, _ = io.Copy(io.Discard, c)
	send(t, c.Close())
}

func TestRefusalsAreCounted(t *testing.T) {
	cfg := loopbackConfig(t)
	a := newCert(t)
	cfg.Security = &Security{Cert: a, Allow: list(t, newCert(t))}
	alice := startReal(t, cfg)
	ep, err := zre.ParseEndpoint(alice.Endpoints()[0])
	send(t, err)
	dial := func(c *link.Curve, key curve.Key) {
		t.Helper()
		conn, err := link.Dial(t.Context(), []zre.Endpoint{ep}, link.Config{
			Socket: link.Dealer, Identity: zre.AppendIdentity(nil, ID{1}), Curve: c, PeerKey: key,
		})
		if err == nil {
			conn.Close()
			t.Error("let in")
		}
	}
	stranger := newCert(t)
	dial(&link.Curve{Cert: stranger}, a.PublicKey())
	dial(&link.Curve{Cert: stranger}, stranger.PublicKey())
	greet(t, ep, opening(nil)[:64])
	greet(t, ep, []byte("GET / HTTP/1.1\r\n"))
	check.Eventually(t, "four refusals", func() bool { return alice.Stats().Refused >= 4 })
	if s := alice.Stats(); s.Unauthorized != 1 || s.BadKey != 1 || s.BadMechanism != 1 || s.BadGreeting != 1 || s.Refused != 4 {
		t.Errorf("%+v", s)
	}
}

func TestCommandsHaveALimit(t *testing.T) {
	cfg := loopbackConfig(t)
	cfg.Limits.Command = 57 // one less than READY of a DEALER with an ID
	alice := startReal(t, cfg)
	ep, err := zre.ParseEndpoint(alice.Endpoints()[0])
	send(t, err)
	greet(t, ep, opening(zre.AppendIdentity(nil, ID{1})))
	check.Eventually(t, "a refusal", func() bool { return alice.Stats().BadCommand == 1 })
	cfg.Limits.Command = 58
	bob := startReal(t, cfg)
	ep, err = zre.ParseEndpoint(bob.Endpoints()[0])
	send(t, err)
	c, err := net.Dial("tcp", net.JoinHostPort(ep.Host, strconv.Itoa(int(ep.Port))))
	send(t, err)
	defer c.Close()
	_, err = c.Write(opening(zre.AppendIdentity(nil, ID{1})))
	send(t, err)
	check.Eventually(t, "a connection", func() bool { return bob.Stats().Connections > 0 })
}

// earlyCaller is a transport on which someone connects after the inbox is open, but before the beacon is.
type earlyCaller struct {
	system
	inbox listener
	call  func(inbox zre.Endpoint)
}

func (e *earlyCaller) listen(ctx context.Context, addr string, cfg link.Config, accept func(*link.Conn)) (l listener, err error) {
	e.inbox, err = e.system.listen(ctx, addr, cfg, accept)
	return e.inbox, err
}

func (e *earlyCaller) broadcast(cfg beacon.Config, h beacon.Handler) (broadcaster, error) {
	e.call(zre.Endpoint{Host: "127.0.0.1", Port: e.inbox.Addr().Port()})
	return e.system.broadcast(cfg, h)
}

func TestAConnectionDuringStartIsRefused(t *testing.T) {
	alice, err := start(t.Context(), loopbackConfig(t), &earlyCaller{call: func(inbox zre.Endpoint) {
		greet(t, inbox, opening(zre.AppendIdentity(nil, ID{1})))
	}})
	send(t, err)
	if refused := alice.Stats().Refused; refused != 1 {
		t.Errorf("%d connections were refused, want 1", refused)
	}
	send(t, alice.Close(t.Context()))
}
