//go:build unix

package releases

import "testing"

// A release connects to leaves like to any node. If it is a relay, it also introduces them to each other.
func TestLeavesWithAReleasedGateway(t *testing.T) {
	eachRelease(t, "listen", func(m *mesh, old string) {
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
