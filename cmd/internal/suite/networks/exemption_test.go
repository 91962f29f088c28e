//go:build long && linux

package networks

import (
	"os"
	"testing"
)

// TestLoopbackExemptionKeepsOtherHostsOut runs two receivers with --from on loopback, beside a relay. Only the
// one with --insecure may meet a node on another host.
func TestLoopbackExemptionKeepsOtherHostsOut(t *testing.T) {
	l := newLab(t)
	a, b, _ := twoHosts(l)
	relay := a.startReady("listen", "--relay")
	a.startReady("receive", "in1", "--name", "exempt", "--from", "ann", "--interface", "lo")
	l.expectEnter(relay, "exempt", "")
	stranger := b.startReady("listen")

	a.startReady("receive", "in2", "--name", "control", "--from", "ann", "--interface", "lo", "--insecure")
	l.expectEnter(stranger, "control", "exempt")
	l.expectNoEnter(b.startReady("listen", "--name", "newcomer", "--for", "3s"), "exempt")
	stranger.Signal(os.Interrupt)
	l.expectNoEnter(stranger, "exempt")
}
