package zyre

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// slowLines takes a while to pass on each line.
type slowLines struct {
	delay time.Duration
	lines chan string
}

func (w slowLines) Write(line []byte) (int, error) {
	time.Sleep(w.delay) //nolint:forbidigo // virtual time
	w.lines <- string(line)
	return len(line), nil
}

func TestALayerClosesAfterTheLogHasCaughtUp(t *testing.T) {
	for delay, want := range map[time.Duration]int{logTimeout / 2: 1, 3 * logTimeout / 2: 0} {
		synctest.Test(t, func(t *testing.T) {
			w := slowLines{delay, make(chan string, 10)}
			logger := slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelError}))
			n := newLAN().start(t, Config{Name: "alice", Logger: logger})
			for _, name := range []string{"reporter", "other"} {
				n.OnShutdown(name, func(context.Context) error {
					check.Equal(t, "lines before "+name, len(w.lines), want)
					return nil
				})
			}
			n.Logger().Error("last words")
			check.NoError(t, n.Shutdown(t.Context()))
		})
	}
}

func TestShutdownNamesTheCauseOfALoss(t *testing.T) {
	defer log.SetFlags(log.Flags())
	defer log.SetOutput(log.Writer())
	defer slog.SetDefault(slog.Default())
	const timeout = 3 * time.Second
	for _, c := range []struct {
		cleanup, cancel time.Duration
		want            string
	}{
		{0, time.Hour, `closing the node: context deadline exceeded: .* "bob": the peer has left, is unreachable, or is too slow$`},
		{timeout - 100*time.Millisecond, time.Hour, `closing the node: .* "bob": too little time was left`},
		{timeout + 100*time.Millisecond, time.Hour, `closing the node after cleanup had used up the time: .* "bob": too little time was left`},
		{0, time.Second, `closing the node: context canceled: .* "bob": the peer has left`},
	} {
		var lines strings.Builder
		slog.SetDefault(slog.New(slog.NewTextHandler(&lines, nil)))
		synctest.Test(t, func(t *testing.T) {
			l := newLAN()
			bob := l.start(t, Config{Name: "bob", Limits: small, BeaconPort: -1, Logger: slog.New(slog.DiscardHandler)})
			alice := l.start(t, Config{Name: "alice", Peers: bob.Endpoints()})
			awaitConnected(t, alice, bob)
			for i := range uint64(1000) {
				send(t, alice.Whisper(t.Context(), bob.ID(), numbered(i, 1024)))
			}
			alice.OnShutdown("innocent", func(context.Context) error { return nil })
			alice.OnShutdown("cleanup", func(context.Context) error { return clock.Sleep(t.Context(), c.cleanup) })
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer time.AfterFunc(c.cancel, cancel).Stop()
			if err := alice.Shutdown(ctx); !regexp.MustCompile(c.want).MatchString(fmt.Sprint(err)) {
				t.Errorf("got %v, want %s", err, c.want)
			}
		})
		check.Equal(t, "advice in "+lines.String(), strings.Contains(lines.String(), "pass a new one"), c.cancel < timeout)
	}
}

func TestADeferredShutdownWarnsOfWhatItDrops(t *testing.T) {
	defer log.SetFlags(log.Flags()) // slog.SetDefault changes package log too
	defer log.SetOutput(log.Writer())
	defer slog.SetDefault(slog.Default())
	for _, logger := range []*slog.Logger{nil, slog.New(slog.DiscardHandler)} {
		var lines strings.Builder
		slog.SetDefault(slog.New(slog.NewTextHandler(&lines, nil)))
		synctest.Test(t, func(t *testing.T) {
			l := newLAN()
			bob := l.start(t, Config{Name: "bob", Limits: small, BeaconPort: -1, Logger: slog.New(slog.DiscardHandler)})
			alice := l.start(t, Config{Name: "alice", Peers: bob.Endpoints(), Logger: logger})
			awaitConnected(t, alice, bob)
			for i := range uint64(1000) {
				send(t, alice.Whisper(t.Context(), bob.ID(), numbered(i, 1024)))
			}
			ctx, cancel := context.WithTimeout(t.Context(), 0)
			defer cancel()
			check.Equal(t, "messages are lost", errors.Is(alice.Shutdown(ctx), ErrUnconfirmed), true)
		})
		check.Equal(t, "the warning", strings.Contains(lines.String(), "messages are lost"), logger == nil)
	}
}
