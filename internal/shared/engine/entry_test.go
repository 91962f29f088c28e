package engine

import (
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
)

func TestATombstoneRetainsNoBody(t *testing.T) {
	head := wire.AppendLine(wire.AppendFirst(nil, Magic, "DEL", "k"), "stamp", Stamp{Time: 1}.String())
	message := wire.AppendBody(head, make([]byte, 1<<20))
	var e *Entry
	var err error
	const limit = 64 << 10
	if n := hosttest.Allocated(limit, func() { e, err = parse(message) }); n > limit || err != nil {
		t.Fatalf("allocated %d bytes, %v", n, err)
	}
	if want := string(head) + "\n"; string(e.Message()) != want || len(e.Value) > 0 {
		t.Errorf("the tombstone is %.200q, want %q", e.Message(), want)
	}
}

func TestBoundEntriesOfManyNodesAreLimitedTogether(t *testing.T) {
	m := NewMap(zre.ID{255}, Limits{Bytes: 1000, BoundBytes: 1000})
	bind := func(node byte) error {
		e := newEntry(update{key: "k", value: make([]byte, 900), bound: true}, Stamp{1, zre.ID{node}}, nil)
		return m.Take(0, zre.ID{node}, e.Message(), 0)
	}
	for node := range byte(32) {
		if err := bind(node); err != nil {
			t.Fatalf("node %d: %v", node, err)
		}
	}
	if err := bind(32); !errors.Is(err, ErrFull) {
		t.Errorf("beyond the total: %v", err)
	}
	if err := m.Set(0, "own", make([]byte, 100), 0, true); err != nil {
		t.Errorf("this member's own entry: %v", err)
	}
	m.Exited(0, zre.ID{0})
	m.Exited(0, zre.ID{1})
	if err := bind(32); err != nil {
		t.Errorf("after others have left: %v", err)
	}
}

func TestAppendingToAValueDoesNotAffectOtherReaders(t *testing.T) {
	written := newEntry(update{key: "k", value: []byte("v")}, Stamp{1, zre.ID{1}}, nil)
	received, err := parse(written.Message())
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range []*Entry{written, received} {
		first, second := append(e.Value, '1'), append(e.Value, '2')
		if string(first) != "v1" || string(second) != "v2" {
			t.Errorf("two readers got %q and %q", first, second)
		}
	}
}
