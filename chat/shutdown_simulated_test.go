package chat

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestShutdownYieldsAndStoresEveryAcknowledgedMessage(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var confirmed meshtest.Confirmed
		sender := lan.Host("sender", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
			defer node.Close(ctx)
			confirmed.Shout(ctx, node, "TEA", 50*time.Millisecond)
			return nil
		})
		ann := addUser(t, lan, "ann")
		// Closing the node waits for this peer, and meanwhile the node acknowledges the sender's shouts.
		bob := addUser(t, lan, "bob", withoutDir, func(cfg *zyre.Config, _ *Options) { cfg.Groups = nil })
		lan.SetLink(bob.Host, ann.Host, zyretest.Link{Delay: 200 * time.Millisecond})
		zyretest.Wait(t, func() bool { return len(ann.chat().Node().Peers()) == 2 }, "the peers do not connect")
		zyretest.Wait(t, func() bool { return confirmed.Count() > 0 }, "nothing is acknowledged")
		chat := ann.chat()
		check.NoError(t, chat.Node().Whisper(t.Context(), bob.chat().Node().ID(), []byte("bye")))
		ann.Stop()
		time.Sleep(time.Second)
		sender.Stop()

		var yielded, stored []string
		for ev := range chat.Events(t.Context()) {
			yielded = append(yielded, ev.Message.Text)
		}
		ann.Start()
		for _, m := range ann.room().History("", -1) {
			stored = append(stored, m.Text)
		}
		check.Equal(t, "acknowledged messages without an event", len(confirmed.Missing(yielded)), 0)
		check.Equal(t, "acknowledged messages that are not stored", len(confirmed.Missing(stored)), 0)
	})
}

// notify runs a program that says some texts in TEA and exits at once. It returns how long shutdown took, the
// warnings, and its result. prepare may be nil.
func notify(lan *zyretest.LAN, prepare func(*zyretest.Host), opt Options, shutdown func(*Chat) error, texts ...string) (took time.Duration, log string, err error) {
	var warnings bytes.Buffer
	done := make(chan struct{})
	cron := lan.Host("cron", func(ctx context.Context, _ string) error {
		defer close(done)
		time.Sleep(time.Second) // for prepare
		logger := slog.New(slog.NewTextHandler(&warnings, &slog.HandlerOptions{Level: slog.LevelWarn}))
		c := check.Must(Start(ctx, zyre.Config{Name: "cron", Logger: logger}, opt))
		room := check.Must(c.Join("TEA"))
		for _, text := range texts {
			check.Must(room.Say(ctx, text))
		}
		start := time.Now()
		err = shutdown(c)
		took = time.Since(start)
		return nil
	})
	if prepare != nil {
		prepare(cron)
	}
	<-done
	return took, warnings.String(), err
}

func shutDown(c *Chat) error { return c.Shutdown(context.Background()) }

func TestAMessageBeforeShutdownReachesTheRoom(t *testing.T) {
	for name, link := range map[string]zyretest.Link{"fast": {}, "slow": {Delay: 150 * time.Millisecond}} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann := addUser(t, lan, "ann")
				time.Sleep(time.Minute)
				slow := func(cron *zyretest.Host) {
					lan.SetLink(cron, ann.Host, link)
					lan.SetLink(ann.Host, cron, link)
				}
				took, log, err := notify(lan, slow, Options{}, shutDown, "one", "two")
				check.NoError(t, err)
				check.Equal(t, "warnings", log, "")
				check.Equal(t, "waits for the whole timeout", took >= 3*time.Second, false)
				time.Sleep(time.Second)
				wantTexts(t, ann.room().History("", -1), "one", "two")
			})
		})
	}
}

func TestAProgramInTheRoomGetsAMessageBeforeShutdown(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		heard := make(chan string, 9)
		lan.Host("logger", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Groups: []string{"TEA"}}))
			defer node.Close(ctx)
			for ev, err := range node.Events(ctx) {
				if err == nil && ev.Kind == zyre.Shout {
					heard <- string(ev.Frames[0])
				}
			}
			return nil
		})
		time.Sleep(time.Minute)
		_, _, err := notify(lan, nil, Options{}, shutDown, "one")
		check.NoError(t, err)
		time.Sleep(time.Second)
		check.Equal(t, "shouts", len(heard), 1)
	})
}

func TestShutdownReportsUnreceivedMessages(t *testing.T) {
	for name, tt := range map[string]struct {
		shutdown func(*Chat) error
		wait     time.Duration
	}{
		"no deadline": {shutDown, 3 * time.Second},
		"deadline": {func(c *Chat) error {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			return c.Shutdown(ctx)
		}, time.Second / 2},
		"after a signal": {func(c *Chat) error {
			ctx, cancel := context.WithCancel(context.Background())
			cancel()
			return c.Shutdown(ctx)
		}, 2 * time.Second},
		"after leaving": {func(c *Chat) error { return errors.Join(c.Conversations()[0].Leave(), shutDown(c)) }, 0},
	} {
		for _, dir := range []string{"", t.TempDir()} {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				took, log, err := notify(lan, nil, Options{Dir: dir}, tt.shutdown, "one")
				isLost := dir == ""
				if (err != nil) != isLost || errors.Is(err, zyre.ErrUnconfirmed) != isLost {
					t.Errorf("%s, Dir %q: got %v", name, dir, err)
				}
				check.Equal(t, name+": waits", took.Round(time.Second/2), tt.wait)
				check.Equal(t, name+": warns that they are kept", strings.Contains(log, "when this chat runs again"), !isLost)
			})
		}
	}
}

func TestOnlyTheMessagesOfThisRunDelayShutdown(t *testing.T) {
	opt := Options{Dir: t.TempDir()}
	for _, texts := range [][]string{{"one"}, nil} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			took, log, err := notify(lan, nil, opt, shutDown, texts...)
			check.NoError(t, err)
			check.Equal(t, "waits", took > 20*time.Millisecond, texts != nil)
			check.Equal(t, "warns", log != "", texts != nil)
		})
	}
}

func TestUnreceivedFollowsTheMembers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann", withoutDir)
		alone := check.Must(ann.room().Say(t.Context(), "alone"))
		check.Equal(t, "in an empty room", alone.Unreceived, true)
		check.Equal(t, "delivery", alone.Delivery, "")
		bob := addUser(t, lan, "bob")
		check.Equal(t, "after a member has joined", ann.awaitMessage(Changed, alone.ID).Unreceived, false)
		check.Equal(t, "with a member", check.Must(ann.room().Say(t.Context(), "together")).Unreceived, false)
		time.Sleep(time.Second)

		// The member is killed, so its session ends long before it could time out.
		lan.Partition(bob.Host)
		lost := check.Must(ann.room().Say(t.Context(), "lost"))
		bob.Kill()
		lan.Heal()
		check.Equal(t, "after the member has exited", ann.awaitMessage(Changed, lost.ID).Unreceived, true)
		check.Equal(t, "the acknowledged message", ann.room().History("", 2)[0].Unreceived, false)
		check.Equal(t, "reports the loss", errors.Is(shutDown(ann.chat()), zyre.ErrUnconfirmed), true)
	})
}

func TestAMessageThatIsSentAgainCanStillBeLost(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann", withoutDir)
		check.Must(ann.room().Say(t.Context(), "alone"))
		logger := lan.Host("logger", func(ctx context.Context, _ string) error {
			node := check.Must(zyre.Start(ctx, zyre.Config{Groups: []string{"TEA"}, Discard: true}))
			defer node.Close(ctx)
			<-ctx.Done()
			return nil
		})
		time.Sleep(5 * time.Second)
		lan.Partition(logger)
		core := ann.chat().core
		core.AwaitMembers(t.Context(), 0, hooks.Of(core.Node()).Evidence)
		check.Equal(t, "unreceived while the member seems connected", core.Unreceived(), 0)
		time.Sleep(5 * time.Minute)
		check.Equal(t, "unreceived after its session has expired", core.Unreceived(), 1)
	})
}
