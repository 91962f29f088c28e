//go:build long

package soak

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/zyretest"
)

// TestMovingSessions runs the layers that have connections of their own, on hosts with IPv4 and IPv6.
// Outages move sessions between addresses that all work, and roaming moves them away from one that is gone.
func TestMovingSessions(t *testing.T) {
	newStreams := func(*world) layer { return new(streams) }
	newLog := func(*world) layer { return newMeshLog() }
	for i, row := range []struct {
		name     string
		scenario lossyScenario
	}{
		{"streams", lossyScenario{layer: newStreams, faults: shortOutages}},
		{"files", lossyScenario{layer: withLargeFiles, faults: shortOutages}},
		{"log", lossyScenario{layer: newLog, faults: shortOutages}},
		{"filemq", lossyScenario{layer: newMirror, faults: shortOutages, isDirect: true}},
		{"roaming files", lossyScenario{layer: withLargeFiles, faults: roaming}},
		{"roaming log", lossyScenario{layer: newLog, faults: roaming}},
	} {
		simulateSeeds(t, row.name, long.Pick[uint64](1, 4), func(t *testing.T, lan *zyretest.LAN, seed uint64) {
			row.scenario.play(t, lan, seed, rand.New(rand.NewPCG(seed, uint64(i))))
		})
	}
}

func shortOutages(w *world, rng *rand.Rand, _ []*memnet.Process) {
	for range 4 {
		w.lan.Partition(pick(rng, w.hosts...))
		time.Sleep(time.Duration(3+rng.IntN(15)) * time.Second)
		w.lan.Heal()
		time.Sleep(15 * time.Second)
	}
}

// roaming gives a host a new address, and checks that the layer has caught up soon afterwards.
func roaming(w *world, rng *rand.Rand, processes []*memnet.Process) {
	const recovery = 25 * time.Second
	time.Sleep(15 * time.Second)
	pick(rng, processes...).Renumber()
	time.Sleep(10 * time.Second)
	w.locked(func() { w.quiet = true })
	time.Sleep(recovery - 10*time.Second)
	var err error
	w.locked(func() { err = w.unsettled() })
	if err != nil {
		w.broken("%s after the new address: %v", recovery, err)
	}
}
