package tester

import (
	"flag"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var serviceSeeds = flag.Uint64("services", long.Pick[uint64](3, 24), "number of worlds that TestServiceWorlds plays")

// TestServiceWorlds plays worlds in which nodes call each other's services.
func TestServiceWorlds(t *testing.T) {
	t.Parallel()
	var calls, ended int
	for seed := range *serviceSeeds {
		w := forbidFalseExits(newWorld(drawSmall(t, seed+1, Options{Services: true}), Watch{}))
		w.script()
		if w.failure != nil {
			t.Errorf("seed %d: %v", seed+1, w.failure)
		}
		calls, ended = calls+w.services.calls, ended+w.services.ended
	}
	if calls < 1000 || ended == 0 {
		t.Errorf("%d calls, %d ended: too few to show anything", calls, ended)
	}
	t.Logf("%d calls, %d ended", calls, ended)
}
