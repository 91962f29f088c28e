//go:build long && unix

package releases

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// TestVerifiedBridgesBetweenReleases has an active bridge that runs a, and a successor with a lower ID that runs b. In
// a roster mesh, a bridge yields only to a peer whose ID and key it has seen in a report at the server.
func TestVerifiedBridgesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "gateway")
		hub := fmt.Sprint("127.0.0.1:", hosttest.FreePort(m))
		hosttest.Start(m.T, m.command(current, "bridge", "--hub="+hub))
		startBridge := func(program, member, digit string) *hosttest.Process {
			m.write(member+".id", []byte(strings.Repeat(digit, 32)+"\n"))
			bridge := m.start(program, "bridge", "--site=berlin", "--group=CHAT", "--nats=nats://"+hub, "--roster="+member, "--id-file="+member+".id")
			bridge.Expect(fields{"type": "ACTING"})
			return bridge
		}
		first := startBridge(a, "office", "2")
		successor := startBridge(b, "gateway", "1")
		first.Expect(fields{"type": "STANDBY"})
		successor.Signal(os.Interrupt)
		successor.Finish()
		first.Expect(fields{"type": "ACTING"})
	})
}
