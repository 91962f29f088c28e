package content_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAnIdleLowPowerReceiverReactsPromptly(t *testing.T) {
	for _, hasFilter := range []bool{false, true} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			var isAccepted atomic.Bool
			opt := content.Options{Inbox: t.TempDir()}
			if hasFilter {
				opt.Accept = func(zyre.Peer) bool { return isAccepted.Load() }
			}
			var node *zyre.Node
			lan.Host("device", func(ctx context.Context, _ string) (err error) {
				node, err = zyre.Start(ctx, zyre.Config{Discard: true, LowPower: true})
				if err != nil {
					return err
				}
				defer node.Close(ctx)
				files, err := content.Attach(node, opt)
				if err != nil {
					return err
				}
				<-ctx.Done()
				return files.Close(ctx)
			})
			publisher := simulatedHosts(lan, zyretest.Link{}, "gateway")[0].files
			publish := func(name string) error { return publisher.PublishReader(strings.NewReader(name), name) }
			wantAfter := func(err error, name string) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(1500 * time.Millisecond)
				if _, err := os.Stat(filepath.Join(opt.Inbox, name)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(3 * time.Minute)
			}
			err := publish("first")
			time.Sleep(time.Minute)
			isAccepted.Store(true)
			wantAfter(err, "first")
			wantAfter(publisher.PublishTo("G", filepath.Join(opt.Inbox, "first"), "grouped"), "first")
			wantAfter(publish("second"), "second")
			wantAfter(node.Join("G"), "@G/grouped")
		})
	}
}
