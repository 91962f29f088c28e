package node

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

var losslessPeer = zre.ID{0xA0}

// outputOf runs commands of TestScripts, and returns their output.
func (s *script) outputOf(t *testing.T, commands ...string) (output string) {
	for _, command := range commands {
		output += s.do(enginetest.Read(t, command))
	}
	return output
}

// losslessScript returns a script whose engine has a lossless session with losslessPeer on out1 and in2.
func losslessScript(t *testing.T) *script {
	s := &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Seed: 1}}
	s.outputOf(t, "start",
		"10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name bob X-ZYRE-SESSION=b0b,1,0,0 X-ZYRE-ACKS=1")
	return s
}

// The connection writes from the memory of the ledger, which an early acknowledgment must not recycle.
func TestAnAcknowledgedMessageIsKeptUntilItIsWritten(t *testing.T) {
	s := losslessScript(t)
	s.outputOf(t, "manual-writes", `20ms whisper A0000000 "one"`, "30ms read out1 | LEADER seq 0 group X-ZYRE-SESSION node ack,1")
	b := s.e.links.sessionPeer(2).mailbox
	if b.unacked() != 0 || b.ledger.kept.Len() != 1 {
		t.Fatalf("before the write, %d messages are unacknowledged and %d kept, want 0 and 1", b.unacked(), b.ledger.kept.Len())
	}
	s.e.Step(s.now, &Wrote{Link: 1, Msgs: 1, Bytes: b.queue.bytes}, new(Effects))
	if kept := b.ledger.kept.Len(); kept != 0 {
		t.Errorf("after the write, %d messages are kept", kept)
	}
}

func TestExitCountsTheMessagesOfUnacknowledgedBatches(t *testing.T) {
	for acked, want := range map[string]string{"0": "lost 18\n", "1": "lost 8\n", "2": "lost 3\n"} {
		s := losslessScript(t)
		for _, batch := range []int{10, 5, 3} {
			whisper := &WhisperTo{Peer: losslessPeer, Content: [][]byte{[]byte("batch")}, Batch: batch}
			if err := s.e.Do(s.now, whisper, new(Effects)); err != nil {
				t.Fatal(err)
			}
		}
		output := s.outputOf(t, "30ms read out1 | LEADER seq 0 group X-ZYRE-SESSION node ack,"+acked, "run 60s")
		if !strings.Contains(output, want) {
			t.Errorf("after %s acknowledged whispers, want an EXIT with %sgot:\n%s", acked, want, output)
		}
	}
}
