package tester

import (
	"testing"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// TestStrayVotes checks that a run fails if a vote is sent to a node without elections. The filler
// message at the end of the sequence numbers is exempt.
func TestStrayVotes(t *testing.T) {
	id := zre.ID{1}
	for _, c := range []struct {
		kind  Kind
		seq   uint16
		stray bool
	}{{GoZeroMQ, 7, true}, {GoZeroMQ, 65535, false}, {C, 7, false}} {
		f := newForeign(c.kind, &node.Config{})
		f.ins = []foreignIn{{link: 1, id: id}}
		f.read(0, &node.Read{Link: 1, Msgs: []zre.Msg{{Kind: zre.KindLeader, Seq: c.seq, Group: "G"}}}, &node.Effects{})
		if stray := f.strayVoter == id; stray != c.stray {
			t.Errorf("%s, number %d: stray is %t, want %t", c.kind, c.seq, stray, c.stray)
		}
	}
}
