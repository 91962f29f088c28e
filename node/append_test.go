package node

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// A driver sends what Appended returns, so it must never be left over from a whisper to another peer.
func TestAppendedHasOnlyTheKeptMessagesOfTheLastCall(t *testing.T) {
	ours := zre.ID{0xA0}
	thirdParty := zre.ID{0xB0}
	content := [][]byte{[]byte("text")}
	s := newScript()
	s.play(t, `manual-writes
		start
		10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1
		20ms meet B0000000 in4 endpoint tcp://10.0.0.3:5000 groups [] status 0 name bob
		30ms whisper A0000000 "starts the timer for an acknowledgment"`)
	for name, accepts := range map[string]func(zre.ID) bool{
		"Append": func(to zre.ID) bool {
			_, _, ok := s.e.Append(to, content, len(content[0]), false)
			return ok
		},
		"AppendAll": func(to zre.ID) bool {
			_, _, n := s.e.AppendAll(s.now, to, [][][]byte{content}, false)
			return n == 1
		},
	} {
		for _, to := range []zre.ID{ours, thirdParty} {
			if !accepts(to) {
				t.Fatalf("%s declines a whisper to %s", name, to)
			}
			if isKept := s.e.Appended() != nil; isKept != (to == ours) {
				t.Errorf("after %s to %s, Appended returns %v", name, to, s.e.Appended())
			}
		}
	}
}

func TestAppendAllStartsTheTimeoutOfAnEmptyQueue(t *testing.T) {
	s := newScript()
	s.play(t, `config slowpeer 100ms
		start
		10ms meet A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann
		run 2s`)
	if _, _, n := s.e.AppendAll(s.now, zre.ID{0xA0}, [][][]byte{{[]byte("text")}}, false); n != 1 {
		t.Fatalf("AppendAll accepts %d messages, want 1", n)
	}
	if out := s.do(enginetest.Read(t, "run 3s")); !strings.Contains(out, "2.1s event EXIT A0000000 ann reason overflow") {
		t.Errorf("the peer did not exit after SlowPeer:\n%s", out)
	}
}
