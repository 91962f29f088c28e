package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestAHeldShoutDoesNotKeepTheReadBuffer(t *testing.T) {
	e := New(0, Config{ID: zre.ID{1}, Site: "here", Groups: []string{"G"}})
	e.acceptFrom = 0
	buffer := make([]byte, 64<<10)
	e.Heard(0, Shout{Group: "G", Peer: zre.ID{2}, Frames: [][]byte{buffer[:10:10]}})
	if len(e.out.queue) != 1 {
		t.Fatalf("%d shouts are held, want 1", len(e.out.queue))
	}
	if &e.out.queue[0].shout.Frames[0][0] == &buffer[0] {
		t.Error("the held shout refers to the buffer in which it arrived")
	}
}
