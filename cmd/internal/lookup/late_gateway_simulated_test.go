package lookup

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestLeavesAnnouncedDuringOvertimeAreAwaited(t *testing.T) {
	const count = leaves.Few + 8
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		meshtest.AddHost(lan, "gateway")
		for i := range count {
			meshtest.AddHostWith(lan, fmt.Sprint("leaf", i), zyre.Config{Leaf: true})
		}
		time.Sleep(5 * time.Second)
		node := meshtest.AddHost(lan, "laptop").Mesh.Node()
		if len(node.Peers()) > 0 {
			t.Fatal("a peer has connected before the wait")
		}
		awaitAll(t, node, time.Second)
		if got := len(node.Peers()); got != count+1 {
			t.Errorf("got %d peers, want %d", got, count+1)
		}
	})
}
