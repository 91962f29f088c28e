package chat

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// addProgram starts a member of TEA that is not a chat, and waits until it has connected.
func addProgram(lan *zyretest.LAN) *zyretest.Host {
	defer time.Sleep(2 * time.Second)
	return lan.Host("program", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Name: "program", Groups: []string{"TEA"}, Discard: true}))
		<-ctx.Done()
		return node.Close(ctx)
	})
}

func TestAProgramIsAMemberButLeavesAMessageUnreceived(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann")
		cron := addUser(t, lan, "cron", withoutDir, func(cfg *zyre.Config, _ *Options) { cfg.Cluster = "other" })
		addProgram(lan)
		check.Equal(t, "without Dir", check.Must(cron.room().Say(t.Context(), "done")).Unreceived, true)
		start := time.Now()
		check.NoError(t, shutDown(cron.chat()))
		check.Equal(t, "Shutdown waits", time.Since(start) > time.Second/2, false)

		sent := check.Must(ann.room().Say(t.Context(), "hello"))
		check.Equal(t, "with Dir", sent.Unreceived, true)
		inWindow, _ := ann.chat().seat.Message(sent.ID)
		check.Equal(t, "in the window", inWindow.Unreceived, false)
		ann.Stop()
		ann.Start()
		check.Equal(t, "after a restart", ann.room().History("", 1)[0].Unreceived, true)
		addUser(t, lan, "bob")
		check.Equal(t, "after a chat has joined", ann.awaitMessage(Changed, sent.ID).Unreceived, false)
	})
}

func TestAProgramDoesNotReceiveAFile(t *testing.T) {
	path := newFile(t, "report", "x")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann", withoutDir)
		addProgram(lan)
		check.Must(ann.room().SendFile(t.Context(), path))
		check.Equal(t, "reports the loss", errors.Is(shutDown(ann.chat()), zyre.ErrUnconfirmed), true)
	})
}

// A blackout is a room in which bob has stopped responding, and ann has then said something.
type blackout struct {
	lan  *zyretest.LAN
	ann  *user
	sent Message
}

func TestShutdownWithAMemberThatDoesNotRespond(t *testing.T) {
	expire := func(blackout) { time.Sleep(time.Minute) }
	for name, tt := range map[string]struct {
		hasCarol bool // she responds
		then     func(blackout)
		isLost   bool // nobody has the message
		fails    bool // even with Dir
	}{
		"still listed": {then: func(blackout) {}, isLost: true},
		"expired":      {then: expire, isLost: true},
		"a program came too late": {isLost: true, then: func(b blackout) {
			program := addProgram(b.lan)
			expire(b)
			program.Stop()
			time.Sleep(time.Second)
		}},
		"another has it":     {hasCarol: true, then: func(blackout) {}},
		"another had it":     {hasCarol: true, then: expire},
		"the node is shared": {hasCarol: true, then: func(b blackout) { b.ann.chat().Node() }, fails: true},
		"a program misses a whisper": {hasCarol: true, fails: true, then: func(b blackout) {
			b.lan.Partition(addProgram(b.lan))
			check.Must(check.Must(b.ann.chat().With("program")).Say(context.Background(), "psst"))
		}},
	} {
		for _, dir := range []string{"", t.TempDir()} {
			t.Run(fmt.Sprintf("%s, Dir %t", name, dir != ""), func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
					var log strings.Builder
					b := startBlackout(t, lan, dir, &log, tt.hasCarol)
					tt.then(b)
					err := shutDown(b.ann.chat())
					fails := tt.fails || (tt.isLost && dir == "")
					if (err != nil) != fails || errors.Is(err, zyre.ErrUnconfirmed) != fails {
						t.Errorf("got %v", err)
					}
					check.Equal(t, "warns", strings.Contains(log.String(), "runs again"), tt.isLost && dir != "")
					check.Equal(t, "unreceived", b.sent.Conversation.History("", -1)[0].Unreceived, tt.isLost)
				})
			})
		}
	}
}

func startBlackout(t *testing.T, lan *zyretest.LAN, dir string, log *strings.Builder, hasCarol bool) blackout {
	ann := addUser(t, lan, "ann", func(cfg *zyre.Config, opt *Options) {
		cfg.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		opt.Dir = dir
	})
	bob := addUser(t, lan, "bob", withoutDir)
	var carol *user
	if hasCarol {
		carol = addUser(t, lan, "carol", withoutDir)
	}
	time.Sleep(2 * time.Second)
	lan.Partition(bob.Host)
	sent := check.Must(ann.room().Say(t.Context(), "hello"))
	if hasCarol {
		time.Sleep(time.Second)
		carol.Stop()
	}
	return blackout{lan: lan, ann: ann, sent: sent}
}

func TestShutdownReportsADeletionThatMayBeLost(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		b := startBlackout(t, lan, "", new(strings.Builder), true)
		check.NoError(t, b.ann.chat().Delete(t.Context(), b.sent.ID))
		check.Equal(t, "reports the loss", errors.Is(shutDown(b.ann.chat()), zyre.ErrUnconfirmed), true)
	})
}

func TestShutdownDoesNotPromiseToSendWhatItCannotSave(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		breakDisk := func(c *Chat) error {
			archive := filepath.Join(c.core.Dir(), "archive")
			return errors.Join(os.RemoveAll(archive), os.WriteFile(archive, nil, 0o600), shutDown(c))
		}
		_, log, err := notify(lan, nil, Options{Dir: t.TempDir(), Keep: Forever}, breakDisk, "one")
		check.Equal(t, "reports the loss", errors.Is(err, zyre.ErrUnconfirmed), true)
		check.Equal(t, "promises to send it", strings.Contains(log, "runs again"), false)
	})
}
