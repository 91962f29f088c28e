package node

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// strangerPeer is discovered by discoverStranger, and never enters.
var strangerPeer = zre.ID{0xB0}

const discoverStranger = "1s heard B0000000 port 5000 from 10.0.0.3"

func TestMarkWhisperCoversOnlyTheLastWhisper(t *testing.T) {
	s := losslessScript(t)
	s.outputOf(t, discoverStranger, `1s whisper A0000000 "one"`)
	first := s.e.MarkWhisper(s.now, losslessPeer)
	s.outputOf(t, `1s whisper A0000000 "two"`)
	second := s.e.MarkWhisper(s.now, losslessPeer)
	if second.IsLost() {
		t.Error("a message is lost while its session lasts")
	}
	for _, id := range []zre.ID{strangerPeer, {0xC0}} {
		if !s.e.MarkWhisper(s.now, id).IsLost() {
			t.Errorf("a mark for %s, which has no session, is not lost", id)
		}
	}

	s.outputOf(t, "1.1s read out1 | LEADER seq 0 group X-ZYRE-SESSION node ack,1")
	s.e.Step(s.now, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindGoodbye, Seq: 2}}}, &s.fx)
	if first.IsLost() {
		t.Error("the acknowledged message is lost")
	}
	if !second.IsLost() {
		t.Error("the unacknowledged message is not lost after EXIT")
	}
	if !slices.Equal(s.fx.Unconfirmed, []zre.ID{losslessPeer}) {
		t.Errorf("EXIT lists %v as unconfirmed, want the peer", s.fx.Unconfirmed)
	}
}

func TestHasStoppedReadingNeedsAReachablePeer(t *testing.T) {
	const alive = "3.5s read in2 | PING seq 2"
	for _, c := range []struct {
		state    string
		commands []string
		peer     zre.ID
		want     bool
	}{
		{"alive after SlowPeer", []string{alive}, losslessPeer, true},
		{"alive before SlowPeer", []string{"1.5s read in2 | PING seq 2", "run 3.5s"}, losslessPeer, false},
		{"resuming", []string{alive, `3.5s lost out1 broken "reset"`}, losslessPeer, false},
		{"sending, but without reports", []string{`1s whisper A0000000 "one"`, alive}, losslessPeer, false},
		{"not entered", []string{discoverStranger, alive}, strangerPeer, false},
		{"unknown", []string{alive}, strangerPeer, false},
	} {
		s := newScript()
		s.outputOf(t, "config slowpeer 2s", "start",
			"10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name bob X-ZYRE-SESSION=b0b,1,0,0 X-ZYRE-ACKS=1")
		s.outputOf(t, c.commands...)
		if got := s.e.HasStoppedReading(s.now, c.peer, 0); got != c.want {
			t.Errorf("%s: HasStoppedReading reports %v", c.state, got)
		}
	}
}
