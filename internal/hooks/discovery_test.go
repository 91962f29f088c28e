package hooks

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

func TestOnlyASilentAddressStopsCountingAsConnecting(t *testing.T) {
	for name, test := range map[string]struct {
		pending Pending
		want    peerwait.Evidence
	}{
		"a new address":     {Pending{IsConfigured: true, Silence: 11 * time.Second}, peerwait.Connecting},
		"a silent address":  {Pending{IsConfigured: true, Silence: 12 * time.Second}, peerwait.Possible},
		"a closed port":     {Pending{IsConfigured: true, Silence: time.Hour, HasRefused: true}, peerwait.None},
		"a discovered node": {Pending{ID: zre.ID{1}, Silence: time.Hour}, peerwait.Connecting},
		"a handshake":       {Pending{Kind: PendingHandshake, Silence: time.Hour}, peerwait.Connecting},
	} {
		node := Node{
			Leaves:    func() node.LeafStatus { return node.LeafStatus{} },
			Discovery: func(bool) Discovery { return Discovery{Pending: []Pending{test.pending}} },
		}
		if got := node.Evidence(); got != test.want {
			t.Errorf("%s: got evidence %d, want %d", name, got, test.want)
		}
	}
}
