package letters_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (o *office) wantClosed(key string) {
	o.t.Helper()
	ctx := o.t.Context()
	_, postErr := o.Post(ctx, letters.Letter{To: zyre.ID{1}})
	_, answerErr := o.Answer(ctx, key)
	var listErr error
	for _, listErr = range o.Letters(ctx) {
		break
	}
	for i, err := range []error{postErr, answerErr, listErr, o.Cancel(ctx, key), o.Receive("late", failing)} {
		if !errors.Is(err, zyre.ErrClosed) {
			o.t.Errorf("method %d: %v", i, err)
		}
	}
}

func TestMethodsAfterClose(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		key := ann.writes(bob, "waits")
		ann.takes("inbox")
		closed := ann.Box
		if err := closed.Close(t.Context()); err != nil {
			t.Error(err)
		}
		ann.wantClosed(key)
		ann.open()
		ann.takes("inbox")
		if err := closed.Close(t.Context()); err != nil {
			t.Error(err)
		}
		bob.wantState(time.Second, bob.writes(ann, "to the successor"), letters.Done)
	})
}

// Each letter that Post confirms during Close is in the box, and no other.
func TestPostDuringClose(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		var mu sync.Mutex
		confirmed := map[string]bool{}
		var all sync.WaitGroup
		for i := range 500 {
			if i%100 == 99 {
				all.Go(ann.abort)
			}
			all.Go(func() {
				key, err := ann.Post(t.Context(), letters.Letter{To: bob.ID()})
				mu.Lock()
				defer mu.Unlock()
				if err == nil {
					confirmed[key] = true
				} else if !errors.Is(err, zyre.ErrClosed) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		ann.open()
		for s := range ann.Letters(t.Context()) {
			if !confirmed[s.Key] {
				t.Errorf("%s was not confirmed", s.Key)
			}
			delete(confirmed, s.Key)
		}
		if len(confirmed) > 0 {
			t.Errorf("%d letters are lost", len(confirmed))
		}
	})
}

func TestCloseLetsHandlersFinishAndReply(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		box := bob.Box
		bob.handles("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
			time.Sleep(10 * time.Second)
			_, err := box.Post(ctx, letters.Letter{To: d.From, Body: []byte("reply")})
			return nil, err
		})
		key := ann.writes(bob, "hello")
		time.Sleep(time.Second)
		if err := bob.Close(t.Context()); err != nil {
			t.Error(err)
		}
		ann.wantState(time.Second, key, letters.Done)
		got := ann.takes("inbox")
		bob.reopen(func() {})
		wantList(t, got.list(), "reply")
	})
}

func TestCloseFromAHandler(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.handles("inbox", func(context.Context, *letters.Delivery) ([]byte, error) {
			err := bob.Close(context.Background())
			bob.wantClosed("none")
			return nil, err
		})
		ann.wantState(time.Second, ann.writes(bob, "stop"), letters.Done)
		if inUse, err := letters.InUse(bob.path()); inUse || err != nil {
			t.Errorf("the box is still in use: %v", err)
		}
	})
}

// A handler ignores its context in a transaction, and a Post waits for that.
func TestCloseWithAnEndedContext(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.handles("inbox", func(_ context.Context, d *letters.Delivery) ([]byte, error) {
			check.Must(d.Begin(context.Background()))
			time.Sleep(10 * time.Second)
			return nil, nil
		})
		key := ann.writes(bob, "hello")
		time.Sleep(time.Second)
		posted := make(chan error, 1)
		go func(box *letters.Box) {
			_, err := box.Post(t.Context(), letters.Letter{To: zyre.ID{1}})
			posted <- err
		}(bob.Box)
		time.Sleep(time.Second)
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		began := time.Now()
		if err := bob.Close(ended); !errors.Is(err, context.Canceled) || time.Since(began) > time.Second {
			t.Errorf("Close returns %v after %v", err, time.Since(began))
		}
		if err := <-posted; !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("Post: %v", err)
		}
		bob.open()
		got := bob.takes("inbox")
		ann.wantState(time.Minute, key, letters.Done)
		wantList(t, got.list(), "hello")
	})
}
