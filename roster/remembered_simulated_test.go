package roster_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// withoutBeacons returns the configuration of a member that dials only the given devices.
func withoutBeacons(mesh *meshtest.Roster, name, listen string, peers ...*device) zyre.Config {
	cfg := mesh.Config(name)
	cfg.BeaconPort = -1
	cfg.Listen = listen
	for _, d := range peers {
		cfg.Peers = append(cfg.Peers, d.node.Endpoints()[0]+"|"+d.node.Curve().Cert.String())
	}
	return cfg
}

// runBriefly runs a node for some seconds, and reports whether it has connected to other.
func runBriefly(lan *zyretest.LAN, host string, cfg zyre.Config, other *device) (*device, bool) {
	d := addDevice(lan, host, cfg)
	time.Sleep(3 * time.Second)
	connected := d.sees(other)
	d.Stop()
	return d, connected
}

func wantRemembered(t *testing.T, dir string, count int) {
	t.Helper()
	if list, err := rosterfile.Dir(dir).Addresses(); err != nil || len(list) != count {
		t.Fatalf("remembered %v, %v; want %d addresses", list, err, count)
	}
}

func TestPeersAreNeededOnce(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "laptop")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", withoutBeacons(mesh, "gw", "41000"))
		command := addDevice(lan, "command", withoutBeacons(mesh, "gw", ""))
		if _, connected := runBriefly(lan, "before", withoutBeacons(mesh, "laptop", ""), gw); connected {
			t.Fatal("the nodes connect without an address")
		}
		first := addDevice(lan, "first", withoutBeacons(mesh, "laptop", "42000", gw, command))
		first.BlockIncoming(true) // so the gateway cannot dial this fixed port, and must not remember it
		time.Sleep(3 * time.Second)
		if !first.sees(command) || !first.sees(gw) {
			t.Fatal("the node has not connected to both ports")
		}
		first.Kill()
		wantRemembered(t, mesh.Dir("laptop"), 1)
		wantRemembered(t, mesh.Dir("gw"), 0)
		if _, connected := runBriefly(lan, "second", withoutBeacons(mesh, "laptop", ""), gw); !connected {
			t.Error("the node has not dialed the remembered address")
		}
		otherMesh := mesh.Config("laptop")
		otherMesh.BeaconPort = 5671
		if _, connected := runBriefly(lan, "third", otherMesh, gw); connected {
			t.Error("the remembered address has joined two meshes")
		}
	})
}

func TestRemovedMembersAreForgotten(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", withoutBeacons(mesh, "gw", "41000"))
		addDevice(lan, "owner", withoutBeacons(mesh, "owner", "", gw))
		time.Sleep(3 * time.Second)
		wantRemembered(t, mesh.Dir("owner"), 1)
		check.NoError(t, roster.Remove(mesh.Dir("owner"), "gw"))
		time.Sleep(3 * time.Second)
		wantRemembered(t, mesh.Dir("owner"), 0)
	})
}

func TestABrokenAddressFileDoesNotStopTheNode(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "laptop")
	file := filepath.Join(mesh.Dir("laptop"), ".addresses")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", withoutBeacons(mesh, "gw", "41000"))
		check.NoError(t, os.Mkdir(file, 0o700)) // unwritable even for root
		d, connected := runBriefly(lan, "unwritable", withoutBeacons(mesh, "laptop", "", gw), gw)
		d.wantLog(t, "cannot save the addresses")
		if !connected {
			t.Error("the node has not connected")
		}
		check.NoError(t, os.Remove(file))
		check.NoError(t, os.WriteFile(file, make([]byte, 100), 0o600))
		d, _ = runBriefly(lan, "damaged", withoutBeacons(mesh, "laptop", "", gw), gw)
		d.wantLog(t, "damaged, and will be rewritten")
		wantRemembered(t, mesh.Dir("laptop"), 1)
	})
}
