//go:build long

package main

import (
	"context"
	"io"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// lines passes each write to the test.
type lines chan string

func (l lines) Write(p []byte) (int, error) {
	l <- string(p)
	return len(p), nil
}

func TestFetchesAPageFromBehindAFirewall(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		out := make(lines, 2)
		lan.Host("kitchen", func(ctx context.Context, _ string) error {
			return run(ctx, io.Discard, "kitchen", nil)
		}).BlockIncoming(true)
		lan.Host("garage", func(ctx context.Context, _ string) error {
			return run(ctx, out, "garage", []string{"kitchen", "garage"})
		})
		zyretest.Wait(t, func() bool { return len(out) == 2 }, "the pages were not fetched")
		if got, want := <-out+<-out, "Hello garage, this is kitchen\nHello garage, this is garage\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
