package node

import (
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// Empty frames take memory too. They count while their peer has not entered.
func TestEmptyFramesCountBeforeAPeerEnters(t *testing.T) {
	e, err := New(Config{ID: zre.ID{9}, Port: 9, Beacon: true})
	if err != nil {
		t.Fatal(err)
	}
	id, addr := zre.ID{1}, netip.MustParseAddr("10.0.0.1")
	var fx Effects
	e.Start(0, &fx)
	e.Step(0, &Accepted{Link: 2, Peer: id, Remote: netip.AddrPortFrom(addr, 1)}, &fx)
	hello := &zre.Hello{Endpoint: "tcp://10.0.0.1:7", Name: "bob"}
	e.Step(0, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindHello, Seq: 1, Status: 1, Hello: hello}}}, &fx)
	empty := make([][]byte, e.cfg.Limits.Frames)
	frames := 0
	for seq := uint16(2); e.peers.get(id) != nil && e.peers.get(id).recv.helloReceived; seq++ {
		if frames += len(empty); frames > maxPendingBytes/8 {
			t.Fatalf("%d frames are kept", frames)
		}
		e.Step(0, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindWhisper, Seq: seq, Content: empty}}}, &fx)
	}
}
