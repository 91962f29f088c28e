package main

import (
	"context"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// preparePublication changes to a directory with the file "hello", which is too large for one window.
func preparePublication(t *testing.T) {
	// Package signal creates its channels on first use, which must happen outside a simulation.
	_, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	stop()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("hello", make([]byte, 4<<20), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestPublishWaitsOnlyOnceForAReceiverThatHasDisconnected(t *testing.T) {
	preparePublication(t)
	c := sendingCommand{command: "publish hello --wait 1s", peer: "receive DIR", proof: "hello"}
	r := waitScene{hasAnn: true, bob: quittingReceiver(time.Minute)}.play(t, c)
	// The first wait and its repetition each take --wait and an overtime of 3 s.
	r.expectExit(t, cli.ExitFailure, "ann", 8*time.Second+settled, false)
	if r.took < 8*time.Second {
		t.Errorf("the command took only %v, so the wait was not repeated", r.took)
	}
	if !strings.Contains(r.stderr, "bob") {
		t.Errorf("want a warning about bob; standard error is %q", r.stderr)
	}
}

func TestPublishNamesAReceiverThatLeavesHalfway(t *testing.T) {
	preparePublication(t)
	c := sendingCommand{command: "publish hello --wait 1s", peer: "receive DIR", proof: "hello"}
	r := waitScene{hasAnn: true, bob: quittingReceiver(0)}.play(t, c)
	r.expectExit(t, cli.ExitFailure, "ann", time.Second, false)
	if !regexp.MustCompile(`warning: bob \w+ disconnected before receiving all files`).MatchString(r.stderr) {
		t.Errorf("want a warning about bob alone; standard error is %q", r.stderr)
	}
}

// quittingReceiver returns a program that announces itself like zyre receive, but closes its file connection
// as soon as a transfer begins. Its node then stays for the given time.
func quittingReceiver(stay time.Duration) zyretest.Program {
	return func(ctx context.Context, dir string) error { return quitReceiving(ctx, dir, stay) }
}

func quitReceiving(ctx context.Context, dir string, stay time.Duration) error {
	headers := map[string]string{rollout.Header: rollout.Stores}
	node, err := zyre.Start(ctx, zyre.Config{Name: "bob", Headers: headers, Groups: []string{rollout.OffersGroup}, Discard: true})
	if err != nil {
		return err
	}
	defer node.Shutdown(context.WithoutCancel(ctx))
	fetching, quit := context.WithCancel(ctx)
	defer quit()
	c, err := content.Attach(node, content.Options{Inbox: dir, Notify: func(ev content.Event) {
		if ev.Kind == content.Progress {
			quit()
		}
	}})
	if err != nil {
		return err
	}
	<-fetching.Done()
	_ = c.Close(fetching) // aborts, since fetching is done
	_ = clock.Sleep(ctx, stay)
	return nil
}
