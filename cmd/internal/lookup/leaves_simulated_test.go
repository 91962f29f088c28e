package lookup

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAShortWaitFindsAllLeaves(t *testing.T) {
	const wait = 20 * time.Millisecond
	for count, longest := range map[int]time.Duration{3: 200 * time.Millisecond, 80: 2 * time.Second} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			meshtest.AddHost(lan, "gateway")
			for i := range count {
				meshtest.AddHostWith(lan, fmt.Sprint("leaf", i), zyre.Config{Leaf: true})
			}
			time.Sleep(5 * time.Second)
			began := time.Now()
			node := meshtest.AddHost(lan, "laptop").Mesh.Node()
			time.Sleep(wait)
			AwaitOthers(t.Context(), node, wait)
			if got := len(node.Peers()); got != count+1 || time.Since(began) > longest {
				t.Errorf("with %d leaves: %d peers after %v", count, got, time.Since(began))
			}
		})
	}
}

func TestALeafListensForAWholeBeaconInterval(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		for i := range 8 {
			meshtest.AddHostWith(lan, fmt.Sprint("gateway", i), zyre.Config{LowPower: true})
		}
		time.Sleep(10 * time.Minute) // their beacons drift apart
		node := meshtest.AddHostWith(lan, "command", zyre.Config{Leaf: true}).Mesh.Node()
		AwaitOthers(t.Context(), node, time.Millisecond)
		if got := len(node.Peers()); got != 8 {
			t.Errorf("the leaf has found %d gateways", got)
		}
		_, err := FindNode(node, node.Peers(), "sensor")
		for _, text := range []string{fmt.Sprint(err), NoServer(node, "led")} {
			if !strings.Contains(text, "two leaves never connect") {
				t.Errorf("no explanation: %s", text)
			}
		}
	})
}
