package node

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

func TestAPeerThatAgainGrantsNoCreditDelaysAShoutLess(t *testing.T) {
	s := newScript()
	s.play(t, `config slowpeer 1s
		start
		10ms meet-paths A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [G] status 1 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1
		15ms meet B0000000 in4 endpoint tcp://10.0.0.3:5000 groups [G] status 1 name carol
		20ms read out1 | LEADER seq 0 group X-ZYRE-SESSION node credit,0,0
		30ms shout G "one"
		1.2s meet-paths A0000000 in6 endpoint tcp://10.0.0.2:5000 groups [G] status 1 name ann X-ZYRE-SESSION=a2,1,0,0 X-ZYRE-ACKS=1
		1.2s read out5 | LEADER seq 0 group X-ZYRE-SESSION node credit,0,0
		2.65s shout G "two"`)
	if out := s.do(enginetest.Read(t, "run 4s")); !strings.Contains(out, "2.75s event EXIT A0000000 ann reason overflow") {
		t.Errorf("the peer did not exit after a tenth of SlowPeer:\n%s", out)
	}
}
