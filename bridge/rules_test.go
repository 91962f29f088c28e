package bridge_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// startRuledOffice starts an office with the owner's node, and a bridge of the member "link".
func startRuledOffice(t *testing.T, r *meshtest.Roster, cfg bridge.Config) *office {
	t.Helper()
	own := r.Config(meshtest.Owner)
	own.Discard = true
	o := &office{Mesh: meshtest.Attach(t, zyretest.Start(t, own))}
	cfg.Logger = slog.New(slog.NewTextHandler(o, nil))
	o.node = zyretest.Start(t, r.Config("link"), o.Node())
	o.bridge = check.Must(bridge.Connect(t.Context(), o.node, cfg))
	t.Cleanup(func() { _ = o.bridge.Close(t.Context()) })
	return o
}

func answerWithCaller(node *zyre.Node) service.Handler {
	return func(_ context.Context, r *service.Request) ([]byte, error) {
		caller, _ := node.Identity(r.Caller)
		return []byte(caller.Name), nil
	}
}

func TestBridgeHasTheRightsOfItsMember(t *testing.T) {
	long.Only(t)
	t.Parallel()
	hub := startServer(t, -1)
	near := meshtest.NewRoster(t, "owner call *", "link", "s1")
	far := meshtest.NewRoster(t, "owner serve *", "link")
	exporter := startRuledOffice(t, far, bridge.Config{URL: hub.ClientURL(), Site: "a", Export: []string{"print"}})
	check.Must(exporter.Serve("print", answerWithCaller(exporter.Node())))
	importer := startRuledOffice(t, near, bridge.Config{URL: hub.ClientURL(), Site: "b", Import: []string{"print"}})
	importer.awaitLog(t, `link may not serve \"print\"`)

	// A node that may not serve does not keep the bridge from importing.
	poser := meshtest.Attach(t, zyretest.Start(t, near.Unchecked("s1"), importer.node))
	check.Must(poser.Serve("print", answerWithCaller(poser.Node())))
	zyretest.Wait(t, func() bool { return len(importer.node.PeersByGroup("@print")) == 1 }, "the poser")
	near.SetRules("owner call *\nlink serve print")
	zyretest.Wait(t, func() bool { return len(importer.Instances("print")) > 0 }, "the service is not imported")

	ctx := meshtest.Context(t)
	_, err := importer.Call(ctx, "print", nil)
	if !errors.Is(err, roster.ErrDenied) || !strings.Contains(err.Error(), `link may not call "print"`) {
		t.Errorf("got %v, want the refusal of the far bridge", err)
	}
	exporter.awaitLog(t, `link may not call \"print\"`)
	far.SetRules("owner serve *\nlink call print")
	zyretest.Wait(t, func() bool {
		answer, err := importer.Call(ctx, "print", nil)
		return err == nil && string(answer) == "link"
	}, "the call is not allowed")
}

func TestAMemberCannotStopABridge(t *testing.T) {
	long.Only(t)
	t.Parallel()
	hub := startServer(t, -1)
	far, err := connectNATS(t, hub.ClientURL()).SubscribeSync("zyre.-.shout.a.CHAT")
	if err != nil {
		t.Fatal(err)
	}
	members := meshtest.NewRoster(t, "link serve print", "link", "standby", "guest")
	cfg := bridge.Config{URL: hub.ClientURL(), Site: "a", Groups: []string{"CHAT"}}
	o := startRuledOffice(t, members, cfg)
	zyretest.Wait(t, o.bridge.Acting, "the bridge is not active")

	guestConfig := members.Config("guest")
	guestConfig.Discard = true
	guestConfig.Groups = []string{"@bridge/x", "@bridge/a"}
	guest := zyretest.Start(t, guestConfig, o.node)
	o.awaitLog(t, "ignoring a peer that claims to be a bridge")
	if err := guest.Shout(t.Context(), "CHAT", []byte("hello")); err != nil {
		t.Fatal(err)
	}
	if _, err := far.NextMsgWithContext(meshtest.Context(t)); err != nil {
		t.Fatalf("the shout did not reach the server: %v", err)
	}

	// A real bridge is believed, which shows that both sides encode its key alike.
	cfg.Site = "b"
	rival := check.Must(bridge.Connect(t.Context(), zyretest.Start(t, members.Config("standby"), o.node), cfg))
	t.Cleanup(func() { _ = rival.Close(context.Background()) })
	o.awaitLog(t, "two different site names")
}
