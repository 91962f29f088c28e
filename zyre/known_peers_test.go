package zyre

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
)

// knows waits until the file has these lines, in this order.
func knows(t *testing.T, file string, lines ...string) {
	t.Helper()
	var text []byte
	for range 30 {
		text, _ = os.ReadFile(file)
		if string(text) == strings.Join(lines, "") {
			return
		}
		<-time.After(100 * time.Millisecond)
	}
	t.Errorf("%s says\n%swant\n%s", file, text, strings.Join(lines, ""))
}

func knownLine(id ID, c *curve.Cert, name string) string {
	return fmt.Sprintln(id, c.PublicKey(), name)
}

// The first owner of an ID keeps it while it is offline, and when the other node restarts.
func TestKnownPeersKeepTheirIDs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		file := filepath.Join(t.TempDir(), "known")
		a, b, e := newCert(t), newCert(t), newCert(t)
		remembers := Config{Name: "alice", Security: &Security{Cert: a, Known: file}}
		bobs := Config{Name: "bob\x1b[2J", ID: ID{0xB0}, Security: &Security{Cert: b, Allow: AllowAny}}
		evil := Config{Name: "eve", ID: ID{0xB0}, Security: &Security{Cert: e, Allow: AllowAny}}

		alice := l.start(t, remembers)
		bob := l.start(t, bobs)
		awaitConnected(t, alice, bob)
		knows(t, file, knownLine(bobs.ID, b, "bob?[2J"))
		if info, err := os.Stat(file); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
			t.Errorf("%v, %v", info.Mode(), err)
		}
		send(t, bob.Close(t.Context()))
		awaitEvent(t, alice, Exit, bob)
		<-time.After(time.Minute)

		eve := l.start(t, evil)
		strangers(t, alice, eve)
		if s := alice.Stats(); s.OtherKey == 0 {
			t.Errorf("%+v", s)
		}
		send(t, alice.Close(t.Context()))
		alice = l.start(t, remembers)
		strangers(t, alice, eve)
		send(t, eve.Close(t.Context()))

		bob = l.start(t, bobs)
		awaitConnected(t, alice, bob)
		if s := alice.Stats(); s.OtherKey == 0 {
			t.Errorf("%+v", s)
		}
		// A user deletes the line: the ID is free again.
		send(t, bob.Close(t.Context()))
		awaitEvent(t, alice, Exit, bob)
		send(t, os.WriteFile(file, []byte("# nobody"), 0o600))
		<-time.After(2 * time.Second)
		eve = l.start(t, evil)
		awaitConnected(t, alice, eve)
		knows(t, file, "# nobody\n", knownLine(bobs.ID, e, "eve"))
	})
}

// A connection that claimed an ID before its peer entered is checked against the file,
// too.
func TestEarlyConnectionsClaimTheirID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		file := filepath.Join(t.TempDir(), "known")
		alice := l.start(t, Config{Name: "alice", Security: &Security{Known: file}})
		eve := &attacker{l.stranger(t, nil), newCert(t)}
		c := eve.connects(t, alice, ID{0xB0})
		synctest.Wait()
		bob := l.start(t, Config{Name: "bob", ID: ID{0xB0}, Security: &Security{Allow: AllowAny}})
		strangers(t, alice, bob)
		knows(t, file) // a peer that never enters is not saved
		c.Close()
		awaitConnected(t, alice, bob) // and its claim ends with its connection
		if n := len(bob.auth.listed); n != 0 {
			t.Errorf("a node that lets in any key keeps %d", n)
		}
	})
}

func TestKnownRestrictsAllowedPeers(t *testing.T) {
	b := newCert(t)
	id := ID{0xB0}
	for _, tt := range []struct {
		name  string
		knows *curve.Cert // the certificate whose key is in the file
		alice Security
		meet  bool
	}{
		{"the key is the known one", b, Security{Allow: AllowAny}, true},
		{"the key is another one", newCert(t), Security{Allow: AllowAny}, false},
		{"the key is another one, and listed", newCert(t), Security{Allow: list(t, b)}, false},
		{"the key is the known one, and not listed", b, Security{Allow: list(t)}, false},
		{"the callback learns that it is known", b, Security{Authorize: func(c Candidate) error {
			if !c.Known {
				return errors.New("not known")
			}
			return nil
		}}, true},
		{"the callback learns that it is not", newCert(t), Security{Authorize: func(c Candidate) error {
			if c.Known {
				t.Error("known with another key")
			}
			return nil
		}}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLAN()
				file := filepath.Join(t.TempDir(), "known")
				send(t, os.WriteFile(file, []byte(knownLine(id, tt.knows, "bob")), 0o600))
				tt.alice.Known = file
				alice := l.start(t, Config{Name: "alice", Security: &tt.alice})
				bob := l.start(t, Config{Name: "bob", ID: id, Security: &Security{Cert: b, Allow: AllowAny}})
				if tt.meet {
					awaitConnected(t, alice, bob)
				} else {
					strangers(t, alice, bob)
				}
				knows(t, file, knownLine(id, tt.knows, "bob"))
			})
		})
	}
}

// Peers keep their IDs if the file breaks while the node runs.
func TestKnownFileBecomesUnreadable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		file := filepath.Join(t.TempDir(), "known")
		b, c := newCert(t), newCert(t)
		alice := l.start(t, Config{Name: "alice", Security: &Security{Known: file}})
		peer := func(id ID, own *curve.Cert) Config {
			return Config{Name: "peer", ID: id, Security: &Security{Cert: own, Allow: AllowAny}}
		}
		bob := l.start(t, peer(ID{0xB0}, b))
		awaitEvent(t, alice, Enter, bob)
		knows(t, file, knownLine(bob.ID(), b, "peer"))
		synctest.Wait() // The node must not see the empty file in the middle of the write.
		send(t, os.WriteFile(file, []byte("junk\n"), 0o600))
		carol := l.start(t, peer(ID{0xCA}, c))
		awaitEvent(t, alice, Enter, carol)
		<-time.After(3 * time.Second)
		knows(t, file, "junk\n") // a user may have edited it
		send(t, bob.Close(t.Context()))
		send(t, carol.Close(t.Context()))
		awaitEvent(t, alice, Exit, carol)
		for _, id := range []ID{{0xB0}, {0xCA}} {
			eve := l.start(t, peer(id, newCert(t)))
			strangers(t, alice, eve)
			send(t, eve.Close(t.Context()))
		}
		send(t, os.WriteFile(file, nil, 0o600))
		knows(t, file, knownLine(ID{0xCA}, c, "peer"))
	})
}

func TestInvalidKnownFilesAreRejected(t *testing.T) {
	id, key := strings.Repeat("A0", 16), newCert(t).String()
	good := id + " " + key + " name\n"
	for _, tt := range []struct{ text, want string }{
		{good + "\n# note\n" + key + " " + id + "\n", "line 4"},
		{good + good, "line 2: A0A0A0A0A0A0A0A0A0A0A0A0A0A0A0A0 is listed twice"},
		{good[:40], "line 1"},
		{id + "\n", "line 1"},
		{"\x00\x01\x02", "line 1 contains an invalid character"},
		{good + id + " " + key + " Jos\xe9\n", "line 2 contains an invalid character"},
		{strings.Repeat("#", 4<<20+1), "larger than 4194304 bytes"},
	} {
		file := filepath.Join(t.TempDir(), "known")
		send(t, os.WriteFile(file, []byte(tt.text), 0o600))
		n, err := Start(t.Context(), Config{Interface: "lo", BeaconPort: -1, Security: &Security{Known: file}})
		if err == nil {
			_ = n.Close(t.Context())
		}
		if err == nil || !strings.Contains(err.Error(), tt.want) || !strings.Contains(err.Error(), file) {
			t.Errorf("%.40q: %v", tt.text, err)
		}
		if text, _ := os.ReadFile(file); string(text) != tt.text {
			t.Errorf("%.40q was overwritten", tt.text)
		}
	}
}
