package letters_test

import (
	"context"
	"errors"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyretest"
)

// boxOn opens the box of a host, whose handler counts its letters and answers "thanks".
func boxOn(t *testing.T, h *meshtest.Host, handled *atomic.Int32) *letters.Box {
	box := check.Must(letters.Open(h.Mesh, filepath.Join(h.Dir, "box.db"), letters.Options{}))
	t.Cleanup(func() { box.Close(context.Background()) })
	box.Receive("inbox", func(context.Context, *letters.Delivery) ([]byte, error) {
		handled.Add(1)
		return []byte("thanks"), nil
	})
	return box
}

func TestSettledLettersStayThirtyDays(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := meshtest.AddHost(lan, "ann")
		box := boxOn(t, ann, new(atomic.Int32))
		key := check.Must(box.Post(t.Context(), letters.Letter{To: ann.ID()}))
		check.Must(box.Answer(t.Context(), key))
		answerAfter := func(days int) ([]byte, error) {
			box.Close(t.Context())
			ann.SetClock(time.Now().AddDate(0, 0, days))
			box = boxOn(t, ann, new(atomic.Int32))
			time.Sleep(time.Minute)
			return box.Answer(t.Context(), key)
		}
		if answer, err := answerAfter(29); string(answer) != "thanks" {
			t.Errorf("after 29 days: %q, %v", answer, err)
		}
		if _, err := answerAfter(31); !errors.Is(err, letters.ErrUnknown) {
			t.Errorf("after 31 days: %v", err)
		}
	})
}

func TestLostResponseDoesNotRerunTheHandler(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var handled atomic.Int32
		ann := meshtest.AddHost(lan, "ann")
		bob := meshtest.AddHost(lan, "bob")
		box := boxOn(t, ann, &handled)
		boxOn(t, bob, &handled)
		time.Sleep(time.Second)
		lan.Cut(bob.Host, ann.Host)
		key := check.Must(box.Post(t.Context(), letters.Letter{To: bob.ID()}))
		zyretest.Wait(t, func() bool { return handled.Load() == 1 }, "the letter does not arrive")
		bob.PowerOff()
		lan.Heal()
		bob.Start()
		boxOn(t, bob, &handled)
		if answer, err := box.Answer(t.Context(), key); string(answer) != "thanks" || handled.Load() != 1 {
			t.Errorf("the letter was handled %d times, and the answer is %q, %v", handled.Load(), answer, err)
		}
	})
}

// The letter gets half of 64 kbit/s, so the transfer takes more than an hour.
func TestLargestLetterIsSentOnceOnASlowLink(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const size = 16 << 20
		const rate = 4000
		var handled atomic.Int32
		hosts := meshtest.AddLinked(lan, zyretest.Link{Rate: rate, Delay: 50 * time.Millisecond}, "ann", "bob")
		box := boxOn(t, hosts[0], &handled)
		boxOn(t, hosts[1], &handled)
		ctx, cancel := context.WithTimeout(t.Context(), size/rate*1100*time.Millisecond)
		defer cancel()
		key := check.Must(box.Post(ctx, letters.Letter{To: hosts[1].ID(), Body: make([]byte, size)}))
		if _, err := box.Answer(ctx, key); err != nil || handled.Load() != 1 {
			t.Errorf("the letter was handled %d times: %v", handled.Load(), err)
		}
	})
}
