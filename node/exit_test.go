package node

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestExitReportsAndCountsUnconfirmedMessages(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann
		1s whisper A0000000 "one"
		1s whisper A0000000 "two"`)
	var fx Effects
	s.e.Step(s.now, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindGoodbye, Seq: 2}}}, &fx)
	if !slices.Equal(fx.Unconfirmed, []zre.ID{{0xA0}}) {
		t.Errorf("Unconfirmed lists %v, want the peer that has exited", fx.Unconfirmed)
	}
	if _, _, lost := s.e.Totals(); lost != 2 {
		t.Errorf("Totals counts %d lost messages, want 2", lost)
	}
}

func TestAKnownPeerHasNoGroupsOrSilenceAfterItsExit(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [G] status 1 name ann
		7s lost in2 "EOF"
		run 9s`)
	known := s.e.Known()
	if len(known) != 1 || known[0].Entered {
		t.Fatalf("want one peer that has exited, got %+v", known)
	}
	if len(known[0].Groups) != 0 {
		t.Errorf("the peer is still in %v", known[0].Groups)
	}
	if known[0].State != StateReady {
		t.Errorf("the peer is still %s", known[0].State)
	}
}
