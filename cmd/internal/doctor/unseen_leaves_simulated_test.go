package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestALeafWithoutBeaconsIsReportedUnlessARelayIntroducesIt(t *testing.T) {
	for _, isRelay := range []bool{false, true} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			meshtest.AddHostWith(lan, "gateway", zyre.Config{Listen: "41000", Relay: isRelay})
			meshtest.AddHostWith(lan, "sensor", zyre.Config{Leaf: true, BeaconPort: -1, Peers: []string{"tcp://gateway:41000"}})
			time.Sleep(time.Second)
			node := meshtest.AddHost(lan, "doctor").Mesh.Node()
			time.Sleep(4 * time.Second)
			var r zyre.Report
			checkLeaves(node, &r)
			isReported := len(r.Findings) == 1 && strings.Contains(r.Findings[0].Advice, "--relay")
			if isReported == isRelay {
				t.Errorf("relay: %t; findings: %v", isRelay, r.Findings)
			}
		})
	}
}
