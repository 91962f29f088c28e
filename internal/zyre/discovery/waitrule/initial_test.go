package waitrule

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zre"
)

func TestWhichPendingNodesAreMissing(t *testing.T) {
	got := listMissing([]hooks.Pending{
		{Address: "tcp://refusing:1", HasRefused: true},
		{Address: "tcp://remembered:1", MayBeOffline: true},
		{Kind: hooks.PendingHandshake},
		{Kind: hooks.PendingSeed, Address: "seed:1", MayBeOffline: true},
		{ID: zre.ID{0xAB}, HasHello: true, Name: "ann\x1b[2J"},
	})
	if want := `the nodes of the SWIM seed seed:1, ann\x1b[2J AB0000`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
