package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/heap"
	"github.com/zyremesh/go-zyre/service/wire"
)

func TestATombstoneRetainsNoBody(t *testing.T) {
	head := wire.AppendLine(wire.AppendFirst(nil, Magic, "DEL", "k"), "stamp", Stamp{Time: 1}.String())
	message := wire.AppendBody(head, make([]byte, 1<<20))
	var e *Entry
	var err error
	const limit = 64 << 10
	if n := heap.Allocated(limit, func() { e, err = parse(message) }); n > limit || err != nil {
		t.Fatalf("allocated %d bytes, %v", n, err)
	}
	if want := string(head) + "\n"; string(e.Message()) != want || len(e.Value) > 0 {
		t.Errorf("the tombstone is %.200q, want %q", e.Message(), want)
	}
}
