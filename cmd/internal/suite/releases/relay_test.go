//go:build long && unix

package releases

import (
	"maps"
	"slices"
	"testing"
)

// withRelays runs a test in a mesh that contains a relay, and in which every other node is
// a relay too. Releases without relays ignore the variable.
func withRelays(test func(m *mesh, a, b string)) func(m *mesh, a, b string) {
	return func(m *mesh, a, b string) {
		m.env = []string{"ZYRE_RELAY=1"}
		m.join(current, "listen", "--name=relay")
		test(m, a, b)
	}
}

func TestFilesBetweenReleasesWithRelays(t *testing.T) { bothWays(t, "publish", withRelays(sendFiles)) }

func TestLogBetweenReleasesWithRelays(t *testing.T) { bothWays(t, "log", withRelays(collectLog)) }

// A relay introduces current nodes to each other. A release without relays sees only the nodes
// that it would see without one, and receives no message about the others.
func TestReleasesAreNotIntroduced(t *testing.T) {
	test := func(m *mesh, old string) {
		relay := m.join(current, "listen", "--name=relay", "--relay")
		toRelay := slices.Clone(m.flags)
		released := m.join(old, "listen", "--name=released")
		toReleased := slices.Delete(slices.Clone(m.flags), len(toRelay)-1, len(toRelay))
		released.Expect(fields{"type": "ENTER", "peer": relay.ID})

		m.flags = toRelay
		one := m.keep(current, "listen")
		two := m.keep(current, "listen")
		one.Expect(fields{"type": "ENTER", "peer": two.ID})

		// The introductions are over, so nothing may come before a node that dials directly.
		m.flags = toReleased
		m.start(old, "whisper", "released", "hello", "--name=visitor", wait).Finish()
		for _, want := range []string{"ENTER", "WHISPER"} {
			if got := released.Expect(fields{}); !got.Has(fields{"type": want, "name": "visitor"}) {
				m.Fatalf("got %v, want %s of the visitor", got, want)
			}
		}
	}
	t.Run("open", func(t *testing.T) { eachReleaseWithout(t, "relay", "listen", test) })
	t.Run("encrypted", func(t *testing.T) {
		eachReleaseWithout(t, "relay", "listen", func(m *mesh, old string) {
			m.encrypt()
			test(m, old)
		})
	})
}

// Applications see the headers of their peers, so new features are announced in the handshake.
func TestReleasesSeeNoNewHeaders(t *testing.T) {
	eachRelease(t, "same headers", func(m *mesh, old string) {
		m.env = []string{"ZYRE_RELAY=1"}
		observer := m.join(old, "listen")
		headersOf := func(program string, args []string) []string {
			p := m.keep(program, args...)
			defer p.Kill()
			headers, _ := observer.Expect(fields{"type": "ENTER", "peer": p.ID})["headers"].(map[string]any)
			return slices.Sorted(maps.Keys(headers))
		}
		m.write("file", []byte("content"))
		for _, args := range [][]string{{"listen"}, {"receive", "inbox"}, {"publish", "file", "--stay"}, {"log", "tail"}} {
			want := headersOf(old, args)
			if got := headersOf(current, args); !slices.Equal(got, want) {
				m.Errorf("%v sends the headers %q, and %q in the release", args, got, want)
			}
		}
	})
}
