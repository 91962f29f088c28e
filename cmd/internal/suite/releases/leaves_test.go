//go:build long && unix

package releases

import (
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestLeavesWithAReleasedGateway(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		m.env = []string{"ZYRE_RELAY=1"}
		gateway := m.join(old, "listen", "--name=gateway")
		m.env = []string{"ZYRE_LEAF=1"}
		leaf := m.keep(current, "listen")
		leaf.Expect(fields{"type": "ENTER", "peer": gateway.ID})
		m.start(current, "whisper", "gateway", "hello", "--name=sensor", wait).Finish()
		gateway.Expect(fields{"type": "WHISPER", "name": "sensor"})

		gateway.Kill()
		if got := leaf.Expect(fields{}); !got.Has(fields{"peer": gateway.ID}) {
			m.Fatalf("the leaf reports %v, want only the gateway's exit", got)
		}
	})
}

// TestLeavesBetweenReleases has a gateway that runs a, one leaf of each program, and commands that run b.
func TestLeavesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		gateway := m.join(a, "listen", "--name=gateway", "--relay")
		toGateway := slices.Clone(m.flags)
		first := m.join(b, "listen", "--name=first", "--leaf")
		second := m.keep(a, "listen", "--name=second", "--leaf") // it also dials the first
		leaves := map[string]*hosttest.Process{"first": first, "second": second}
		for _, leaf := range leaves {
			m.expectEnter(leaf, "gateway")
		}

		// The gateway introduces the leaves to a command, and never to each other.
		m.flags = toGateway
		for name, leaf := range leaves {
			m.start(b, "whisper", name, "hello", "--name=laptop", wait).Finish()
			m.expectEnter(leaf, "laptop")
			leaf.Expect(fields{"type": "WHISPER", "frames": []string{"hello"}})
		}

		m.start(b, "whisper", "gateway", "21.5", "--name=sensor", "--leaf", wait).Finish()
		gateway.Expect(fields{"type": "WHISPER", "name": "sensor", "frames": []string{"21.5"}})
		gateway.Kill()
		for name, leaf := range leaves {
			for got := leaf.Expect(fields{}); !got.Has(fields{"type": "EXIT", "peer": gateway.ID}); got = leaf.Expect(fields{}) {
				if got["name"] != "laptop" && got["name"] != "gateway" {
					m.Errorf("the %s leaf reports %v", name, got)
				}
			}
		}
	})
}

// TestBeaconRequestsBetweenReleases has a gateway that runs a, and a leaf that runs b. The test times out before
// the gateway's next regular beacon.
func TestBeaconRequestsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		gateway := m.keep(a, "listen", "--name=gateway", "--interval=5m")
		time.Sleep(2 * time.Second) //nolint:forbidigo // No event shows that a node has stopped repeating its first beacon.
		m.keep(b, "listen", "--name=sensor", "--leaf")
		m.expectEnter(gateway, "sensor")
	})
}

// expectEnter checks the name in the next ENTER that a node prints.
func (m *mesh) expectEnter(p *hosttest.Process, name string) {
	m.Helper()
	if got := p.Expect(fields{"type": "ENTER"}); got["name"] != name {
		m.Errorf("got %v, want the ENTER of %s", got, name)
	}
}
