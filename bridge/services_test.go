package bridge_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// startSharedNode starts a node whose Mesh both the test and a bridge use.
func startSharedNode(t *testing.T, cfg bridge.Config) *office {
	t.Helper()
	o := &office{node: zyretest.Start(t, zyre.Config{})}
	o.Mesh = meshtest.Attach(t, o.node)
	cfg.Logger = slog.New(slog.NewTextHandler(o, nil))
	o.bridge = check.Must(bridge.Connect(t.Context(), o.node, cfg))
	meshtest.Close(t, o.bridge)
	return o
}

func TestServicesOfTheBridgesOwnNodeCross(t *testing.T) {
	t.Parallel()
	ctx := meshtest.Context(t)
	url := startServer(t, 0).ClientURL()
	both := []string{"print"}
	exporter := startSharedNode(t, bridge.Config{URL: url, Site: "a", Export: both, Import: both})
	check.Must(exporter.Serve("print", says("printed")))
	importer := startSharedNode(t, bridge.Config{URL: url, Site: "b", Export: both, Import: both})
	if answer, err := importer.Call(ctx, "print", nil); string(answer) != "printed" {
		t.Fatalf("got %q, %v", answer, err)
	}

	check.Must(0, errors.Join(importer.bridge.Close(ctx), exporter.bridge.Close(ctx)))
	if _, err := importer.Call(ctx, "print", nil, service.NoWait()); !errors.Is(err, service.ErrNoInstance) {
		t.Errorf("a call of the closed bridge's import returned %v, want ErrNoInstance", err)
	}
	if answer, err := exporter.Call(ctx, "print", nil); string(answer) != "printed" {
		t.Errorf("the application's service after the bridge has closed: %q, %v", answer, err)
	}
}

func TestAbortedBridgeFailsItsCallsOnASharedMesh(t *testing.T) {
	t.Parallel()
	ctx := meshtest.Context(t)
	url := startServer(t, 0).ClientURL()
	started := make(chan struct{})
	startOffice(t, bridge.Config{URL: url, Site: "a"}, func(ctx context.Context, _ *service.Request) ([]byte, error) {
		close(started)
		<-ctx.Done()
		return nil, ctx.Err()
	})
	importer := startSharedNode(t, bridge.Config{URL: url, Site: "b", Import: []string{"print"}})
	result := make(chan error, 1)
	go func() {
		_, err := importer.Call(ctx, "print", nil)
		result <- err
	}()
	<-started
	ended, end := context.WithCancel(ctx)
	end()
	importer.bridge.Close(ended)
	if err := <-result; codeOf(err) != 502 || !errors.Is(err, naming.ErrInterrupted) {
		t.Errorf("got %v, want an interruption with code 502", err)
	}
}

func TestBridgeWithdrawsItsExportsWhenTheMeshCloses(t *testing.T) {
	t.Parallel()
	ctx := meshtest.Context(t)
	url := startServer(t, 0).ClientURL()
	exporter := startOffice(t, bridge.Config{URL: url, Site: "a"}, says("printed"))
	nc := connectNATS(t, url)
	ping := func() error {
		_, err := nc.Request("$SRV.PING.print", nil, time.Second) // a ping during the withdrawal gets no answer
		return err
	}
	zyretest.Wait(t, func() bool { return ping() == nil }, "the service is not exported")
	check.Must(0, check.Must(service.Of(exporter.node)).Close(ctx))
	exporter.awaitLog(t, "no longer forwards calls")
	zyretest.Wait(t, func() bool { return errors.Is(ping(), nats.ErrNoResponders) }, "the service is still exported")
}

func TestAttachAfterABridgeSetsTheOptions(t *testing.T) {
	t.Parallel()
	node := zyretest.Start(t, zyre.Config{})
	cfg := bridge.Config{URL: startServer(t, 0).ClientURL(), Site: "a", Import: []string{"print"}}
	meshtest.Close(t, check.Must(bridge.Connect(t.Context(), node, cfg)))
	m := check.Must(service.Attach(node, service.Options{Limits: service.Limits{Message: 10}}))
	meshtest.Close(t, m)
	if _, err := m.Call(t.Context(), "print", make([]byte, 11), service.NoWait()); codeOf(err) != 413 {
		t.Errorf("a request over the limit returned %v, want code 413", err)
	}
	if _, err := service.Attach(node, service.Options{}); err == nil {
		t.Error("a second Attach succeeded")
	}
}

func TestClosedBridgeLeavesItsNodeAsItWas(t *testing.T) {
	t.Parallel()
	node := zyretest.Start(t, zyre.Config{Groups: []string{"MINE"}})
	cfg := bridge.Config{URL: startServer(t, 0).ClientURL(), Site: "a", Groups: []string{"MINE", "CHAT"}, Import: []string{"print"}}
	for range 2 {
		br := check.Must(bridge.Connect(t.Context(), node, cfg))
		if _, err := bridge.Connect(t.Context(), node, cfg); err == nil || !strings.Contains(err.Error(), "already has a bridge") {
			t.Errorf("a second bridge on the node: %v", err)
		}
		check.Must(0, br.Close(t.Context()))
		if groups := node.Groups(); !slices.Equal(groups, []string{"MINE"}) {
			t.Errorf("the node is in %q", groups)
		}
		for _, l := range hooks.LayersOf(node).All() {
			t.Errorf("the node has the layer %q", l.Name)
		}
	}
}
