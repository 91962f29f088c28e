package node

import "testing"

func TestMaxMessageIsTheLowerOfBothLimits(t *testing.T) {
	for announced, want := range map[string]int{
		"1000,8":                 1000,
		"999999999,8":            DefaultMessage,
		"0,8":                    DefaultMessage,
		"-5,8":                   DefaultMessage,
		"nonsense":               DefaultMessage,
		"99999999999999999999,8": DefaultMessage,
	} {
		s := newScript()
		s.outputOf(t, "start", "10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name bob X-ZYRE-LIMITS="+announced)
		if got := s.e.MaxMessage(losslessPeer); got != want {
			t.Errorf("the peer announces %s: MaxMessage is %d, want %d", announced, got, want)
		}
	}
	if got := losslessScript(t).e.MaxMessage(strangerPeer); got != 0 {
		t.Errorf("MaxMessage of an unknown peer is %d", got)
	}
}
