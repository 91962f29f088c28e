package zyre_test

import (
	"context"
	"log"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// lines is a log whose lines a test can await.
type lines chan string

func (l lines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

// overfill runs a node with logger that receives its first events, and then no more, while two
// peers whisper more than its queue holds. It returns after ten seconds.
func overfill(lan *zyretest.LAN, logger *slog.Logger, events int) {
	lan.Host("deaf", func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, zyre.Config{Name: "deaf", Logger: logger, Limits: zyre.Limits{EventMsgs: 100}})
		if err != nil {
			return err
		}
		for range events {
			if _, err := node.Recv(ctx); err != nil {
				return err
			}
		}
		<-ctx.Done()
		return node.Close(ctx)
	})
	for _, name := range []string{"talker1", "talker2"} {
		lan.Host(name, func(ctx context.Context, _ string) error {
			node, err := zyre.Start(ctx, zyre.Config{Discard: true})
			if err != nil {
				return err
			}
			defer node.Close(ctx)
			peer, err := node.WaitPeer(ctx, "deaf")
			for i := 0; i < 200 && err == nil; i++ {
				err = node.Whisper(ctx, peer.ID, []byte("hello"))
				time.Sleep(time.Millisecond)
			}
			<-ctx.Done()
			return err
		})
	}
	time.Sleep(10 * time.Second)
}

func TestUnreadEventsAreLogged(t *testing.T) {
	for _, c := range []struct {
		name      string
		hasLogger bool
		received  int
	}{
		{name: "with a logger", hasLogger: true},
		{name: "with a logger, in a program that reads events", hasLogger: true, received: 1},
		{name: "without a logger"},
		{name: "without a logger, in a program that reads events", received: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				own := make(lines, 100)
				standard := make(lines, 100)
				defer log.SetOutput(log.Writer())
				log.SetOutput(standard) // where slog.Default writes
				var logger *slog.Logger
				if c.hasLogger {
					logger = slog.New(slog.NewTextHandler(own, &slog.HandlerOptions{Level: slog.LevelWarn}))
				}
				overfill(lan, logger, c.received)
				check.Equal(t, "Config.Logger has a warning", len(own) > 0, c.hasLogger)
				check.Equal(t, "slog.Default has a warning", len(standard) > 0, !c.hasLogger)
				check.Equal(t, "it advises Recv", own.warningsAboutDiscard()+standard.warningsAboutDiscard() > 0, c.received == 0)
			})
		})
	}
}

// warningsAboutDiscard empties l, and counts the warnings that name both remedies.
func (l lines) warningsAboutDiscard() (n int) {
	for len(l) > 0 {
		line := <-l
		if strings.Contains(line, "WARN") && strings.Contains(line, "Recv") && strings.Contains(line, "Config.Discard") {
			n++
		}
	}
	return n
}
