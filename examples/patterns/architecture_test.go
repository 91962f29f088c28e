package patterns

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/tester"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// Control messages are text that any language can write, and data is bytes. This test makes a
// call by hand.
func TestCheapOrNasty(t *testing.T) {
	ctx, m := start(t, 1)
	offer(t, m[0], "upper", func(r *service.Request) (string, error) { return strings.ToUpper(string(r.Body)), nil })
	node := zyretest.Start(t, zyre.Config{}, m[0].Node())
	check.NoError(t, node.Whisper(ctx, m[0].Node().ID(), []byte("ZSV1 CALL 9f3c1b7ad204e6f8-1 upper\n\nhello")))
	want(t, string(await(ctx, t, node, zyre.Whisper).Frames[0]), "ZSV1 DONE 9f3c1b7ad204e6f8-1\n\nHELLO")
}

// A published file is delivered to every node that has an inbox.
func TestTransferringFiles(t *testing.T) {
	ctx, m := start(t, 2)
	delivered, inbox := make(chan string, 1), t.TempDir()
	to, err := content.Attach(m[1].Node(), content.Options{Inbox: inbox, Notify: func(ev content.Event) {
		if ev.Kind == content.Delivered {
			delivered <- ev.File.Path
		}
	}})
	check.NoError(t, err)
	defer to.Close(ctx)
	from, err := content.Attach(m[0].Node(), content.Options{})
	check.NoError(t, err)
	defer from.Close(ctx)
	check.NoError(t, from.PublishReader(strings.NewReader("see you at nine"), "note.txt"))
	text, err := os.ReadFile(filepath.Join(inbox, <-delivered))
	check.NoError(t, err)
	want(t, string(text), "see you at nine")
}

// A server publishes directories, and clients keep copies of them, without a mesh.
func TestFileMQ(t *testing.T) {
	source, inbox := memstore.New(memstore.Options{}), memstore.New(memstore.Options{})
	server, err := filemq.Serve(t.Context(), filemq.ServerConfig{Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/photos", Source: source}}})
	check.NoError(t, err)
	defer server.Close(context.Background())
	client, err := filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://" + server.Addr().String()})
	check.NoError(t, err)
	defer client.Close(context.Background())
	check.NoError(t, client.Subscribe("/photos", inbox))
	check.NoError(t, source.Put("cat.jpg", []byte("pixels"), time.Now()))
	zyretest.Wait(t, func() bool { _, there := inbox.Get("cat.jpg"); return there }, "the photo does not arrive")
}

// Every node is connected to every other node, without a broker.
func TestHarmony(t *testing.T) {
	nodes := zyretest.Mesh(t, 4)
	for _, node := range nodes {
		want(t, len(node.Peers()), 3)
	}
}

// Nodes that know the same hub find each other. On a local network, beacons do the same.
func TestCooperativeDiscovery(t *testing.T) {
	hub, err := zyre.ServeGossip(t.Context(), zyre.Config{Interface: "lo", GossipBind: []string{"tcp://127.0.0.1:*"}}, nil)
	check.NoError(t, err)
	defer hub.Close(context.Background())
	node := zyretest.Start(t, zyre.Config{GossipConnect: hub.Endpoints()[:1]})
	other := zyretest.Start(t, zyre.Config{GossipConnect: hub.Endpoints()[:1]})
	want(t, await(t.Context(), t, node, zyre.Enter).Peer, other.ID())
}

// A node that leaves or vanishes is reported to all others, with the reason.
func TestDetectingDisappearances(t *testing.T) {
	ctx, m := start(t, 2)
	check.NoError(t, m[1].Node().Close(ctx))
	want(t, await(ctx, t, m[0].Node(), zyre.Exit).Reason, "goodbye")
}

// A shout reaches the members of a group.
func TestGroupMessaging(t *testing.T) {
	member := zyretest.Start(t, zyre.Config{Groups: []string{"CHAT"}})
	node := zyretest.Start(t, zyre.Config{}, member)
	check.NoError(t, node.Shout(t.Context(), "CHAT", []byte("lunch is ready")))
	want(t, string(await(t.Context(), t, member, zyre.Shout).Frames[0]), "lunch is ready")
}

// A simulated mesh survives all kinds of faults, and the same seed repeats them.
func TestSimulation(t *testing.T) {
	world, err := tester.Draw(7, tester.Options{})
	check.NoError(t, err)
	if result := tester.Play(world, tester.Watch{}); result.Failure != nil {
		t.Error(result.Failure)
	}
}

// logLines is a sink that passes on texts.
type logLines chan string

func (l logLines) Append(ctx context.Context, records []zrelog.Record) error {
	for _, r := range records {
		if r.Event == zrelog.Text {
			l <- r.Text
		}
	}
	return ctx.Err()
}

// A collector receives the log lines of all programs, which discover it automatically.
func TestDistributedLogging(t *testing.T) {
	node, lines := zyretest.Start(t, zyre.Config{}), make(logLines, 10)
	c, err := collector.Start(t.Context(), collector.Config{Node: zyre.Config{Interface: "lo", BeaconPort: -1, Peers: node.Endpoints()[:1]}, Sink: lines})
	check.NoError(t, err)
	defer c.Close(context.Background())
	report := zrelog.Attach(node, zrelog.Options{})
	defer report.Close()
	slog.New(report.Handler(nil)).Warn("pressure is high")
	want(t, <-lines, "pressure is high")
}
