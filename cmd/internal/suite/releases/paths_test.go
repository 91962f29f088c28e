//go:build long && unix

package releases

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A protection is how two ends encrypt their connections.
type protection struct {
	name   string
	cipher string // that they must negotiate, or "" without security
	bobEnv string // an environment variable of one end
}

// A layout starts the ends ann and bob, and returns what each must report about its path to the other.
type layout func(m *pathMesh, a, b string) (ann, bob *hosttest.Process, path fields)

// A pathMesh is a mesh of testdata/peer.
type pathMesh struct {
	*mesh
	protection protection
}

// TestPathsBetweenReleases has each of two nodes send topic messages and a stream to the other.
func TestPathsBetweenReleases(t *testing.T) {
	protections := []protection{
		{name: "open"},
		{name: "encrypted", cipher: record.Cipher(record.LocalOffer()[0]).String()},
		{name: "one end without AES", cipher: "chacha20-poly1305", bobEnv: "GODEBUG=cpu.aes=off"},
	}
	layouts := map[string]layout{
		"direct":                   direct,
		"reverse":                  reverse,
		"relay between the others": func(m *pathMesh, a, b string) (_, _ *hosttest.Process, _ fields) { return relayed(m, a, b, b) },
		"relay between mixed ends": func(m *pathMesh, a, b string) (_, _ *hosttest.Process, _ fields) { return relayed(m, a, a, b) },
	}
	t.Parallel()
	for name, start := range layouts {
		for _, p := range protections {
			t.Run(name+","+p.name, func(t *testing.T) {
				bothWays(t, func(m *mesh, a, b string) {
					ann, bob, want := start(&pathMesh{m, p}, a, b)
					want["cipher"] = p.cipher
					m.probe(ann, "bob", want)
					m.probe(bob, "ann", want)
				})
			})
		}
	}
}

func direct(m *pathMesh, a, b string) (ann, bob *hosttest.Process, path fields) {
	ann = m.startPeer(a, "ann", "-no-reverse")
	bob = m.startPeer(b, "bob", "-no-reverse", "-peer="+ann.Endpoint)
	return ann, bob, fields{"path": "direct"}
}

func reverse(m *pathMesh, a, b string) (ann, bob *hosttest.Process, path fields) {
	ann = m.startPeer(a, "ann", "-firewall")
	bob = m.startPeer(b, "bob", "-peer="+ann.Endpoint)
	return ann, bob, fields{"path": "reverse"}
}

func relayed(m *pathMesh, relayProgram, annProgram, bobProgram string) (ann, bob *hosttest.Process, path fields) {
	relay := m.startPeer(relayProgram, "relay", "-relay")
	ann = m.startPeer(annProgram, "ann", "-firewall", "-peer="+relay.Endpoint)
	bob = m.startPeer(bobProgram, "bob", "-firewall", "-peer="+relay.Endpoint)
	return ann, bob, fields{"path": "relay", "relay": relay.ID}
}

// startPeer starts the test peer that belongs to a program, and waits until its node is ready.
func (m *pathMesh) startPeer(program, name string, args ...string) *hosttest.Process {
	m.Helper()
	args = append(args, "-name="+name)
	if m.protection.cipher != "" {
		args = append(args, "-secret=the passphrase of this test")
	}
	cmd := m.command(program+peerSuffix, args...)
	if name == "bob" && m.protection.bobEnv != "" {
		cmd.Env = append(cmd.Env, m.protection.bobEnv)
	}
	p := hosttest.StartWithInput(m.T, cmd)
	p.AwaitReady()
	return p
}

// probe has a test peer check topics and streams with another, and compares what it reports.
func (m *mesh) probe(from *hosttest.Process, to string, want fields) {
	m.Helper()
	fmt.Fprintln(from.In, to)
	if got := from.Expect(fields{"type": "PROBED"}); !got.Has(want) {
		m.Errorf("to %s: got %v, want %v", to, got, want)
	}
}
