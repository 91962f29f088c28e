//go:build long && linux

package networks

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// TestRestrictedNodeStaysOut runs a restricted node beside an unrestricted one, on a host that
// drops incoming TCP. Only the unrestricted node may get in, although both name a relay.
func TestRestrictedNodeStaysOut(t *testing.T) {
	for name, restriction := range map[string][]string{
		"listenOnLoopback":    {"--listen", "127.0.0.1:0"},
		"listenOnOtherSubnet": {"--listen", "10.2.0.1:0"},
		"interfaceLoopback":   {"--interface", "lo"},
		"interfaceOther":      {"--interface", "eth1"},
		"noReverse":           {"--no-reverse"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			a, b, lan := twoHosts(l)
			a.plug("eth1", l.subnet(), "10.2.0.1/24")
			a.firewall(dropTCP)
			relayHost := l.host("relay").plug("eth0", lan, "10.1.0.3/24")
			relayHost.listenOnPort()
			a.peer(relayHost, "10.1.0.3")
			relay := relayHost.startReady("listen", "--relay")
			outsider := b.startReady("listen")

			restricted := a.startReady(slices.Concat([]string{"listen", "--name", "restricted"}, restriction)...)
			control := a.startReady("listen", "--name", "control")
			// The control node starts later, so by the time it has connected, the restricted node has had its chance. A
			// new node then gives it another.
			l.expectEnter(relay, "control", "restricted")
			l.expectEnter(outsider, "control", "restricted")
			newcomer := b.startReady("listen", "--name", "newcomer", "--for", "5s")
			l.expectNoEnter(newcomer, "restricted")

			stop(control)
			for _, p := range []*hosttest.Process{restricted, relay, outsider} {
				p.Signal(os.Interrupt)
			}
			l.expectNoEnter(restricted, "relay", "b", "newcomer")
			l.expectNoEnter(relay, "restricted")
			l.expectNoEnter(outsider, "restricted")
		})
	}
}

// nextEnter returns the name of the next peer that enters, or false if the command has exited.
func (l *lab) nextEnter(p *hosttest.Process) (name string, ok bool) {
	for p.Lines.Scan() {
		var event struct{ Type, Name string }
		l.must(json.Unmarshal(p.Lines.Bytes(), &event))
		if event.Type == "ENTER" {
			return event.Name, true
		}
	}
	return "", false
}

// expectEnter reads events until the wanted peer enters. The forbidden one must not come first.
func (l *lab) expectEnter(p *hosttest.Process, wanted, forbidden string) {
	l.Helper()
	for {
		name, ok := l.nextEnter(p)
		switch {
		case !ok:
			l.Fatalf("%v has exited without seeing %s", p.Cmd, wanted)
		case name == forbidden:
			l.Fatalf("%v sees %s", p.Cmd, name)
		case name == wanted:
			return
		}
	}
}

// expectNoEnter reads events until the command exits. None of the forbidden peers may enter.
func (l *lab) expectNoEnter(p *hosttest.Process, forbidden ...string) {
	l.Helper()
	for name, ok := l.nextEnter(p); ok; name, ok = l.nextEnter(p) {
		if slices.Contains(forbidden, name) {
			l.Errorf("%v sees %s", p.Cmd, name)
		}
	}
}
