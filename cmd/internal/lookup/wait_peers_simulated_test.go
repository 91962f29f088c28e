package lookup

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The doctor has 5 s in all, which includes its start and the first beacon.
func TestADialThatAFirewallDropsIsNotAwaitedForLong(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := zyre.Config{NoReverse: true}
		meshtest.AddHostWith(lan, "server", cfg).BlockIncoming(true)
		laptop := meshtest.AddHostWith(lan, "laptop", cfg)
		laptop.Stop()
		laptop.BlockIncoming(true)
		time.Sleep(time.Minute)
		laptop.Start()
		time.Sleep(2 * time.Second)
		node := laptop.Mesh.Node()
		AwaitConnections(t.Context(), node, 4*time.Second, false)
		peers := node.Diagnose().Peers
		if len(peers) != 1 {
			t.Fatalf("the report has the peers %+v, want the server", peers)
		}
		if waited := peers[0].Dialling; waited <= 4*time.Second || waited > 4300*time.Millisecond {
			t.Errorf("the wait has ended %v after the dial began, want just over 4s", waited)
		}
	})
}

// Each repetition of our HELLO must not restart the doctor's wait.
func TestAPeerThatCannotDialBackIsNotAwaitedForLong(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		cfg := zyre.Config{NoReverse: true}
		meshtest.AddHostWith(lan, "server", cfg)
		laptop := meshtest.AddHostWith(lan, "laptop", cfg)
		laptop.Stop()
		laptop.BlockIncoming(true)
		time.Sleep(time.Minute)
		laptop.Start()
		began := time.Now()
		time.Sleep(2 * time.Second)
		node := laptop.Mesh.Node()
		AwaitConnections(t.Context(), node, 2*time.Second, false)
		if took := time.Since(began); took > 4300*time.Millisecond {
			t.Errorf("the wait has ended after %v, want just over 4s at most", took)
		}
		if peers := node.Diagnose().Peers; len(peers) != 1 || peers[0].State != "UNANSWERED" {
			t.Errorf("the report has the peers %+v, want the server as UNANSWERED", peers)
		}
	})
}
