package node

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestAFlushThatTimesOutCountsLossesAndDecidesMarks(t *testing.T) {
	s := newScript()
	s.play(t, `config slowpeer 1s
		start
		10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1
		1s whisper A0000000 "one"
		1s mark
		1s stop flush
		run 3s`)
	if !s.e.Stopped() {
		t.Fatal("the node has not stopped")
	}
	want := []Unconfirmed{{Peer: zre.ID{0xA0}, Name: "ann", Messages: 1}}
	if got := s.e.Unconfirmed(); !slices.Equal(got, want) {
		t.Errorf("Unconfirmed returns %v, want %v", got, want)
	}
	if _, _, lost := s.e.Totals(); lost != 1 {
		t.Errorf("Totals counts %d lost messages, want 1", lost)
	}
	if !s.marks[0].IsLost() {
		t.Error("the mark of the unconfirmed whisper is not lost")
	}
}
