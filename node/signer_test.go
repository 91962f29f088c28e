package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

func signedByAnn(token, counter uint64) *preamble.Preamble {
	m := &preamble.Preamble{Kind: preamble.Listener, From: zre.ID{0xA0}, Port: 7001, Counter: counter}
	m.Sign(token)
	return m
}

// A peer that has not sent a token yet must not be authenticated with the empty one.
func TestAPreambleNeedsASessionToken(t *testing.T) {
	s := newScript()
	s.play(t, `start
		0s addrs 10.0.0.1/24
		10ms heard A0000000 port 5000 from 10.0.0.2`)
	if s.e.VerifyPreamble(signedByAnn(0, 1)) {
		t.Error("a preamble is accepted before the peer's HELLO")
	}
}

func TestAPreambleStaysUsedWhenTheSessionResumes(t *testing.T) {
	s := newScript()
	s.play(t, `start
		0s addrs 10.0.0.1/24
		10ms meet-paths A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
	if !s.e.VerifyPreamble(signedByAnn(0xa1, 1)) {
		t.Fatal("the first preamble is refused")
	}
	s.play(t, `20ms accepted in4 peer A0000000 remote 10.0.0.2:44001
		20ms read in4 | HELLO seq 1 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,3,97f82e30c03bc0b,0,0,0,0 X-ZYRE-ACKS=1`)
	if s.e.VerifyPreamble(signedByAnn(0xa1, 1)) {
		t.Error("a replayed preamble is accepted")
	}
	if !s.e.VerifyPreamble(signedByAnn(0xa1, 2)) {
		t.Error("the next preamble is refused")
	}
}
