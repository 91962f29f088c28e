package node

import (
	"fmt"
	"strings"
	"testing"
)

func TestThe17thAddressReplacesTheLeastRecentlyHeard(t *testing.T) {
	s := newScript()
	s.outputOf(t, "start")
	for i := 1; i <= 16; i++ {
		s.outputOf(t, fmt.Sprintf("%dms heard A0000000 port 5000 from 10.0.%d.2", i, i))
	}
	known := s.outputOf(t, "20ms heard A0000000 port 5000 from 10.0.1.2", "21ms heard A0000000 port 5000 from 10.0.17.2", "known")
	for i := 1; i <= 17; i++ {
		if got, want := strings.Contains(known, fmt.Sprintf("heard 10.0.%d.2:", i)), i != 2; got != want {
			t.Errorf("address %d is known: %v, want %v", i, got, want)
		}
	}
}

// The engine forgets the ports of peers that have left once there are a few hundred.
func TestAnEndpointStaysTakenWhileOtherPeersComeAndGo(t *testing.T) {
	s := newScript()
	s.outputOf(t, "start", "1s heard A0000000 port 5000 from 10.0.0.2", "1s lost out1 refused")
	for port := 6000; port < 6300; port++ {
		s.outputOf(t, fmt.Sprintf("1s heard B0000000 port %d from 10.0.0.3", port), "1s heard B0000000 port 0 from 10.0.0.3")
	}
	if output := s.outputOf(t, "1s heard C0000000 port 5000 from 10.0.0.2"); !strings.Contains(output, "A0000000 another node is using") {
		t.Errorf("a new node at the endpoint does not replace the old one:\n%s", output)
	}
}
