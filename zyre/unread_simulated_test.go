package zyre_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// lines is a log whose lines a test can await.
type lines chan string

func (l lines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

func TestUnreadEventsAreLogged(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		log := make(lines, 100)
		lan.Host("deaf", func(ctx context.Context, _ string) error {
			logger := slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
			node, err := zyre.Start(ctx, zyre.Config{Name: "deaf", Logger: logger, Limits: zyre.Limits{EventMsgs: 100}})
			if err != nil {
				return err
			}
			<-ctx.Done()
			return node.Close(ctx)
		})
		lan.Host("talker", func(ctx context.Context, _ string) error {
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
		select {
		case line := <-log:
			if !strings.Contains(line, "Config.Discard") {
				t.Errorf("the log says: %s", line)
			}
		case <-time.After(10 * time.Second):
			t.Error("the log is silent")
		}
	})
}
