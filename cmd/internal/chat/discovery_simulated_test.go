package chat

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// runScript runs a piped chat with a state directory, without its window, which needs a real socket. obstruct is
// called with its host before it starts.
func runScript(t *testing.T, lan *zyretest.LAN, name, state, script string, obstruct func(*zyretest.Host)) {
	t.Helper()
	start, ended := make(chan bool), make(chan error, 1)
	out := clitest.NewOutput()
	obstruct(lan.Host(name, func(ctx context.Context, _ string) error {
		<-start
		core := check.Must(talk.Start(ctx, zyre.Config{Name: "bot", Groups: []string{"G"}}, talk.Options{Dir: state}))
		screen := check.Must(ui.OpenScreen(strings.NewReader(script), out, out, false))
		c := NewSession(core, newInput(screen), Options{Stdout: out, Stderr: out, Wait: 3 * time.Second, AwaitRoster: cli.AwaitNewestRoster})
		ended <- errors.Join(c.loop(ctx), c.stopServices(ctx), core.Close(ctx), core.Node().Close(ctx))
		return nil
	}))
	close(start)
	if err := <-ended; err != nil {
		t.Errorf("the script has failed: %v\n%s", err, out)
	}
	time.Sleep(time.Second)
}

func TestALateProgramGetsStoredLinesOnceAndNoDeletedOnes(t *testing.T) {
	state := t.TempDir()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		meshtest.AddHostWith(lan, "ann", zyre.Config{Groups: []string{"G"}})
		heard := clitest.NewOutput()
		bob := lan.Host("bob", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Groups: []string{"G", "H"}, Interval: 100 * time.Millisecond}))
			for ev, err := node.Recv(ctx); err == nil; ev, err = node.Recv(ctx) {
				if ev.Kind == zyre.Shout {
					fmt.Fprintf(heard, "%s;", ev.Frames[0])
				}
			}
			return node.Close(ctx)
		})
		runScript(t, lan, "bot", state, "secret\none\n/delete secret\n/join H\ntwo\n", func(bot *zyretest.Host) {
			lan.Cut(bot, bob)
			time.AfterFunc(6*time.Second, lan.Heal)
		})
		check.Equal(t, "what bob got", heard.String(), "one;two;")
	})
}

func TestAScriptWaitsForAContactWhoseBeaconsAreLost(t *testing.T) {
	state := t.TempDir()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		meshtest.AddHostWith(lan, "ann", zyre.Config{Groups: []string{"G"}})
		var core *talk.Chat
		bob := lan.Host("bob", func(ctx context.Context, dir string) error {
			core = check.Must(talk.Start(ctx, zyre.Config{Name: "bob", Groups: []string{"G"}}, talk.Options{Dir: dir}))
			<-ctx.Done()
			ctx = context.WithoutCancel(ctx)
			return errors.Join(core.Close(ctx), core.Node().Close(ctx))
		})
		runScript(t, lan, "first", state, "/w bob one\n", func(*zyretest.Host) {})
		runScript(t, lan, "second", state, "/w bob two\n", func(*zyretest.Host) {
			lan.Partition(bob)
			time.AfterFunc(1500*time.Millisecond, lan.Heal)
		})
		check.Equal(t, "whispers at bob", len(core.Host().Messages(talk.Whispers, 10)), 2)
	})
}
