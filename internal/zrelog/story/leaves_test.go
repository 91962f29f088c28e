package story

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

func TestLeavesNeedNotSeeEachOther(t *testing.T) {
	const gateway = 1
	w := &world{Story: New(), nodes: 10}
	for leaf := 2; leaf <= w.nodes; leaf++ {
		w.addOtherRows(gateway, leaf, zrelog.Enter, Change{PeerLeaf: true})
		w.addOtherRows(leaf, gateway, zrelog.Enter, Change{Leaf: true})
	}
	w.pass(2 * time.Minute)
	w.addOtherRows(gateway, 2, zrelog.Heard, Change{})
	w.pass(time.Second)
	w.want(t, "connected to the gateway", Connected, "All is well")
	for _, n := range w.Nodes() {
		if n.Seen != n.Of {
			t.Errorf("%s is seen by %d of %d", n.Name, n.Seen, n.Of)
		}
	}
}
