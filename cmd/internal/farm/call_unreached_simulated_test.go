//go:build long

package farm

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestACallToAllNamesTheDevicesThatItMisses(t *testing.T) {
	long.ParallelIfQuick(t)
	const offline, idle = "zyre: warning: not called, because they are not connected: ", "zyre: warning: not called, because they do not offer \"led\": "
	withRoles := []string{"office admin", "laptop admin", "gw gateway", "s1 sensor", "s2 sensor", "s3 sensor", "v1 valve"}
	for name, c := range map[string]struct {
		rules   string
		members []string
		want    string
	}{
		"rules":   {"admin * *\nsensor serve led\nvalve serve led\n", withRoles, offline + "s3, v1\n" + idle + "s2\n"},
		"roles":   {"", withRoles, offline + "s3\n" + idle + "s2\n"},
		"owner":   {"office * *\nowner serve led\ns1 serve led\n", []string{"office", "gw", "s1", "s2"}, offline + "owner\n"},
		"neither": {"", []string{"office", "gw", "s1", "s2", "s3"}, offline + "s3\n"},
	} {
		roster := meshtest.NewRoster(t, c.rules, c.members...)
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			hosts := map[string]*meshtest.Host{}
			for _, member := range []string{"office", "gw", "s1", "s2"} {
				hosts[member] = meshtest.AddHostWith(lan, member, roster.Config(member))
			}
			check.Must(hosts["s1"].Mesh.Serve("led", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
			time.Sleep(5 * time.Second)
			var stderr strings.Builder
			req := callRequest{Mesh: hosts["office"].Mesh, Service: "led", All: true, Stderr: &stderr}
			check.Must(req.Prepare(t.Context(), console.NewPrinter(io.Discard, false)))
			if err := req.GatherAll(t.Context(), nil, 0, func(a callAnswer) error { return a.Err }); err != nil {
				t.Error(err)
			}
			if stderr.String() != c.want {
				t.Errorf("%s: got %q, want %q", name, &stderr, c.want)
			}
		})
	}
}

func TestADeviceThatAppearsAfterACallIsNotSaidToLackTheService(t *testing.T) {
	roster := meshtest.NewRoster(t, "office * *\nsensor serve led\n", "office", "s1 sensor")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		office := meshtest.AddHostWith(lan, "office", roster.Config("office"))
		late := meshtest.AddHostWith(lan, "s1", roster.Config("s1"))
		check.Must(late.Mesh.Serve("led", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
		time.Sleep(5 * time.Second)
		var stderr strings.Builder
		req := callRequest{Mesh: office.Mesh, Service: "led", All: true, Stderr: &stderr}
		req.warnOfUnreached(nil)
		check.Equal(t, "warning", stderr.String(), "zyre: warning: not called, because they appeared after the call: s1\n")
	})
}
