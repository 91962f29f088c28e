package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

func TestReadingPausesWhileManyMessagesWaitForEnter(t *testing.T) {
	const (
		accepted = "1s accepted in2 peer A0000000 remote 10.0.0.2:44000"
		hello    = "1s read in2 | HELLO seq 1 endpoint tcp://10.0.0.2:5000 groups [] status 0 name bob"
		many     = "1s flood in2 from 2 count 1024"
		large    = "1s read in2 | WHISPER seq 2 <1048576 bytes>"
		up       = "1s up out1 local 10.0.0.1:33000 remote 10.0.0.2:5000"
	)
	for _, c := range []struct {
		state    string
		commands []string
		want     bool
	}{
		{"unknown link", nil, false},
		{"no HELLO", []string{accepted}, false},
		{"few messages", []string{accepted, hello, "1s flood in2 from 2 count 1023"}, false},
		{"many messages", []string{accepted, hello, many}, true},
		{"many bytes", []string{accepted, hello, large}, true},
		{"the dial has failed", []string{accepted, hello, many, `1s lost out1 "timeout"`}, false},
		{"entered", []string{accepted, hello, many, up}, false},
		{"a later session", []string{accepted, hello, large, up, hello}, false},
	} {
		s := newScript()
		s.outputOf(t, "start")
		s.outputOf(t, c.commands...)
		if got := s.e.ShouldPauseReading(2); got != c.want {
			t.Errorf("%s: ShouldPauseReading reports %v", c.state, got)
		}
	}
}

func TestAllWaitingMessagesTogetherAreLimitedTo64MiB(t *testing.T) {
	c := newCrowd(t, curve.Key{})
	content := [][]byte{make([]byte, 3<<20)}
	for peers := 1; peers <= 22; peers++ {
		in := c.greet(byte(peers), zre.Hello{})
		c.step(&Read{Link: in.Link, Msgs: []zre.Msg{{Kind: zre.KindWhisper, Seq: 2, Content: content}}})
		if got, want := len(c.fx.Closes) > 0, peers == 22; got != want {
			t.Errorf("with %d MiB waiting, a peer is closed: %v, want %v", 3*peers, got, want)
		}
	}
}
