package node

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/framing"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// newScript returns a script for tests that call the engine between its commands.
func newScript() *script {
	return &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Seed: 1}}
}

// play runs one command for each line, and ignores the output.
func (s *script) play(t *testing.T, lines string) {
	t.Helper()
	for line := range strings.Lines(lines) {
		s.do(enginetest.Read(t, strings.TrimSpace(line)))
	}
}

// A sender that kept using the fast paths would add unconfirmed messages, and the session would
// never leave its relay.
func TestAppendDeclinesDuringAHandover(t *testing.T) {
	ann := zre.ID{0xA0}
	content := [][]byte{[]byte("text")}
	s := newScript()
	check := func(when string, want bool) {
		t.Helper()
		if _, _, n := s.e.AppendAll(s.now, ann, [][][]byte{content}); (n == 1) != want {
			t.Errorf("%s: AppendAll accepts %d messages", when, n)
		}
		// Append needs a queue that is not empty, which the first call of AppendAll ensures.
		if _, _, ok := s.e.Append(ann, content, framing.Size(content)); ok != want {
			t.Errorf("%s: Append reports %v, want %v", when, ok, want)
		}
	}
	s.play(t, `start
		0s addrs 10.0.0.1/24
		10ms meet-paths E0000000 in2 endpoint tcp://10.0.0.9:5000 groups [] status 0 name relay X-ZYRE-SESSION=e1,1,0,0
		20ms read in2 | LEADER seq 2 group X-ZYRE-PATHS node peer A0000000000000000000000000000000 - tcp://10.0.0.2:5000
		720ms up out3 local 10.0.0.1:33000 remote 10.0.0.9:5000 peer A0000000 preambles relay E0000000
		730ms accepted in4 peer A0000000 remote 10.0.0.9:44000 relay E0000000
		730ms read in4 | HELLO seq 1 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,3,0,0
		1s whisper A0000000 <200000 bytes>
		1.7s whisper A0000000 "small"`)
	check("before the handover", true)
	s.play(t, "1.8s up out5 local 10.0.0.1:33001 remote 10.0.0.2:5000 peer A0000000 preambles")
	check("during the handover", false)
	s.play(t, "1.82s read in4 | PING-OK seq 2")
	check("after the handover", true)
}
