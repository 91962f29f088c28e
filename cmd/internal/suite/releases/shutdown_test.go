//go:build long && unix

package releases

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestReleasesCallANodeThatShutsDown(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		stays := m.join(current, "serve", "users.get", "--", "echo", "stays")
		node := zyretest.Start(m.T, zyre.Config{Name: "stops", Discard: true, Peers: []string{stays.Endpoint}})
		stops := meshtest.Attach(m.T, node)
		answer := func(context.Context, *service.Request) ([]byte, error) { return []byte("stops"), nil }
		check.Must(stops.Serve("users.get", answer))
		node.OnShutdown("call all", func(context.Context) error {
			out, err := m.command(old, "call", "users.get", "x", "--all", "--json", "--peer", node.Endpoints()[0], "--port=-1", wait).Output()
			check.Equal(m.T, "whether --all includes it", strings.Contains(string(out), `"text":"stops"`), true)
			return err
		})
		node.OnShutdown("call", func(context.Context) error {
			out, err := m.command(old, "call", "users.get", "x", "--to", "stops", "--peer", node.Endpoints()[0], "--port=-1", "--wait", "1m").Output()
			check.Equal(m.T, "response", strings.TrimSpace(string(out)), "stops")
			return err
		})
		check.Must(stops.Serve("newest", answer))
		zyretest.Wait(m.T, func() bool { return len(stops.Instances("users")) == 2 }, "want two instances")
		check.NoError(m.T, node.Shutdown(m.Context()))
	})
}

func TestRollingRestartBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		start := func(program string, args ...string) *hosttest.Process {
			p := hosttest.StartWithInput(m.T, m.command(program+peerSuffix, args...))
			p.AwaitReady()
			return p
		}
		caller := start(a, "-name=caller", "-role=caller")
		peers := caller.Endpoint
		var servers []*hosttest.Process
		for i := range 3 {
			server := start(b, fmt.Sprint("-name=server", i), "-role=server", "-peer="+peers)
			peers += "," + server.Endpoint
			caller.Expect(fields{"type": "ANSWERED", "peer": server.ID})
			servers = append(servers, server)
		}
		m.endInput(servers[0])
		m.endInput(servers[1])
		m.endInput(caller)
		m.endInput(servers[2])
	})
}
