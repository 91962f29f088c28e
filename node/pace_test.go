package node

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

func TestTheWindowFollowsTheRoundTripLatency(t *testing.T) {
	s := losslessScript(t)
	for i, round := range []struct {
		rule string
		sent int
		rtt  time.Duration
		want int
	}{
		{"a full window doubles after a quick answer", 16384, 10 * time.Millisecond, 32768},
		{"a large window that is not used up shrinks", 16384, 10 * time.Millisecond, 28672},
		{"twice the target delay halves it", 28672, 160 * time.Millisecond, 14336},
		{"a small window that is not used up stays", 8000, 10 * time.Millisecond, 14336},
		{"it is at least 1 KiB", 14336, 2 * time.Second, 1024},
		{"the delay of the smallest window is that of the link", 1024, 200 * time.Millisecond, 2048},
		{"the target includes the delay of the link", 2048, 250 * time.Millisecond, 4096},
		{"a quicker answer lowers the target", 4096, 10 * time.Millisecond, 8192},
		{"twice the lower target halves it", 8192, 180 * time.Millisecond, 4096},
	} {
		s.e.Pace(s.now, losslessPeer, round.sent, &s.fx)
		s.effects("")
		s.play(t, fmt.Sprintf("%s read in2 | PING-OK seq %d", s.now.Add(round.rtt), i+2))
		if room := s.e.Pace(s.now, losslessPeer, 0, &s.fx); room != round.want {
			t.Fatalf("%s: there is room for %d bytes, want %d", round.rule, room, round.want)
		}
	}
}

func TestPaceNeedsAnOpenSession(t *testing.T) {
	for _, c := range []struct {
		state, lines string
		peer         zre.ID
	}{
		{"unknown", "", zre.ID{0xB0}},
		{"not entered", `1s heard B0000000 port 5000 from 10.0.0.3
			1s up out3 local 10.0.0.1:33000 remote 10.0.0.3:5000`, zre.ID{0xB0}},
		{"resuming", `1s lost out1 broken "reset"`, losslessPeer},
		{"stopping", `1s meet B0000000 in4 endpoint tcp://10.0.0.3:5000 groups [] status 0 name cat
			1s whisper B0000000 "last"
			1s stop`, zre.ID{0xB0}},
	} {
		s := losslessScript(t)
		s.play(t, c.lines)
		if room := s.e.Pace(s.now, c.peer, 0, &s.fx); room != 0 {
			t.Errorf("%s: there is room for %d bytes", c.state, room)
		}
	}
}
