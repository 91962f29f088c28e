//go:build long && unix

package releases

import "testing"

// withRelays runs a test in a mesh that contains a relay, and in which every other node is
// a relay too.
func withRelays(test func(m *mesh, a, b string)) func(m *mesh, a, b string) {
	return func(m *mesh, a, b string) {
		m.env = []string{"ZYRE_RELAY=1"}
		m.join(current, "listen", "--name=relay")
		test(m, a, b)
	}
}

func TestFilesBetweenReleasesWithRelays(t *testing.T) { bothWays(t, withRelays(sendFiles)) }

func TestLogBetweenReleasesWithRelays(t *testing.T) { bothWays(t, withRelays(collectLog)) }
