package doctor

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestMissedBeaconsAreNotReportedOnLoopback(t *testing.T) {
	twoHoles := arrivalsAfter(1000, 2000, 1000, 2000, 1000)
	for isLoopback, want := range map[bool]int{false: 1, true: 0} {
		r := &zyre.Report{Interfaces: []zyre.InterfaceReport{{Name: "if1", Index: 1, Loopback: isLoopback}}}
		m := lossMeter{arrivals: map[beaconSource][]time.Duration{sourceOf(1, "127.0.0.1"): twoHoles}}
		m.conclude(r)
		if len(r.Findings) != want {
			t.Errorf("loopback %t: findings %+v, want %d", isLoopback, r.Findings, want)
		}
	}
}
