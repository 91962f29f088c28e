package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestTheNodesOfAKeyShareTheBufferForUnverifiedMarks(t *testing.T) {
	e := New(0, Config{ID: zre.ID{1}, Site: "here", Groups: []string{"G"}, Key: "own"})
	mark := Shout{Site: "far", Run: "0123456789abcdef", Number: 1}
	flood := func(id zre.ID, key string, marks int) {
		e.Entered(0, id, key)
		for range marks {
			e.Heard(0, Shout{Peer: id, Group: "G", Frames: [][]byte{nil, mark.Mark()}})
		}
	}
	most := maxDeferred / spanBytes
	buffered := 0
	for n := range byte(4) {
		flood(zre.ID{2, n}, "guest", most)
		buffered += len(e.verifier.peers[zre.ID{2, n}].deferred)
	}
	if buffered == 0 || buffered > most {
		t.Errorf("one key has %d buffered marks, want 1 to %d", buffered, most)
	}
	flood(zre.ID{3}, "link", 10)
	if got := len(e.verifier.peers[zre.ID{3}].deferred); got != 10 {
		t.Errorf("another key has %d of its 10 marks", got)
	}
	for n := range byte(4) {
		e.Exited(0, zre.ID{2, n})
	}
	if got := e.verifier.deferred["guest"]; got != 0 {
		t.Errorf("%d bytes remain after the exits", got)
	}
}
