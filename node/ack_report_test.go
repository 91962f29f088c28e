package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestStreamedAcknowledgesAMegabyteImmediately(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1`)
	for i, want := range []string{"", "send in2 LEADER seq 0 group X-ZYRE-SESSION node ack,2\n"} {
		if id, _, _ := s.e.Stream(s.now, 2, uint16(2+i), 1); id != (zre.ID{0xA0}) {
			t.Fatalf("Stream declines message %d", i+1)
		}
		var fx Effects
		s.e.Streamed(s.now, 2, 512<<10, &fx)
		if got := fx.String(); got != want {
			t.Errorf("message %d of 512 KiB causes %q, want %q", i+1, got, want)
		}
	}
}
