//go:build long && unix

package releases

import (
	"context"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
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
