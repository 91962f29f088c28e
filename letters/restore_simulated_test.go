package letters_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// backUp copies the box, and returns a function that restores the copy.
func (o *office) backUp() (restore func()) {
	var backup []byte
	o.reopen(func() { backup = check.Must(os.ReadFile(o.path())) })
	return func() {
		o.reopen(func() { check.NoError(o.t, os.WriteFile(o.path(), backup, 0o600)) })
	}
}

// takesOrders is like takes, but rejects the letter "bad".
func (o *office) takesOrders(got *mail) {
	o.handles("orders", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
		if string(d.Body) == "bad" {
			return nil, service.Fail(400, "no such item")
		}
		return got.take(ctx, d)
	})
}

func (o *office) orders(text string) string {
	return o.posts(letters.Letter{Service: "orders", Body: []byte(text)})
}

func (o *office) wantAnswer(key, want string) {
	o.t.Helper()
	if answer, err := o.Answer(o.t.Context(), key); err != nil || string(answer) != want {
		o.t.Errorf("the answer is %q, %v, want %q", answer, err, want)
	}
}

func TestARestoredSenderInventsNoOutcome(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		rejected, handled, last := ann.orders("bad"), ann.orders("one"), ann.orders("two")
		restore := ann.backUp()
		got := new(mail)
		bob.takesOrders(got)
		ann.wantAnswer(last, "got two")

		bob.reopen(func() { // A running node still has the responses in memory.
			bob.Stop()
			bob.Start()
		})
		bob.takesOrders(got)
		restore()
		for _, key := range []string{rejected, handled} {
			_, err := ann.Answer(t.Context(), key)
			if !errors.Is(err, letters.ErrUnknown) {
				t.Errorf("the outcome of a forgotten letter is %v, want ErrUnknown", err)
			}
			if failure, ok := errors.AsType[*service.Failure](err); !ok || failure.Code != 410 {
				t.Errorf("the outcome of a forgotten letter is %v, want code 410", err)
			}
		}
		ann.wantAnswer(last, "got two")
		ann.wantAnswer(ann.orders("three"), "got three")
		ann.wantLog("no longer knows the outcome")
		if want := []string{"one", "two", "three"}; !slices.Equal(got.list(), want) {
			t.Errorf("handled %q, want %q", got.list(), want)
		}
	})
}

// The receiver's old receipt must not hide the letters that follow it.
func TestARestoredReceiverHandlesNewLetters(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		got := new(mail)
		bob.takesOrders(got)
		ann.wantAnswer(ann.orders("one"), "got one")
		restore := bob.backUp()
		bob.takesOrders(got)
		ann.wantAnswer(ann.orders("two"), "got two")
		restore()
		bob.takesOrders(got)
		ann.wantAnswer(ann.orders("three"), "got three")
		time.Sleep(time.Minute)
		if want := []string{"one", "two", "three"}; !slices.Equal(got.list(), want) {
			t.Errorf("handled %q, want %q", got.list(), want)
		}
	})
}

func TestAHandlersOwn410IsARejection(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.handles("inbox", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, service.Fail(410, "sold out") })
		if _, err := ann.Answer(t.Context(), ann.writes(bob, "order")); err == nil || errors.Is(err, letters.ErrUnknown) {
			t.Errorf("the outcome is %v, want a rejection", err)
		}
	})
}
