package bridge_test

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// lineWriter passes each line of a log to a function.
type lineWriter func(line string)

func (w lineWriter) Write(line []byte) (int, error) {
	w(string(line))
	return len(line), nil
}

func TestRevokedPasswordWarnsOnce(t *testing.T) {
	t.Parallel()
	opts := serverOptions(-1, 0)
	opts.Username = "a"
	opts.Password = "old"
	s := startServerWith(t, opts.Clone())
	var warnings, refusals atomic.Int32
	warned, noteWarned := context.WithTimeout(t.Context(), time.Minute)
	defer noteWarned()
	retried, noteRetried := context.WithTimeout(t.Context(), time.Minute)
	defer noteRetried()
	log := lineWriter(func(line string) {
		if strings.Contains(line, "rejected the user") {
			warnings.Add(1)
			noteWarned()
		}
	})
	count := nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {
		if refusals.Add(1) == 5 {
			noteRetried()
		}
	})
	br, err := bridge.Connect(t.Context(), zyretest.Start(t, zyre.Config{}), bridge.Config{
		Site: "a", Groups: []string{"CHAT"}, URL: s.ClientURL(), Logger: slog.New(slog.NewTextHandler(log, nil)),
		Options: []nats.Option{nats.UserInfo("a", "old"), nats.ReconnectWait(time.Millisecond), count},
	})
	if err != nil {
		t.Fatal(err)
	}
	opts.Password = "new"
	if err := s.ReloadOptions(opts); err != nil {
		t.Error(err)
	}
	<-warned.Done()
	<-retried.Done()
	_ = br.Close(retried) // There is no server to wait for.
	if warnings.Load() != 1 || refusals.Load() < 5 {
		t.Errorf("got %d warnings for %d refusals", warnings.Load(), refusals.Load())
	}
}
