//go:build interop

package interop

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// threeSubnets returns the hosts 10.98.0.2, 10.98.1.2 and 10.98.2.2. Each is behind an
// interface of a router of its own, so broadcasts don't get from one to another.
func threeSubnets(t *testing.T) (hosts [3]*cableHost) {
	t.Helper()
	lab := newLab(t)
	router := newCableHost(t, lab)
	router.run("sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
	for i := range hosts {
		h := newCableHost(t, lab)
		subnet := fmt.Sprintf("10.98.%d.", i)
		lan, err := lab.Bridge(t.Context())
		check.NoError(t, err)
		check.NoError(t, router.Plug(t.Context(), fmt.Sprint("net", i), lan, netip.MustParsePrefix(subnet+"1/24")))
		check.NoError(t, h.Plug(t.Context(), "eth0", lan, netip.MustParsePrefix(subnet+"2/24")))
		h.ip("route", "add", "default", "via", subnet+"1")
		hosts[i] = h
	}
	return hosts
}

func TestThreeSubnetsConnectThroughSwimSeeds(t *testing.T) {
	hosts := threeSubnets(t)
	began := time.Now()
	var nodes []child
	var ids []zyre.ID
	for _, h := range hosts {
		n := startChildBy(t, h.on(), childConfig{Interface: "eth0", Swim: true, Seeds: []string{"10.98.0.2:7946"}})
		id, err := zyre.ParseID(n.up.Peer)
		if err != nil {
			t.Fatal(err)
		}
		nodes, ids = append(nodes, n), append(ids, id)
	}
	ctx := within(t, longStepTimeout)
	ready := time.Now()
	for i, n := range nodes {
		for k := range nodes {
			if i != k {
				n.await(ctx, "enter", id(ids[k]))
			}
		}
	}
	t.Logf("all met %v after the last was ready, %v after the first was started",
		time.Since(ready).Round(time.Millisecond), time.Since(began).Round(time.Millisecond))
	if took := time.Since(ready); took > 3*time.Second {
		t.Errorf("met after %v", took)
	}

	// SWIM notices that a host has disappeared long before Expired, and finds it again.
	hosts[2].ip("link", "set", "eth0", "down")
	down := time.Now()
	for _, n := range nodes[:2] {
		exit, at := n.awaitAt(ctx, "exit", id(ids[2]))
		t.Logf("EXIT %s after %v", exit.Name, at.Sub(down).Round(time.Millisecond))
		if took := at.Sub(down); took > 20*time.Second {
			t.Errorf("noticed after %v", took)
		}
	}
	hosts[2].ip("link", "set", "eth0", "up")
	hosts[2].ip("route", "add", "default", "via", "10.98.2.1")
	up := time.Now()
	for _, n := range nodes[:2] {
		_, at := n.awaitAt(ctx, "enter", id(ids[2]))
		t.Logf("ENTER %v after the link was up", at.Sub(up).Round(time.Millisecond))
		if took := at.Sub(up); took > 10*time.Second {
			t.Errorf("back after %v", took)
		}
	}
}
