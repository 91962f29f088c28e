package filemq_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zyre"
)

func cert(t *testing.T) *curve.Cert {
	t.Helper()
	c, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestOnlyAuthorizedClientsGetFiles(t *testing.T) {
	server, member, stranger := cert(t), cert(t), cert(t)
	source, inbox := store(), store()
	put(t, source, "f", random(1_500_000))
	s, atServer := serve(t, source, "127.0.0.1:0", func(cfg *filemq.ServerConfig) {
		cfg.Curve = &link.Curve{Cert: server, Authorize: func(c link.Candidate) error {
			if c.Key != member.PublicKey() {
				return errors.New("not a member")
			}
			return nil
		}}
	})
	as := func(own *curve.Cert, of *curve.Cert) func(*filemq.ClientConfig) {
		return func(cfg *filemq.ClientConfig) { cfg.Curve, cfg.PeerKey = &link.Curve{Cert: own}, of.PublicKey() }
	}
	for name, with := range map[string]func(*filemq.ClientConfig){
		"a stranger": as(stranger, server), "the wrong key": as(member, stranger), "nothing": nil,
	} {
		_, w := connect(t, s.Addr().String(), store(), with)
		ev := w.until("refusal", func(ev *filemq.Event) bool { return ev.Kind == filemq.Disconnected })
		if ev.Reason == "" {
			t.Errorf("%s: %+v", name, ev)
		}
	}
	_, w := connect(t, s.Addr().String(), inbox, as(member, server))
	if ev := w.kind(filemq.Delivered, "/photos/f"); ev.Key != server.PublicKey() {
		t.Errorf("delivered by %s", ev.Key)
	}
	if ev := atServer.kind(filemq.Sent, "/photos/f"); ev.Key != member.PublicKey() {
		t.Errorf("sent to %s", ev.Key)
	}
	w.same(inbox, source)
}

func TestInvalidConfigurations(t *testing.T) {
	for name, cfg := range map[string]filemq.ServerConfig{
		"slash":   {Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "photos", Source: store()}}},
		"overlap": {Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/a", Source: store()}, {Path: "/a/b", Source: store()}}},
		"Source":  {Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/a"}}},
		"nowhere": {Listen: "nowhere"},
	} {
		if _, err := filemq.Serve(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, cfg := range map[string]filemq.ClientConfig{
		"endpoint": {Endpoint: "127.0.0.1"},
		"PeerKey":  {Endpoint: "tcp://127.0.0.1:1", Curve: &link.Curve{Cert: cert(t)}},
	} {
		if _, err := filemq.Connect(cfg); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	c, _ := connect(t, "127.0.0.1:1", store(), nil)
	_ = c.Close(t.Context())
	if err := c.Subscribe("/b", store()); !errors.Is(err, filemq.ErrClosed) {
		t.Errorf("subscribed when closed: %v", err)
	}
}

// If a node revokes the key of a client, a server with the security of that node closes
// the client's connection.
func TestRevokedClientsAreClosed(t *testing.T) {
	node, err := zyre.Start(t.Context(), zyre.Config{
		Interface: "lo", BeaconPort: -1, Listen: "127.0.0.1:0", Security: &zyre.Security{Allow: zyre.AllowAny},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close(context.Background()) })
	source, own := store(), cert(t)
	put(t, source, "f", random(1000))
	s, atServer := serve(t, source, "127.0.0.1:0", func(cfg *filemq.ServerConfig) { cfg.Curve = node.Curve() })
	_, w := connect(t, s.Addr().String(), store(), func(cfg *filemq.ClientConfig) {
		cfg.Curve, cfg.PeerKey = &link.Curve{Cert: own}, node.Curve().Cert.PublicKey()
	})
	w.kind(filemq.Delivered, "/photos/f")
	node.Revoke(own.PublicKey())
	gone := func(ev *filemq.Event) bool { return ev.Kind == filemq.Disconnected }
	w.until("end at the client", gone)
	if ev := atServer.until("end at the server", gone); !strings.Contains(ev.Reason, link.ErrUnauthorized.Error()) {
		t.Errorf("the server says %q", ev.Reason)
	}
}
