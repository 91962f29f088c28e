package peerview

import (
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestViewRoundTrip(t *testing.T) {
	two := []Peer{{zre.ID{1}, true, strings.Repeat("n", 255), "tcp://10.0.0.1:1"}, {ID: zre.ID{2}}}
	for _, want := range [][]Peer{nil, two, make([]Peer, MaxPeers)} {
		if got, ok := Decode(Encode(want)); !ok || !slices.Equal(got, want) {
			t.Errorf("got %v, %v; want %v", got, ok, want)
		}
	}
}

func TestBadViewsAreRefused(t *testing.T) {
	view := Encode([]Peer{{zre.ID{1}, true, "ann", "tcp://10.0.0.1:1"}})
	for size := range len(view) {
		if _, ok := Decode(view[:size]); ok && size != len(Format) {
			t.Errorf("the first %d bytes are accepted", size)
		}
	}
	if _, ok := Decode(Encode(make([]Peer, MaxPeers+1))); ok {
		t.Error("too many peers are accepted")
	}
}

func TestWireFormat(t *testing.T) {
	got := Encode([]Peer{{zre.ID{7}, true, strings.Repeat("n", 256), "e"}})
	want := "zyre-peers/1\x07" + strings.Repeat("\x00", 15) + "\x01\xff" + strings.Repeat("n", 255) + "\x01e"
	if string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
