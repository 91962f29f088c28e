package node

import (
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

func TestForgedBeaconsNeitherHideAGatewayNorCauseAStampede(t *testing.T) {
	const count = 200
	now := mono.Time(3 * time.Second)
	dialed := 0
	for seed := range uint64(count) {
		e, err := New(Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Leaf: true, MeshSize: 625, Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		var fx Effects
		for e.Start(0, &fx); e.Next() <= now; {
			e.Step(e.Next(), &Tick{}, &fx)
		}
		for i := range byte(maxDeferredBeacons + 1) {
			e.Step(now, &Heard{Beacon: zre.Beacon{ID: zre.ID{1, i}, Port: 5000}, From: netip.AddrFrom4([4]byte{10, 0, 1, i})}, &fx)
		}
		if len(e.leaves.deferred) != maxDeferredBeacons {
			t.Fatalf("%d beacons are deferred", len(e.leaves.deferred))
		}
		dialed += len(fx.Dials)
	}
	if dialed < count/10 || dialed > count/3 {
		t.Errorf("%d of %d leaves have dialed, want about a fifth", dialed, count)
	}
}
