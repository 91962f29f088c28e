package boxfile

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func insert(key string) func(*Tx) error {
	return func(tx *Tx) error { return tx.Insert(&Letter{Key: key}) }
}

// commitLater starts a commit in a synctest bubble, and returns once that waits.
func (b box) commitLater(ctx context.Context, do func(*Tx) error) <-chan error {
	done := make(chan error, 1)
	go func() { done <- b.Commit(ctx, do) }()
	synctest.Wait()
	return done
}

func TestABadOrCanceledChangeDoesNotAffectItsBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBox(t)
		held := check.Must(b.Hold(t.Context()))
		first := b.commitLater(t.Context(), insert("first")) // occupies the writer, so that the rest share a batch
		before := b.commitLater(t.Context(), insert("before"))
		errBad := errors.New("bad")
		bad := b.commitLater(t.Context(), func(tx *Tx) error { return errors.Join(insert("bad")(tx), errBad) })
		ctx, cancel := context.WithCancel(t.Context())
		canceled := b.commitLater(ctx, insert("canceled"))
		after := b.commitLater(t.Context(), insert("after"))
		cancel()
		expect(t, errors.Is(<-canceled, context.Canceled), true)
		expect(t, held.Commit(insert("held")), nil)
		expect(t, errors.Join(<-first, <-before, <-after), nil)
		expect(t, errors.Is(<-bad, errBad), true)
		expect(t, b.list(), []string{"held 0-0", "first 0-0", "before 0-0", "after 0-0"})
	})
}

func TestABadChangeDoesNotAffectABatchOfTwo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBox(t)
		held := check.Must(b.Hold(t.Context()))
		first := b.commitLater(t.Context(), insert("first")) // occupies the writer, so that the rest share a batch
		good := b.commitLater(t.Context(), insert("good"))
		errBad := errors.New("bad")
		bad := b.commitLater(t.Context(), func(tx *Tx) error { return errors.Join(insert("bad")(tx), errBad) })
		expect(t, held.Commit(insert("held")), nil)
		expect(t, errors.Join(<-first, <-good), nil)
		expect(t, errors.Is(<-bad, errBad), true)
		expect(t, b.list(), []string{"held 0-0", "first 0-0", "good 0-0"})
	})
}

func TestQueuedChangesShareATransactionInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBox(t)
		held := check.Must(b.Hold(t.Context()))
		done := make(chan error)
		var shared []bool
		for _, key := range []string{"a", "b", "c"} {
			queued := make(chan struct{})
			go func() {
				done <- b.Commit(WhenQueued(t.Context(), func() { close(queued) }), func(tx *Tx) error {
					shared = append(shared, tx.IsShared)
					return insert(key)(tx)
				})
			}()
			<-queued
			synctest.Wait() // The first one occupies the writer.
		}
		held.Rollback()
		expect(t, errors.Join(<-done, <-done, <-done), nil)
		expect(t, shared, []bool{false, true, true})
		expect(t, b.list(), []string{"a 0-0", "b 0-0", "c 0-0"})
	})
}

func TestACanceledChangeIsSkippedBeforeItsCallerNotices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBox(t)
		held := check.Must(b.Hold(t.Context()))
		ctx, cancel := context.WithCancel(t.Context())
		err := b.Commit(WhenQueued(ctx, func() {
			cancel()
			held.Rollback()
			synctest.Wait()
		}), insert("canceled"))
		expect(t, errors.Is(err, context.Canceled), true)
		expect(t, len(b.list()), 0)
	})
}

func TestACommitThatHasBegunIgnoresCancellation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBox(t)
		ctx, cancel := context.WithCancel(t.Context())
		expect(t, b.Commit(ctx, func(tx *Tx) error {
			cancel()
			synctest.Wait()
			return insert("key")(tx)
		}), nil)
	})
}

func TestAHeldTransactionEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBox(t)
		ctx, cancel := context.WithCancel(t.Context())
		held := check.Must(b.Hold(ctx))
		check.Must(held.SQL().Exec("INSERT INTO settings VALUES ('limit letters', 7)"))
		expect(t, []bool{held.Open(), b.InHold()}, []bool{true, true})
		cancel()
		synctest.Wait()
		expect(t, []bool{held.Open(), b.InHold(), held.Commit(insert("late")) == nil}, []bool{false, false, false})
		b.commit(insert("next"))
		expect(t, check.Must(b.Limits()), Limits{})
	})
}

func TestWritesTimeOutBehindAHandlerOrAnotherProgram(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		watched := make(chan error, 10)
		f := check.Must(Open(t.Context(), filepath.Join(t.TempDir(), "box.db"), func(err error) { watched <- err }))
		other := openBox(t, f.Path())
		held := check.Must(f.Hold(t.Context()))
		start := time.Now()
		expect(t, <-watched, errSlow)
		expect(t, time.Since(start), 5*time.Second)

		start = time.Now()
		expect(t, f.Commit(t.Context(), insert("a")), errHeld)
		expect(t, time.Since(start), time.Minute)
		expect(t, <-watched, errHeld)

		start = time.Now()
		err := other.Commit(t.Context(), insert("b"))
		if took := time.Since(start); err == nil || took.Truncate(100*time.Millisecond) != 10*time.Second {
			t.Errorf("got %v after %v", err, took)
		}

		waiting := box{f, t}.commitLater(t.Context(), insert("c"))
		expect(t, f.Close(), nil)
		expect(t, []error{<-waiting, f.Commit(t.Context(), insert("d"))}, []error{ErrClosed, ErrClosed})
		expect(t, []any{held.Open(), len(watched)}, []any{false, 0})
	})
}

func TestOpenChecksTheKindAndVersionOfAFile(t *testing.T) {
	t.Parallel()
	for change, want := range map[string]string{
		"PRAGMA user_version = 2":   "has version 2",
		"PRAGMA application_id = 1": "database belongs to another program",
		"DROP TABLE names_ranks":    "", // is created again
	} {
		b := newBox(t)
		check.Must(b.write.Exec(change))
		err := Use(t.Context(), b.Path(), func(f *File) error {
			_, err := f.Names()
			return err
		})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", change, err)
		}
	}
	path := filepath.Join(t.TempDir(), "notes.txt")
	expect(t, os.WriteFile(path, []byte(strings.Repeat("text\n", 200)), 0o600), nil)
	if _, err := OpenWhole(t.Context(), path, nil); err == nil || !strings.Contains(err.Error(), "not a letter box") {
		t.Errorf("a text file: %v", err)
	}
}

func TestADamagedFileIsRescued(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "box.db")
	b := box{check.Must(Open(t.Context(), path, nil)), t}
	b.markSent(b.post("key", "c", 1, 2), bob, eve)
	want := b.status("key")
	receipt := Receipt{Lane: "fff0", Number: 7}
	b.commit(func(tx *Tx) error {
		return errors.Join(tx.PutReceipt(receipt), tx.PutName(Name{Name: "lamp", Peer: bob}))
	})
	check.Must(b.NodeID(ann))
	var page, size int64
	expect(t, b.read.QueryRow("SELECT rootpage, (SELECT * FROM pragma_page_size) FROM sqlite_schema WHERE name = 'names'").Scan(&page, &size), nil)
	expect(t, b.Close(), nil)
	file := check.Must(os.OpenFile(path, os.O_WRONLY, 0))
	check.Must(file.WriteAt(make([]byte, size), (page-1)*size))
	expect(t, file.Close(), nil)

	b.File = check.Must(OpenWhole(t.Context(), path, nil))
	defer b.Close()
	expect(t, b.status("key"), want)
	expect(t, check.Must(b.Receipt("fff0")), receipt)
	expect(t, check.Must(b.NodeID(eve)), ann)
	check.Must(os.Stat(path + ".damaged"))
	for _, want := range []string{"1 pending letters were recovered, and the box has kept its ID", ""} {
		expect(t, check.Must(b.TakeRescue(t.Context())), want)
	}
}
