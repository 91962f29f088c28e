//go:build long

package logcmd

import (
	"context"
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zrelog/page"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// One node offers a service and a map. Another node claims to be a member of that map but has
// none of its keys.
func TestOffersOfNodes(t *testing.T) {
	zyretest.Simulate(t, 1, playOffers)
}

func playOffers(t *testing.T, lan *zyretest.LAN) {
	started := make(chan *zyre.Node, 1)
	lan.Host("collector", func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, zyre.Config{Discard: true})
		if err != nil {
			return err
		}
		started <- node
		<-ctx.Done()
		return node.Close(ctx)
	})
	var o collectOffers
	if got := o.Ask(t.Context()); len(got.Services)+len(got.Maps) > 0 {
		t.Errorf("before there is a node: %+v", got)
	}
	if err := o.Attach(<-started); err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	owner := meshtest.AddHost(lan, "owner").Mesh
	other := meshtest.AddHost(lan, "other").Mesh
	if _, err := owner.Serve("echo", func(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil }); err != nil {
		t.Fatal(err)
	}
	settings, err := shared.Open(t.Context(), owner, "settings", shared.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = settings.Close(context.Background()) }()
	for _, key := range []string{"color", "size"} {
		if err := settings.Set(t.Context(), key, []byte("any")); err != nil {
			t.Fatal(err)
		}
	}
	none := func(context.Context, *service.Request) ([]byte, error) { return nil, service.Fail(404, "no such key") }
	if _, err := other.Serve("map/settings.get", none); err != nil {
		t.Fatal(err)
	}
	if _, err := other.Call(t.Context(), "echo", nil); err != nil {
		t.Fatal(err)
	}
	var got page.Shared
	zyretest.Wait(t, func() bool {
		got = o.Ask(t.Context())
		return len(got.Services) == 1 && len(got.Maps) == 1 && len(got.Maps[0].Behind) == 1
	}, "%+v", &got)
	if s := got.Services[0]; s.Service != "echo" || s.Node != owner.Node().ID().String() || s.Calls != 1 || s.Errors != 0 {
		t.Errorf("%+v", s)
	}
	if m := got.Maps[0]; m.Name != "settings" || m.Keys != 2 || m.More || m.By != owner.Node().ID().String() || m.Behind[0] != other.Node().ID().String() {
		t.Errorf("%+v", m)
	}
}

func TestWatchedMapsAreBounded(t *testing.T) {
	var groups []string
	for i := range maxMaps + 10 {
		groups = append(groups, "@"+naming.MapService+strconv.Itoa(i))
	}
	node := zyretest.Start(t, zyre.Config{}, zyretest.Start(t, zyre.Config{Groups: groups}))
	var o collectOffers
	if err := o.Attach(node); err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	ended, cancel := context.WithCancel(t.Context())
	cancel() // the peer answers no calls
	if o.Ask(ended); len(o.maps) != maxMaps {
		t.Errorf("%d maps are kept", len(o.maps))
	}
}
