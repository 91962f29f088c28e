package lifecycle

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func TestWithOptionalTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, limit := range []time.Duration{0, 1, time.Hour} {
			ctx, cancel := WithOptionalTimeout(t.Context(), limit)
			at, hasDeadline := ctx.Deadline()
			if hasDeadline != (limit > 0) || hasDeadline && time.Until(at) != limit {
				t.Errorf("%v: the deadline is %v", limit, at)
			}
			if cancel(); ctx.Err() == nil {
				t.Errorf("%v: cancel has no effect", limit)
			}
		}
	})
}

// stuckLayer never finishes closing.
type stuckLayer struct{}

func (stuckLayer) Close(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestCloseInTimeReportsAStuckLayer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		if err := CloseInTime(stuckLayer{}); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != 5*time.Second {
			t.Errorf("%v after %v", err, time.Since(began))
		}
	})
}

func TestLeaveDeliversQueuedMessages(t *testing.T) {
	receiver := zyretest.Start(t, zyre.Config{})
	sender := zyretest.Start(t, zyre.Config{}, receiver)
	const count = 100
	for range count {
		if err := sender.Whisper(t.Context(), receiver.ID(), []byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	if err := Leave(sender); err != nil {
		t.Fatal(err)
	}
	got := 0
	for ev, err := range receiver.Events(t.Context()) {
		if err != nil || ev.Kind == zyre.Exit {
			break
		}
		if ev.Kind == zyre.Whisper {
			got++
		}
	}
	if got != count {
		t.Errorf("%d of %d messages arrived", got, count)
	}
}

func TestDropEventsEmptiesTheQueueUntilItIsStopped(t *testing.T) {
	node := zyretest.Start(t, zyre.Config{})
	peer := zyretest.Start(t, zyre.Config{}, node)
	for range 200 { // several batches
		if err := peer.Whisper(t.Context(), node.ID(), []byte("dropped")); err != nil {
			t.Fatal(err)
		}
	}
	zyretest.Wait(t, func() bool { return node.Stats().Events > 200 }, "the whispers have not arrived")
	stop := DropEvents(node)
	zyretest.Wait(t, func() bool { return node.Stats().Events == 0 }, "the events are not dropped")
	stop()
	if err := peer.Whisper(t.Context(), node.ID(), []byte("kept")); err != nil {
		t.Fatal(err)
	}
	for ev, err := range node.Events(t.Context()) {
		if err != nil || ev.Kind == zyre.Whisper && string(ev.Frames[0]) != "kept" {
			t.Fatalf("got %v, %v", ev, err)
		}
		if ev.Kind == zyre.Whisper {
			return
		}
	}
}
