package node

import "testing"

func TestAStallExtendsTheWaitForAnnouncedLeaves(t *testing.T) {
	s := newScript()
	s.play(t, `start
		1s meet-paths E0000000 in2 endpoint tcp://10.0.0.9:5000 groups [] status 0 name gateway X-ZYRE-LEAVES=3
		1s meet-paths A0000000 in4 endpoint tcp://10.0.0.2:5000 groups [] status 0 name leaf X-ZYRE-LEAF=1
		wake-at 20s
		20s tick`)
	if !s.e.Leaves(s.now).IsIncomplete {
		t.Error("the node has stopped waiting while it did not run")
	}
}
