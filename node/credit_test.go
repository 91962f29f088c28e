package node

import (
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// withoutCredit returns an engine whose only peer has granted no credit at 1 s.
func withoutCredit(t *testing.T) (*script, zre.ID) {
	s := newScript()
	s.play(t, `manual-writes
		start
		10ms meet-paths A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1
		1s read out1 | LEADER seq 0 group X-ZYRE-SESSION node credit,0,0`)
	return s, zre.ID{0xA0}
}

func TestAppendDeclinesWhileCreditIsNeeded(t *testing.T) {
	s, ann := withoutCredit(t)
	content := [][]byte{[]byte("text")}
	for _, want := range []bool{false, true} {
		if _, _, n := s.e.AppendAll(s.now, ann, [][][]byte{content}, false); (n == 1) != want {
			t.Errorf("AppendAll accepts %d messages", n)
		}
		if _, _, ok := s.e.Append(ann, content, framing.Size(content), false); ok != want {
			t.Errorf("Append reports %v, want %v", ok, want)
		}
		s.play(t, "1s read out1 | LEADER seq 0 group X-ZYRE-SESSION node unlimited")
	}
}

func TestWhisperThatDelaysOthersHasTheCreditTimeoutOfAShout(t *testing.T) {
	s, ann := withoutCredit(t)
	box := s.e.peers.get(ann).mailbox
	for _, delays := range []bool{false, true} {
		if err := s.e.Do(s.now, &WhisperTo{Peer: ann, DelaysOthers: delays}, &s.fx); !errors.Is(err, ErrSlowPeer) {
			t.Fatal(err)
		}
		if hasDeadline := box.credit.shoutDeadline != mono.Never; hasDeadline != delays {
			t.Errorf("DelaysOthers is %v, and the deadline %v", delays, box.credit.shoutDeadline)
		}
	}
	s.e.shiftDeadlines(time.Minute)
	if c := box.credit; c.refusedAt != s.now.Add(time.Minute) || c.shoutDeadline != c.refusedAt.Add(DefaultSlowPeer) {
		t.Errorf("after a stall of a minute: %+v", c)
	}
}
