package lookup

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAwaitReadersSkipsADeadNamesake(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var node *zyre.Node
		lan.Host("command", func(ctx context.Context, _ string) (err error) {
			if node, err = zyre.Start(ctx, zyre.Config{}); err != nil {
				return err
			}
			<-ctx.Done()
			return node.Close(ctx)
		})
		first := meshtest.AddHost(lan, "kitchen")
		second := meshtest.AddNamesake(lan, "second", first)
		time.Sleep(time.Second)
		out := console.NewPrinter(io.Discard, false)
		if _, err := AwaitReaders(t.Context(), &Wait{Node: node, Time: time.Second}, out, "kitchen"); err == nil || !strings.Contains(err.Error(), "matches 2 peers") {
			t.Errorf("with two live nodes: %v", err)
		}
		time.Sleep(time.Second)
		first.PowerOff()
		if got, err := AwaitReaders(t.Context(), &Wait{Node: node, Time: time.Second}, out, "kitchen"); len(got) != 1 || got[0].ID != second.ID() {
			t.Errorf("after a power cut: %v, %v", got, err)
		}
	})
}

func TestAMembersNameStaysWithItsKeyAfterAPowerCut(t *testing.T) {
	members := meshtest.NewRoster(t, "", "gw", "mal")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		node := meshtest.AddHostWith(lan, meshtest.Owner, members.Config(meshtest.Owner)).Mesh.Node()
		first := meshtest.AddHostWith(lan, "first", members.Config("gw"))
		second := meshtest.AddHostWith(lan, "spare", members.Config("gw"))
		meshtest.AddHostWith(lan, "GW", members.Unchecked("mal"))
		zyretest.Wait(t, func() bool { return len(node.Peers()) == 3 }, "the nodes do not connect")
		want := func(id zyre.ID) {
			t.Helper()
			if got, err := ResolveNode(t.Context(), node, node.Peers(), "GW"); got.ID != id {
				t.Errorf("got %v, %v, want %v", got.ID, err, id)
			}
			time.Sleep(2 * time.Second)
		}
		want(first.ID())
		first.PowerOff()
		want(second.ID())
		second.PowerOff()
		want(second.ID()) // Both are silent, and the other key is still no candidate.
	})
}
