package letters_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func failing(context.Context, *letters.Delivery) ([]byte, error) { return nil, errors.New("no paper") }

func hanging(ctx context.Context, _ *letters.Delivery) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestAFailureIsReportedAtBothEnds(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		wantReason := func(key, want string) {
			t.Helper()
			if got := ann.status(key).Reason; !strings.Contains(got, want) {
				t.Errorf("the reason is %q, want %q", got, want)
			}
		}
		first := ann.writes(bob, "first")
		second := ann.writes(bob, "second")
		wantReason(first, "has not been reached")
		bob.handles("inbox", failing)
		time.Sleep(5 * time.Second)
		ann.wantLog("no paper", first)
		bob.wantLog("no paper", first)
		wantReason(first, "no paper")
		wantReason(second, "an earlier letter")
	})
}

func TestLetterFailsOverFromAFailingInstance(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		bob.handles("print", failing)
		first := ann.posts(letters.Letter{Service: "print", Body: []byte("one")})
		time.Sleep(time.Minute)
		ann.reopen(func() {})
		got := newOffice(t, lan, "cat").takes("print")
		second := ann.posts(letters.Letter{Service: "print", Body: []byte("two")})
		ann.wantState(2*time.Second, first, letters.Done)
		ann.wantState(0, second, letters.Done)
		wantList(t, got.list(), "one", "two")
	})
}

func TestHandlerErrorIsNotMistakenForBoxStatus(t *testing.T) {
	for reason, failure := range map[string]error{
		"late (408) (500)":            service.Fail(408, "late"),
		"asking: lost (502) (500)":    fmt.Errorf("asking: %w", service.Fail(502, "lost")),
		"full (507) (500)":            service.Fail(507, "full"),
		"the service has ended (500)": errors.New("the service has ended"),
		service.ErrBusy.Error():       service.ErrBusy,
	} {
		if long.Pick(!strings.HasPrefix(reason, "late"), false) {
			continue
		}
		simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
			bob.handles("print", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, failure })
			key := ann.posts(letters.Letter{Service: "print"})
			time.Sleep(5 * time.Second)
			if got := ann.status(key).Reason; !strings.HasSuffix(got, reason) {
				t.Errorf("the reason is %q, want %q", got, reason)
			}
			newOffice(t, lan, "cat").takes("print")
			ann.wantState(2*time.Second, key, letters.Done)
		})
	}
}

// The sender restarts while a node handles its letter, and connects to another node first.
func TestALetterStaysWithTheNodeThatMayHaveIt(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		var runs atomic.Int32
		bob.handles("print", func(context.Context, *letters.Delivery) ([]byte, error) {
			runs.Add(1)
			time.Sleep(time.Minute)
			return nil, nil
		})
		key := ann.posts(letters.Letter{Service: "print"})
		time.Sleep(time.Second)
		other := newOffice(t, lan, "cat").takes("print")
		ann.abort()
		ann.Stop()
		far := zyretest.Link{Delay: 500 * time.Millisecond}
		lan.SetLink(ann.Host.Host, bob.Host.Host, far)
		lan.SetLink(bob.Host.Host, ann.Host.Host, far)
		ann.Start()
		ann.open()
		ann.wantState(2*time.Minute, key, letters.Done)
		if runs.Load() != 1 || len(other.list()) > 0 {
			t.Errorf("the first node has run the letter %d times, and the other %d times", runs.Load(), len(other.list()))
		}
	})
}

func TestALetterWaitsUntilTheNodeThatMayHaveItExits(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		bob.handles("print", func(context.Context, *letters.Delivery) ([]byte, error) {
			time.Sleep(2 * time.Minute) // outlasts its service
			return nil, nil
		})
		key := ann.posts(letters.Letter{Service: "print"})
		time.Sleep(time.Second)
		newOffice(t, lan, "cat").takes("print")
		bob.Close(t.Context())
		ann.wantState(time.Minute, key, letters.Sent)
		ann.wantLog("may have handled it")
		bob.Stop()
		ann.wantState(2*time.Second, key, letters.Done)
	})
}

func TestStuckReceiverDoesNotBlockOthers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		cat := newOffice(t, lan, "cat")
		cat.takes("inbox")
		bob.takes("print")
		bob.handles("inbox", hanging)
		for i := range 100 {
			ann.posts(letters.Letter{To: bob.ID(), Lane: fmt.Sprint(i)})
		}
		time.Sleep(2 * time.Second)
		ann.wantState(time.Second, ann.writes(cat, "hello"), letters.Done)
		ann.wantState(time.Second, ann.posts(letters.Letter{To: bob.ID(), Service: "print"}), letters.Done)
	})
}

func TestStuckLargeLettersBlockOthersOnlyAtTheByteCap(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.handles("inbox", hanging)
		stick := func() string {
			defer time.Sleep(10 * time.Second)
			return ann.posts(letters.Letter{To: bob.ID(), Lane: letters.Unordered, Body: make([]byte, 16<<20)})
		}
		other := letters.Letter{To: bob.ID(), Service: "scan", Body: make([]byte, 65<<10)}
		bob.handles("scan", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, nil })
		first := stick()
		ann.wantState(time.Second, ann.posts(other), letters.Done)
		stick()
		stick()
		key := ann.posts(other)
		ann.wantState(time.Second, key, letters.Waiting)
		if got := ann.status(key).Reason; !strings.Contains(got, "other large letters") {
			t.Errorf("the reason is %q", got)
		}
		ann.Cancel(t.Context(), first)
		ann.wantState(time.Second, key, letters.Done)
	})
}

func TestHandlerTimesOutAfterAnHour(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		var runs atomic.Int32
		bob.handles("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
			if runs.Add(1) == 1 {
				return hanging(ctx, d)
			}
			return nil, nil
		})
		key := ann.writes(bob, "hello")
		ann.wantState(59*time.Minute, key, letters.Sent)
		ann.wantState(2*time.Minute, key, letters.Done)
	})
}

func TestNameResolvesToTheNodeThatReceivesLetters(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
		wantID := func(want zyre.ID) {
			t.Helper()
			time.Sleep(3 * time.Second)
			if id, _, err := letters.Find(ann.path(), "bob"); err != nil || id != want {
				t.Errorf("bob is %v (%v), want %v", id, err, want)
			}
		}
		namesake := func(id zyre.ID, groups ...string) {
			lan.Host(fmt.Sprint("h", id[0]), func(ctx context.Context, _ string) error {
				node := check.Must(zyre.Start(ctx, zyre.Config{Name: "bob", ID: id, Groups: groups, Discard: true}))
				<-ctx.Done()
				return node.Close(ctx)
			})
		}
		bob.takes("inbox")
		first := bob.ID()
		wantID(first)
		bob.abort()
		bob.Stop()
		ann.reopen(func() {})
		namesake(zyre.ID{1}, "@upper")
		wantID(first)
		namesake(zyre.ID{2}, "@inbox")
		wantID(zyre.ID{2})
		ann.wantLog("a name now refers to a new ID", first.String())
	})
}
