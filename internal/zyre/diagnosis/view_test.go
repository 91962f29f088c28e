package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestViewRoundTrip(t *testing.T) {
	two := []ViewPeer{{zre.ID{1}, true, strings.Repeat("n", 255), "tcp://10.0.0.1:1"}, {ID: zre.ID{2}}}
	for _, want := range [][]ViewPeer{nil, two, make([]ViewPeer, MaxViewPeers)} {
		if got, ok := DecodeView(EncodeView(want)); !ok || !slices.Equal(got, want) {
			t.Errorf("got %v, %v; want %v", got, ok, want)
		}
	}
}

func TestBadViewsAreRefused(t *testing.T) {
	view := EncodeView([]ViewPeer{{zre.ID{1}, true, "ann", "tcp://10.0.0.1:1"}})
	for size := range len(view) {
		if _, ok := DecodeView(view[:size]); ok && size != len(ViewFormat) {
			t.Errorf("the first %d bytes are accepted", size)
		}
	}
	if _, ok := DecodeView(EncodeView(make([]ViewPeer, MaxViewPeers+1))); ok {
		t.Error("too many peers are accepted")
	}
}

func TestWireFormat(t *testing.T) {
	got := EncodeView([]ViewPeer{{zre.ID{7}, true, strings.Repeat("n", 256), "e"}})
	want := "zyre-peers/1\x07" + strings.Repeat("\x00", 15) + "\x01\xff" + strings.Repeat("n", 255) + "\x01e"
	if string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
