package node

import (
	"errors"
	"fmt"
	"slices"
	"testing"
)

func TestAJoinThatDoesNotFitIntoHelloChangesNothing(t *testing.T) {
	s := newScript()
	for i := range DefaultGroups {
		s.cfg.Groups = append(s.cfg.Groups, fmt.Sprint(i))
	}
	s.play(t, `start
		10ms meet A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann`)
	var fx Effects
	if err := s.e.Do(s.now, &JoinGroup{Group: "extra"}, &fx); !errors.Is(err, ErrTooLarge) {
		t.Fatalf("joining one group too many returns %v, want ErrTooLarge", err)
	}
	if slices.Contains(s.e.Groups(), "extra") {
		t.Error("the node is in the group that it could not join")
	}
	if err := s.e.Do(s.now, &LeaveGroup{Group: "0"}, &fx); err != nil {
		t.Fatal(err)
	}
	// The status counts 1024 joins and one leave, modulo 256.
	if got, want := fx.String(), "send out1 LEAVE seq 2 group 0 status 1\n"; got != want {
		t.Errorf("the peer is sent %q, want %q", got, want)
	}
}
