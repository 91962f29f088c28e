package node

import (
	"fmt"
	"strings"
	"testing"
)

func TestALeafListensForOneBeaconInterval(t *testing.T) {
	s := newScript()
	s.outputOf(t, "config leaf", "start", "run 2s")
	if !s.e.Leaves(s.now).IsIncomplete {
		t.Error("discovery is complete before a node with low power must have sent a beacon")
	}
	s.outputOf(t, "run 3s")
	if s.e.Leaves(s.now).IsIncomplete {
		t.Error("discovery is incomplete after 3 s")
	}

	s = newScript()
	s.outputOf(t, "config leaf", "config nobeacon", "start")
	if s.e.Leaves(s.now).IsIncomplete {
		t.Error("a leaf without beacons waits for them")
	}
}

func TestANodeWaitsForAnnouncedLeaves(t *testing.T) {
	s := newScript()
	s.play(t, `start
		1s meet-paths E0000000 in2 endpoint tcp://10.0.0.9:5000 groups [] status 0 name gateway X-ZYRE-LEAVES=3
		1s meet-paths A0000000 in4 endpoint tcp://10.0.0.2:5000 groups [] status 0 name leaf X-ZYRE-LEAF=1`)
	if got, want := s.e.Leaves(s.now), (LeafStatus{Connected: 1, Announced: 3, IsIncomplete: true}); got != want {
		t.Errorf("after the first leaf, the status is %+v, want %+v", got, want)
	}
	s.outputOf(t, "run 4s")
	if s.e.Leaves(s.now).IsIncomplete {
		t.Error("the node still waits for leaves after 3 s without one")
	}
}

// 40 leaves can delay an answer by 160 ms, and half of that is added to the time until EVASIVE.
func TestTimeoutsOfEarlierLeavesGrowWithTheirNumber(t *testing.T) {
	s := newScript()
	s.outputOf(t, "start")
	for i := 1; i <= 40; i++ {
		s.outputOf(t, fmt.Sprintf("10ms meet %02X000000 in%d endpoint tcp://10.0.1.%d:5000 groups [] status 0 name leaf X-ZYRE-LEAF=1", i, 2*i, i))
	}
	if output := s.outputOf(t, "run 5.58s"); strings.Contains(output, "EVASIVE") {
		t.Errorf("leaves are reported too early:\n%s", output)
	}
	if reports := strings.Count(s.outputOf(t, "run 5.6s"), "EVASIVE"); reports != 40 {
		t.Errorf("%d of 40 silent leaves are reported", reports)
	}
}
