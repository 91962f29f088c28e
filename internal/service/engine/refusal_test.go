package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestARequestThatDoesNotFitIntoTheQueueLeavesItsKeyUnknown(t *testing.T) {
	e := New(Config{Limits: Limits{WaitingBytes: 4}})
	e.Serve("pay", 1, 64)
	e.Receive(0, zre.ID{1}, []byte("ZSV1 CALL a1 pay\n\n"))
	e.Receive(0, zre.ID{1}, []byte("ZSV1 CALL a2 pay\n\n10"))
	e.Receive(0, zre.ID{1}, []byte("ZSV1 CALL a3 pay\nkey: aaaaaaaaaaaaaaaa\n\n10 euros"))
	check.Equal(t, "reply", string(e.Pending().Replies[0].Data), "ZSV1 BUSY a3 unknown-key\n\n")
}

// The caller must keep a key with the bridge that knows its site.
func TestABridgeDoesNotClaimThatAKeyIsUnknown(t *testing.T) {
	for isRelayed, want := range map[bool]string{false: "ZSV1 BUSY a unknown-key declined\n\n", true: "ZSV1 BUSY a\n\n"} {
		e := New(Config{})
		e.Serve("print", 1, 1).IsRelayed = isRelayed
		e.Receive(0, zre.ID{1}, []byte("ZSV1 CALL a print\nkey: aaaaaaaaaaaaaaaa\n\n"))
		msg, _, _ := e.Finish(0, e.Pending().Begin[0], nil, Busy)[0].Next()
		check.Equal(t, "reply", string(msg), want)
	}
}
