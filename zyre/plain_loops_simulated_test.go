package zyre_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/plainloop"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// loopLimits are 1/64 of the defaults. A node then holds loopMsgs messages or loopBytes for a blocked loop.
var loopLimits = zyre.Limits{QueueMsgs: 1024, EventMsgs: 1024, QueueBytes: 1 << 20, EventBytes: 1 << 20}

const (
	loopMsgs  = 17 * 1024
	loopBytes = 3 << 20
)

var silentLogger = slog.New(slog.DiscardHandler)

// addLoopNode starts a node with loopLimits on a new host, and runs program unless that is nil.
func addLoopNode(lan *zyretest.LAN, cfg zyre.Config, program func(context.Context, *zyre.Node)) (*zyre.Node, *zyretest.Host) {
	cfg.Limits = loopLimits
	started := make(chan *zyre.Node, 1)
	host := lan.Host(cfg.Name, func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, cfg))
		defer node.Close(ctx)
		started <- node
		if program != nil {
			program(ctx, node)
		}
		<-ctx.Done()
		return nil
	})
	return <-started, host
}

// startLoops starts the three nodes of a pattern. They get cfg with their own names and groups.
func startLoops(lan *zyretest.LAN, cfg zyre.Config, p plainloop.Pattern, count, size int) (client, server, sink *plainloop.Loop) {
	add := func(name string, groups ...string) *plainloop.Loop {
		l := &plainloop.Loop{Pattern: p, Count: count, Size: size}
		cfg.Name = name
		cfg.Groups = groups
		addLoopNode(lan, cfg, func(ctx context.Context, node *zyre.Node) {
			l.Node = node
			l.Run(ctx)
		})
		return l
	}
	sink = add(plainloop.Sink)
	server = add(plainloop.Server, plainloop.Group)
	time.Sleep(time.Second)
	return add(plainloop.Client), server, sink
}

func TestPlainLoops(t *testing.T) {
	for _, p := range plainloop.Patterns {
		for _, v := range []struct {
			count, size int
			fits        bool
		}{
			{loopMsgs, 100, true},
			{loopBytes >> 16, 1 << 16, true},
			{4 * loopMsgs, 100, false},
			{4 * loopBytes >> 16, 1 << 16, false},
		} {
			t.Run(fmt.Sprintf("%s/%d of %d bytes", p.Name, v.count, v.size), func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
					client, server, sink := startLoops(lan, zyre.Config{Logger: silentLogger}, p, v.count, v.size)
					last := client
					if p.Forwards {
						last = sink
					}
					if v.fits || p.Forwards {
						time.Sleep(5 * time.Second)
						wantAllDelivered(t, client, server, last)
						return
					}
					time.Sleep(time.Minute)
					wantLossesCounted(t, client, server)
				})
			})
		}
	}
}

func wantAllDelivered(t *testing.T, client, server, last *plainloop.Loop) {
	t.Helper()
	check.Equal(t, "messages at the server", server.Received.Load(), int64(client.Count))
	check.Equal(t, "messages from the server", last.Received.Load(), int64(client.Count))
	check.Equal(t, "exits", client.Exits.Load()+server.Exits.Load(), 0)
}

func wantLossesCounted(t *testing.T, client, server *plainloop.Loop) {
	t.Helper()
	answers := server.Received.Load()
	if server.Greets {
		answers = int64(server.Count)
	}
	check.Equal(t, "sends of the client that have returned", client.Sent.Load()+client.Failed.Load(), int64(client.Count))
	check.Equal(t, "sends of the server that have returned", server.Sent.Load()+server.Failed.Load(), answers)
	if client.Exits.Load() == 0 {
		t.Error("the session has survived a volume above the limits")
	}
	for from, to := range map[*plainloop.Loop]*plainloop.Loop{client: server, server: client} {
		if missing := from.Sent.Load() - to.Received.Load(); missing > from.Lost.Load() {
			t.Errorf("%d messages of the %s are missing, but its exits count %d", missing, from.Node.Name(), from.Lost.Load())
		}
	}
}
