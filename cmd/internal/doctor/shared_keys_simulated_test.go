package doctor

import (
	"context"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAKeyIsSharedOnlyIfBothHostsAreRunning(t *testing.T) {
	mesh := meshtest.NewRoster(t, "", "lamp")
	for _, hasMoved := range []bool{false, true} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			nodes := make(chan *zyre.Node, 1)
			lan.Host("doctor", func(ctx context.Context, _ string) error {
				node := check.Must(zyre.Start(ctx, mesh.Config("owner")))
				nodes <- node
				<-ctx.Done()
				return node.Close(context.WithoutCancel(ctx))
			})
			node := <-nodes
			first := meshtest.AddHostWith(lan, "first", mesh.Config("lamp"))
			time.Sleep(time.Second)
			if hasMoved {
				first.PowerOff()
			}
			meshtest.AddHostWith(lan, "second", mesh.Config("lamp"))
			r := check.Must(diagnose(t.Context(), node, console.NewPrinter(io.Discard, false), time.Second, views{}))
			check.Equal(t, "the listed peers", len(connectedPeers(r)), 2)
			isReported := slices.ContainsFunc(r.Findings, func(f zyre.Finding) bool { return f.Code == "shared-key" })
			check.Equal(t, "the key is reported", isReported, !hasMoved)
		})
	}
}
