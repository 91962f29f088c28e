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
