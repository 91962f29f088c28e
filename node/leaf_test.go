package node

import (
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/zre"
)

// settled is a time at which a leaf that has started at 0 has heard every node.
const settled = mono.Time(time.Minute)

func startLeafState(cfg Config) *leafState {
	cfg = cfg.withDefaults()
	l := newLeafState(&cfg, rand.New(rand.NewPCG(1, 2)))
	l.startListening(0)
	return &l
}

func TestLeafStateReportsOnlyLargeChangesOfALargeCount(t *testing.T) {
	l := startLeafState(Config{})
	for _, step := range []struct {
		connected int
		want      bool
	}{{leaves.Few, false}, {100, true}, {125, false}, {126, true}, {63, false}, {62, true}} {
		l.connected = step.connected
		if _, isDue := l.takeReport(settled); isDue != step.want {
			t.Errorf("with %d leaves, a report is due: %v", step.connected, isDue)
		}
	}
}

func TestLeafStateSpreadsOnlyTheDialsOfASettledLeafAmongMany(t *testing.T) {
	many := startLeafState(Config{Leaf: true, MeshSize: 1000})
	if delay := many.spreadDelay(0); delay != 0 {
		t.Errorf("a leaf that has just started waits for %s", delay)
	}
	if delay := many.spreadDelay(settled); delay == 0 || delay >= leaves.Window(1000) {
		t.Errorf("one of many leaves waits for %s", delay)
	}
	if delay := startLeafState(Config{Leaf: true, MeshSize: leaves.Few}).spreadDelay(settled); delay != 0 {
		t.Errorf("one of a few leaves waits for %s", delay)
	}
}

func TestLeafStateDefersABeaconUnlessItsNodeLeaves(t *testing.T) {
	for nextPort, want := range map[uint16]int{7: 1, 0: 0} {
		l := startLeafState(Config{Leaf: true, MeshSize: 1000})
		in := Heard{Beacon: zre.Beacon{ID: zre.ID{1}, Port: 7}, From: netip.MustParseAddr("10.0.0.1")}
		isDeferred, dueAt := l.deferBeacon(settled, &in, nil)
		if !isDeferred {
			t.Fatal("the beacon of a new node is not deferred")
		}
		if due, _ := l.takeDueBeacons(dueAt - 1); len(due) > 0 {
			t.Error("the beacon is due early")
		}
		in.Beacon.Port = nextPort
		l.deferBeacon(dueAt-1, &in, nil)
		if due, _ := l.takeDueBeacons(dueAt); len(due) != want {
			t.Errorf("after a beacon with port %d, %d beacons are due, want %d", nextPort, len(due), want)
		}
	}
}

func TestLeafStateKnowsAnotherLeafByIDAndKey(t *testing.T) {
	l := startLeafState(Config{Leaf: true})
	id := zre.ID{1}
	l.remember(id, curve.Key{1})
	if !l.isKnownLeaf(id, curve.Key{1}) {
		t.Error("the leaf is not known")
	}
	if l.isKnownLeaf(id, curve.Key{2}) {
		t.Error("the leaf hides a node with its ID and another key")
	}
	l.forget(id)
	if l.isKnownLeaf(id, curve.Key{1}) {
		t.Error("the leaf is still known after its hint was withdrawn")
	}
}
