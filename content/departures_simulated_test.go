package content_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A publisher is killed while a slow inbox is storing its mistake, and its successor publishes the earlier versions.
func TestAnInboxDoesNotListWhatADepartedPublisherIsReplacing(t *testing.T) {
	const files = 10
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		inbox := t.TempDir()
		lan.Host("receiver", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
			defer node.Close(ctx)
			check.Must(content.Attach(node, content.Options{Inbox: inbox, Ask: func(_ context.Context, ev content.Event) bool {
				if ev.File.Size == int64(len("mistake")) {
					time.Sleep(time.Second)
				} else {
					time.Sleep(2 * time.Second)
				}
				return true
			}}))
			<-ctx.Done()
			return nil
		})
		publish := func(text string, hosts int, lifetime time.Duration) {
			host := lan.Host(fmt.Sprint("host", hosts), func(ctx context.Context, _ string) error {
				node := check.Must(zyre.Start(ctx, zyre.Config{Name: "publisher", Discard: true}))
				defer node.Close(ctx)
				c := check.Must(content.Attach(node, content.Options{}))
				for i := range files {
					check.NoError(t, c.PublishReader(strings.NewReader(text), fmt.Sprint(i)))
				}
				<-ctx.Done()
				return nil
			})
			time.Sleep(lifetime)
			host.Kill()
		}
		publish("good", 1, time.Minute)
		publish("mistake", 2, 2500*time.Millisecond)
		publish("good", 3, time.Minute)
		for i := range files {
			check.Equal(t, fmt.Sprint("the copy of ", i), string(check.Must(os.ReadFile(filepath.Join(inbox, fmt.Sprint(i))))), "good")
		}
	})
}
