package node

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// Resent messages may exceed the limits of the queue, but only until they are written.
func TestResentBytesDoNotOverflowTheQueue(t *testing.T) {
	const whispers = 20
	s := newScript()
	s.cfg.Limits = Limits{QueueBytes: 100, Message: 100}
	s.play(t, `start
		10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
	for range whispers {
		s.play(t, "20ms whisper A0000000 <90 bytes>")
	}
	s.play(t, `manual-writes
		30ms lost out1 broken "reset"
		40ms up out3 local 10.0.0.1:33001 remote 10.0.0.2:5000 peer A0000000`)
	info, ok := s.e.Peer(zre.ID{0xA0})
	if !ok {
		t.Fatal("the resent messages have ended the session")
	}
	if _, got, _ := s.e.Totals(); got != whispers {
		t.Errorf("Totals reports %d retransmitted messages, want %d", got, whispers)
	}

	s.play(t, fmt.Sprintf("50ms wrote out3 msgs %d bytes %d", info.QueuedMsgs, info.QueuedBytes))
	for i := range 100 {
		s.play(t, fmt.Sprint("60ms read in2 | PING seq ", 2+i))
	}
	if _, ok := s.e.Peer(zre.ID{0xA0}); ok {
		t.Error("100 queued answers do not overflow the queue")
	}
}
