package zyre

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

func newCert(t testing.TB) *curve.Cert {
	t.Helper()
	c, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// list writes a file with the keys of certs.
func list(t testing.TB, certs ...*curve.Cert) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "keys")
	var b strings.Builder
	for _, c := range certs {
		fmt.Fprintln(&b, c)
	}
	send(t, os.WriteFile(path, []byte(b.String()), 0o600))
	return path
}

// strangers fails if the nodes connect within a while.
func strangers(t *testing.T, nodes ...*Node) {
	t.Helper()
	<-time.After(4 * time.Second)
	synctest.Wait()
	for _, n := range nodes {
		if peers := n.Peers(); len(peers) > 0 {
			t.Errorf("%s has met %v", n.Name(), peers)
		}
	}
}

func TestJoinAuthorization(t *testing.T) {
	a, b := newCert(t), newCert(t)
	no := errors.New("no")
	quickSecrets := []string{"one secret", "two secrets", "one knows no secret"}
	for _, tt := range []struct {
		name       string
		alice, bob *Security
		meet       bool
	}{
		{"both plain", nil, nil, true},
		{"one plain", &Security{Allow: AllowAny}, nil, false},
		{"anybody", &Security{Allow: AllowAny}, &Security{Allow: AllowAny}, true},
		{"one secret", &Security{Secret: "s"}, &Security{Secret: "s"}, true},
		{"one secret with a mark and a blank", &Security{Secret: "\ufefffive random wörds "}, &Security{Secret: "five random wörds"}, true},
		{"one secret from Windows and from a Mac", &Security{Secret: utf16LE("five random wörds\r\n")}, &Security{Secret: "five random wo\u0308rds"}, true},
		{"two blanks are no common secret", &Security{Secret: " "}, &Security{Secret: "\t"}, false},
		{"two secrets", &Security{Secret: "s"}, &Security{Secret: "t"}, false},
		{"one knows no secret", &Security{Secret: "s"}, &Security{Allow: AllowAny}, false},
		{"listed by both", &Security{Cert: a, Allow: list(t, b)}, &Security{Cert: b, Allow: list(t, a, b)}, true},
		{"listed by one", &Security{Cert: a, Allow: list(t, b)}, &Security{Cert: b, Allow: list(t)}, false},
		{"no secret, but listed", &Security{Cert: a, Secret: "s", Allow: list(t, b)}, &Security{Cert: b, Allow: AllowAny}, true},
		{"another secret, but anybody", &Security{Secret: "s", Allow: AllowAny}, &Security{Secret: "t", Allow: AllowAny}, true},
		{"the callback agrees", &Security{Cert: a, Authorize: func(c Candidate) error {
			if c.Key != b.PublicKey() || c.ID.IsZero() || !c.Addr.IsValid() || c.Secret || c.Listed {
				return fmt.Errorf("%+v", c)
			}
			return nil
		}}, &Security{Cert: b, Allow: AllowAny}, true},
		{"the callback refuses who knows the secret", &Security{Secret: "s", Authorize: func(c Candidate) error {
			if !c.Secret {
				t.Error("asked about one who is refused already")
			}
			return no
		}}, &Security{Secret: "s"}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.alice != nil && tt.alice.Secret != "" && !slices.Contains(quickSecrets, tt.name) {
				long.Only(t) // each passphrase needs a slow key derivation
			}
			synctest.Test(t, func(t *testing.T) {
				l := newLAN()
				alice, bob := l.start(t, Config{Name: "alice", Security: tt.alice}), l.start(t, Config{Name: "bob", Security: tt.bob})
				if !tt.meet {
					strangers(t, alice, bob)
					return
				}
				awaitConnected(t, alice, bob)
				send(t, alice.Whisper(t.Context(), bob.ID(), []byte("hello")))
				until(t, bob, "WHISPER", func(ev *Event) bool { return ev.Kind == Whisper })
			})
		})
	}
}

func TestStaticPeersHaveKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		a, b := newCert(t), newCert(t)
		sec := func(own *curve.Cert) *Security { return &Security{Cert: own, Allow: AllowAny} }
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, Security: sec(b)})
		wrong := l.start(t, Config{Name: "alice", BeaconPort: -1, Security: sec(a), Peers: []string{bob.Endpoints()[0] + "|" + a.String()}})
		strangers(t, wrong, bob)
		alice := l.start(t, Config{Name: "alice", BeaconPort: -1, Security: sec(a)})
		if err := alice.Connect(bob.Endpoints()[0]); err == nil || !strings.Contains(err.Error(), "|key") {
			t.Errorf("without a key: %v", err)
		}
		send(t, alice.Connect(bob.Endpoints()[0]+"|"+b.String()))
		awaitConnected(t, alice, bob)
	})
}

func TestRevokedPeersAreClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		a, b := newCert(t), newCert(t)
		dir := t.TempDir()
		send(t, b.SavePublic(filepath.Join(dir, "bob")))
		var log hosttest.Buffer
		alice := l.start(t, Config{Name: "alice", Security: &Security{Cert: a, Allow: dir},
			Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))})
		bob := l.start(t, Config{Name: "bob", Security: &Security{Cert: b, Allow: AllowAny}})
		awaitConnected(t, alice, bob)
		began := time.Now()
		send(t, os.Rename(filepath.Join(dir, "bob"), filepath.Join(dir, ".bob")))
		if exit := awaitEvent(t, alice, Exit, bob); exit.Reason != ReasonRevoked || time.Since(began) > 2*time.Second {
			t.Errorf("EXIT is %s after %v", &exit, time.Since(began))
		}
		awaitEvent(t, bob, Exit, alice)
		strangers(t, alice, bob)
		// If the list can't be read, its last content applies, and a warning is logged.
		send(t, os.WriteFile(filepath.Join(dir, "junk"), []byte("junk"), 0o600))
		send(t, os.Rename(filepath.Join(dir, ".bob"), filepath.Join(dir, "bob")))
		strangers(t, alice, bob)
		if r := alice.Diagnose(); !r.has("stale-list") {
			t.Errorf("Diagnose does not say that the list is stale: %v", r.Findings)
		}
		if text := log.String(); !strings.Contains(text, "level=WARN") || !strings.Contains(text, "junk") {
			t.Errorf("the log of warnings has %q", text)
		}
		send(t, os.Remove(filepath.Join(dir, "junk")))
		awaitEvent(t, alice, Enter, bob)
		awaitEvent(t, bob, Enter, alice)
		<-time.After(5 * time.Second)
		if r := alice.Diagnose(); r.has("stale-list") {
			t.Errorf("the list is mended, and Diagnose says %v", r.Findings)
		}
	})
}

func TestApplicationCanCallRevoke(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		var mu sync.Mutex
		banned := map[curve.Key]bool{}
		alice := l.start(t, Config{Name: "alice", Security: &Security{Authorize: func(c Candidate) error {
			mu.Lock()
			defer mu.Unlock()
			if banned[c.Key] {
				return errors.New("banned")
			}
			return nil
		}}})
		b := newCert(t)
		bob := l.start(t, Config{Name: "bob", Security: &Security{Cert: b, Allow: AllowAny}})
		awaitConnected(t, alice, bob)
		mu.Lock()
		banned[b.PublicKey()] = true
		mu.Unlock()
		alice.Revoke(b.PublicKey())
		if exit := awaitEvent(t, alice, Exit, bob); exit.Reason != ReasonRevoked {
			t.Errorf("EXIT is %s", &exit)
		}
		awaitEvent(t, bob, Exit, alice)
		strangers(t, alice, bob)
	})
}

// attacker is a member with its own key pair that claims other IDs.
type attacker struct {
	*stranger
	cert *curve.Cert
}

// connects opens a connection to n that claims id.
func (a *attacker) connects(t *testing.T, n *Node, id ID) *link.Conn {
	t.Helper()
	ep, err := zre.ParseEndpoint(n.Endpoints()[0])
	send(t, err)
	c, err := link.Open(a.host.connect(ep), false, link.Config{
		Socket: link.Dealer, Identity: zre.AppendIdentity(nil, id),
		Curve: &link.Curve{Cert: a.cert}, PeerKey: n.auth.cert.PublicKey(),
	})
	send(t, err)
	c.Start(ignorant{})
	t.Cleanup(c.Close)
	return c
}

type ignorant struct{}

func (ignorant) Receive(*link.Conn, *link.Batch) {}
func (ignorant) Wrote(*link.Conn, int, int)      {}
func (ignorant) Closed(*link.Conn, error)        {}

func TestSecurityHidesItsSecret(t *testing.T) {
	s := &Security{Cert: newCert(t), Secret: "do not show me", Allow: "folder"}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
		out := fmt.Sprintf(verb, s) + fmt.Sprintf(verb, *s) + fmt.Sprintf(verb, Config{Security: s})
		if strings.Contains(out, "show") || strings.Contains(out, fmt.Sprintf("%x", "show")) {
			t.Errorf("%s shows %s", verb, out)
		}
	}
	if out := s.String(); !strings.Contains(out, s.Cert.String()) || !strings.Contains(out, "a secret") {
		t.Errorf("says %s", out)
	}
}

// packetFrom returns a beacon that seems to come from n.
func packetFrom(n *Node, b zre.Beacon) (p beacon.Packet) {
	p.Data = b.Append(nil)
	p.From = n.inbox.Addr()
	return p
}
