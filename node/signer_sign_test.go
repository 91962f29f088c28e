package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

func TestSignPreambleUsesTheTokenOfOurHello(t *testing.T) {
	const token = 0x97f82e30c03bc0b // the first one of every script
	s := newScript()
	s.play(t, `start
		10ms meet-paths A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
	var last uint64
	for range 2 {
		m := &preamble.Preamble{Kind: preamble.Listener, Port: 7001}
		if !s.e.SignPreamble(zre.ID{0xA0}, m) {
			t.Fatal("the preamble is not signed")
		}
		if m.From != s.e.cfg.ID {
			t.Errorf("the sender is %s, want this node", m.From)
		}
		if m.Counter <= last {
			t.Errorf("the counter is %d after %d", m.Counter, last)
		}
		if !m.SignedWith(token) {
			t.Error("the signature does not match the token")
		}
		last = m.Counter
	}
}

func TestSignPreambleNeedsASession(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann
		20ms heard B0000000 port 5000 from 10.0.0.3
		30ms lost out3 refused`)
	for name, id := range map[string]zre.ID{"a third-party": {0xA0}, "an unreachable": {0xB0}, "an unknown": {0xC0}} {
		if s.e.SignPreamble(id, new(preamble.Preamble)) {
			t.Errorf("a preamble is signed for %s peer", name)
		}
	}
}

// A peer that restarts with the same ID counts from 1 again.
func TestANewTokenRestartsThePreambleCounter(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet-paths A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
	if !s.e.VerifyPreamble(signedByAnn(0xa1, 1)) {
		t.Fatal("the first preamble is refused")
	}
	s.play(t, `3s accepted in4 peer A0000000 remote 10.0.0.2:44001
		3s read in4 | HELLO seq 1 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a2,1,0,0 X-ZYRE-ACKS=1`)
	if !s.e.VerifyPreamble(signedByAnn(0xa2, 1)) {
		t.Error("the first preamble with the new token is refused")
	}
}
