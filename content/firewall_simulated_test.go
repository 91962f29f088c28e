package content_test

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyretest"
)

// A receiver dials the publisher's file server, and for a large file also its piece server.
func TestAPublisherBehindAFirewallServesFiles(t *testing.T) {
	for name, size := range map[string]int{"small": 1000, "large": 4 << 20} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				hosts := simulatedHosts(lan, zyretest.Link{}, "ann", "bob", "cat")
				hosts[0].BlockIncoming(true)
				for _, receiver := range hosts[1:] {
					lan.Reset(hosts[0].Host, receiver.Host) // a firewall lets established connections pass
				}
				time.Sleep(10 * time.Second)
				distribute(t, hosts, size, 3*time.Second)
			})
		})
	}
}
