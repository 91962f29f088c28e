package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestTheWaitAdaptsToLatency(t *testing.T) {
	for name, tt := range map[string]struct {
		delay   time.Duration
		members int
		within  time.Duration
	}{
		"cable":  {0, 3, 500 * time.Millisecond},
		"far":    {500 * time.Millisecond, 3, 8 * time.Second},
		"nobody": {0, 0, 2 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				var node *zyre.Node
				command := lan.Host("command", func(ctx context.Context, _ string) (err error) {
					time.Sleep(10 * time.Second)
					if node, err = zyre.Start(ctx, zyre.Config{}); err != nil {
						return err
					}
					began := time.Now()
					w := lookup.Wait{Node: node, Time: 2 * time.Second}
					_, err = lookup.AwaitMembers(ctx, &w, console.NewPrinter(io.Discard, false), "G")
					err = errors.Join(err, w.Run(ctx))
					members := node.PeersByGroup("G")
					if took := time.Since(began); len(members) != tt.members || took > tt.within {
						t.Errorf("%d members after %v: %v", len(members), took, err)
					}
					return node.Close(ctx)
				})
				for i := range tt.members {
					member := lan.Host(fmt.Sprint("member", i), runMember)
					link := zyretest.Link{Delay: tt.delay, Jitter: tt.delay / 10}
					lan.SetLink(command, member, link)
					lan.SetLink(member, command, link)
				}
				time.Sleep(time.Minute)
			})
		})
	}
}

func runMember(ctx context.Context, _ string) error {
	node, err := zyre.Start(ctx, zyre.Config{Groups: []string{"G"}, Discard: true})
	if err != nil {
		return err
	}
	<-ctx.Done()
	return node.Close(ctx)
}
