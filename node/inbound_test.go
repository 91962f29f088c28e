package node

import (
	"fmt"
	"strings"
	"testing"
)

func TestShortConnectionsDoNotHideAMuteOne(t *testing.T) {
	s := newScript()
	s.play(t, `start
		1s accepted in2 peer A0000000 remote 10.0.0.2:44000`)
	for link := 4; link < 400; link += 2 {
		s.outputOf(t, fmt.Sprintf("2s accepted in%d peer B0000000 remote 10.0.0.3:44000", link), fmt.Sprintf(`2s lost in%d "closed"`, link))
	}
	if n := len(s.e.links.awaitingHello); n > 2*maxAwaitingHello {
		t.Errorf("%d connections are kept although only one is open", n)
	}
	if output := s.outputOf(t, "run 32s"); !strings.Contains(output, "31s reset in2: no HELLO") {
		t.Errorf("the mute connection is not closed after Expired:\n%s", output)
	}
}
