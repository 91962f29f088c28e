package lookup

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestWaitsEndWhileUnrelatedNodesKeepAppearing(t *testing.T) {
	const wait = 3 * time.Second
	out := console.NewPrinter(io.Discard, false)
	// Each function reports whether it has the right result.
	for name, await := range map[string]func(context.Context, *zyre.Node) bool{
		"shout": func(ctx context.Context, node *zyre.Node) bool {
			_, members, _ := awaitAllMembers(ctx, node, out, "G", wait)
			return len(members) == 1
		},
		"shout to nobody": func(ctx context.Context, node *zyre.Node) bool {
			_, _, err := awaitAllMembers(ctx, node, out, "other", wait)
			return err != nil
		},
		"pub to nobody": func(ctx context.Context, node *zyre.Node) bool {
			return AwaitSubscribers(ctx, &Wait{Node: node, Time: wait}, out, "topic") != nil
		},
		"doctor": func(ctx context.Context, node *zyre.Node) bool {
			time.Sleep(wait)
			for range 3 {
				AwaitConnections(ctx, node, wait, false)
			}
			return len(node.Peers()) == 1
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "shout" {
				long.Only(t)
			}
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				took := runAmongStrangers(t, lan, await)
				if limit := wait + peerwait.Overtime(wait); took < peerwait.Overtime(wait) || took > limit+2*waitrule.QuietTime {
					t.Errorf("took %v; the strangers should extend the wait to at most %v", took, limit)
				}
			})
		})
	}
}

// runAmongStrangers times await on a new node, while nodes that never finish a handshake keep appearing.
// A member of the group G starts after a second.
func runAmongStrangers(t *testing.T, lan *zyretest.LAN, await func(context.Context, *zyre.Node) bool) time.Duration {
	run := func(delay time.Duration, groups ...string) zyretest.Program {
		return func(ctx context.Context, _ string) error {
			time.Sleep(delay)
			node, err := zyre.Start(ctx, zyre.Config{Groups: groups, Discard: true})
			if err != nil {
				return err
			}
			<-ctx.Done()
			return node.Close(ctx)
		}
	}
	took := make(chan time.Duration, 1)
	command := lan.Host("command", func(ctx context.Context, _ string) error {
		began := time.Now()
		defer func() { took <- time.Since(began) }()
		node, err := zyre.Start(ctx, zyre.Config{})
		if err != nil {
			return err
		}
		if !await(ctx, node) {
			t.Error("the wait has the wrong result")
		}
		return node.Close(ctx)
	})
	lan.Host("member", run(time.Second, "G"))
	stranger := lan.Host("stranger", run(0))
	lan.Cut(command, stranger)
	for range 120 {
		select {
		case d := <-took:
			return d
		case <-time.After(time.Second / 2):
			stranger.PowerOff()
			stranger.Start()
		}
	}
	return time.Minute
}
