package letters_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// fills makes a kind of write fail, such as "INSERT ON lanes", until free is called.
func (o *office) fills(write string) (free func()) {
	o.edit("CREATE TRIGGER filled BEFORE " + write + " BEGIN SELECT RAISE(ABORT, 'the disk is full'); END")
	return func() { o.edit("DROP TRIGGER filled") }
}

// locks has another program lock the file until free is called.
func (o *office) locks() (free func()) {
	db := o.connect()
	check.Must(db.Exec("BEGIN IMMEDIATE"))
	return func() { db.Close() }
}

func TestAReceiptIsRepeatedWithoutItsHandler(t *testing.T) {
	troubles := map[string]func(*office) func(){
		"the disk is full":           func(o *office) func() { return o.fills("INSERT ON lanes") },
		"another program has locked": (*office).locks,
	}
	for text, trouble := range troubles {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *office) {
			got := bob.takes("print")
			free := trouble(bob)
			key := ann.posts(letters.Letter{Service: "print", Body: []byte("one")})
			time.Sleep(20 * time.Second)
			next := ann.posts(letters.Letter{To: bob.ID(), Service: "print", Body: []byte("two")})
			other := newOffice(t, lan, "cat").takes("print")
			ann.wantState(time.Minute, key, letters.Sent)
			wantList(t, got.list(), "one")
			bob.wantLog(text)
			ann.wantLog("cannot write the receipt", "cannot use its box")
			free()
			ann.wantState(2*time.Minute, next, letters.Done)
			if answer, err := ann.Answer(t.Context(), key); string(answer) != "got one" {
				t.Errorf("the answer is %q, %v", answer, err)
			}
			wantList(t, got.list(), "one", "two")
			wantList(t, other.list())
		})
	}
}

func TestAHandlerRunsAgainIfItsTransactionIsLost(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.edit("CREATE TABLE paid(n)")
		bob.handles("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
			var before []byte
			tx := check.Must(d.Begin(ctx))
			err := tx.QueryRow("SELECT count(*) FROM paid").Scan(&before)
			check.Must(tx.Exec("INSERT INTO paid VALUES (1)"))
			return before, err
		})
		free := bob.fills("INSERT ON lanes")
		key := ann.writes(bob, "pay")
		ann.wantState(5*time.Second, key, letters.Sent)
		bob.wantLog("the disk is full")
		free()
		ann.wantState(5*time.Second, key, letters.Done)
		if paid, err := ann.Answer(t.Context(), ann.writes(bob, "pay again")); string(paid) != "1" {
			t.Errorf("the first letter was paid %s times: %v", paid, err)
		}
	})
}

func TestAMovedBoxCallsNoHandler(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		got := bob.takes("inbox")
		if err := os.Rename(bob.path(), bob.path()+".away"); err != nil {
			t.Skip("this system moves no open file: ", err)
		}
		key := ann.writes(bob, "hello")
		ann.wantState(5*time.Second, key, letters.Sent)
		wantList(t, got.list())
		bob.wantLog("was moved")
		ann.wantLog("was moved")
		os.Rename(bob.path()+".away", bob.path())
		ann.wantState(5*time.Second, key, letters.Done)
	})
}

func TestARefusalThatIsNotSavedIsNotSentAgain(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		var runs atomic.Int32
		bob.handles("inbox", func(context.Context, *letters.Delivery) ([]byte, error) {
			runs.Add(1)
			return nil, service.Fail(403, "no")
		})
		free := ann.fills("UPDATE OF answer ON letters")
		key := ann.writes(bob, "hello")
		ann.wantState(time.Minute, key, letters.Sent)
		ann.wantLog("the disk is full")
		free()
		ann.wantState(31*time.Second, key, letters.Failed) // the longest backoff
		if runs.Load() != 1 {
			t.Errorf("the handler has run %d times", runs.Load())
		}
	})
}

func TestPostInALockedBox(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		free := ann.locks()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := ann.Post(ctx, letters.Letter{To: bob.ID()}); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("with a deadline: %v", err)
		}
		if _, err := ann.Post(t.Context(), letters.Letter{To: bob.ID()}); err == nil || !strings.Contains(err.Error(), "locked") {
			t.Errorf("without one: %v", err)
		}
		ann.wantLog("a transaction has been running for 5s")
		free()
		got := bob.takes("inbox")
		ann.wantState(time.Second, ann.writes(bob, "free"), letters.Done)
		wantList(t, got.list(), "free")
	})
}

func TestNoMethodWaitsForItsOwnHandler(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		nobody := letters.Letter{To: zyre.ID{1}}
		waiting := bob.posts(nobody)
		bob.handles("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
			bob.posts(nobody)
			check.Must(d.Begin(ctx))
			errs := make([]error, 5)
			_, errs[0] = bob.Post(context.Background(), nobody)
			_, errs[1] = bob.Answer(context.Background(), waiting)
			errs[2] = bob.Cancel(context.Background(), waiting)
			elsewhere := func(ctx context.Context) error {
				result := make(chan error)
				go func() { result <- bob.Cancel(ctx, waiting) }()
				return <-result
			}
			errs[3] = elsewhere(ctx)
			errs[4] = elsewhere(context.Background()) // Neither its goroutine nor its context identifies the handler.
			for i, err := range errs {
				if err == nil || !strings.Contains(err.Error(), "Begin") {
					t.Errorf("call %d: %v", i, err)
				}
			}
			if _, err := letters.Add(ctx, bob.path(), nobody); err == nil {
				t.Error("Add has written")
			}
			bob.wantState(0, waiting, letters.Waiting)
			return nil, errors.Join(bob.Receive("print", failing), bob.Close(context.Background()))
		})
		ann.wantState(3*time.Minute, ann.writes(bob, "hello"), letters.Done)
	})
}

func TestOthersWaitForAHandlersTransaction(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		var kept atomic.Pointer[letters.Delivery]
		bob.handles("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
			check.Must(d.Begin(ctx))
			if kept.Swap(d) == nil {
				panic("no ink")
			}
			time.Sleep(20 * time.Second)
			return nil, nil
		})
		key := ann.writes(bob, "hello")
		time.Sleep(5 * time.Second)
		bob.writes(ann, "meanwhile")
		ann.wantState(time.Second, key, letters.Done)
		bob.wantLog("panicked", "no ink")
		if _, err := kept.Load().Begin(t.Context()); err == nil {
			t.Error("Begin works after its handler has returned")
		}
	})
}

func TestTheLargestAnswer(t *testing.T) {
	simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
		bob.handles("inbox", func(_ context.Context, d *letters.Delivery) ([]byte, error) {
			return make([]byte, 64<<10+len(d.Body)), nil
		})
		if answer, err := ann.Answer(t.Context(), ann.writes(bob, "")); len(answer) != 64<<10 {
			t.Errorf("the answer has %d bytes: %v", len(answer), err)
		}
		ann.wantState(time.Second, ann.writes(bob, "1"), letters.Failed)
	})
}

func TestAnAnswerThatIsTooLongRepeatsNoHandler(t *testing.T) {
	for _, effect := range []string{"stands", "is undone"} {
		simulate(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *office) {
			var runs atomic.Int32
			bob.handles("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
				runs.Add(1)
				if effect == "is undone" {
					check.Must(d.Begin(ctx))
				}
				return make([]byte, 70_000), nil
			})
			key := ann.writes(bob, "job")
			_, first := ann.Answer(t.Context(), key)
			_, again := ann.Mesh.Call(t.Context(), "inbox", []byte("job"), service.Key(key), service.To(bob.ID()))
			for _, err := range []error{first, again} {
				if err == nil || !strings.Contains(err.Error(), "the handler has run") || !strings.Contains(err.Error(), effect) {
					t.Errorf("the effect %s, and the error is %v", effect, err)
				}
			}
			if runs.Load() != 1 {
				t.Errorf("the handler has run %d times", runs.Load())
			}
			time.Sleep(time.Second)
			ann.wantLog("a letter was handled")
			bob.wantLog("a letter was handled")
		})
	}
}
