package node

import "testing"

func TestStreamNeedsTheConnectionOfAnEnteredPeer(t *testing.T) {
	s := newScript()
	s.play(t, "start")
	for _, c := range []struct {
		when, input string
		want        bool
	}{
		{"before HELLO", "10ms accepted in2 peer A0000000 remote 10.0.0.2:44000", false},
		{"before ENTER", "10ms read in2 | HELLO seq 1 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann", false},
		{"after ENTER", "20ms up out1 local 10.0.0.1:33000 remote 10.0.0.2:5000", true},
	} {
		s.play(t, c.input)
		if _, _, ok := s.e.Stream(s.now, 2, 2, 1); ok != c.want {
			t.Errorf("Stream reports %v %s", ok, c.when)
		}
	}
	s.play(t, `30ms whisper A0000000 "unread"
		30ms stop`)
	if _, _, ok := s.e.Stream(s.now, 2, 3, 1); ok {
		t.Error("Stream accepts a message while the node stops")
	}
}
