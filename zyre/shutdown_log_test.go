package zyre

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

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
