package boxfile

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

var ann, bob, eve = zre.ID{1}, zre.ID{2}, zre.ID{3}

// box is a File whose helpers fail the test on an error.
type box struct {
	*File
	t *testing.T
}

func newBox(t *testing.T) box { return openBox(t, filepath.Join(t.TempDir(), "box.db")) }

func openBox(t *testing.T, path string) box {
	t.Helper()
	f, err := Open(t.Context(), path, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return box{f, t}
}

func expect[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func (b box) commit(do func(*Tx) error) {
	b.t.Helper()
	if err := b.Commit(b.t.Context(), do); err != nil {
		b.t.Fatal(err)
	}
}

// inTx returns the result of a function that runs in its own transaction.
func inTx[T any](b box, do func(*Tx) (T, error)) (result T) {
	b.t.Helper()
	b.commit(func(tx *Tx) (err error) {
		result, err = do(tx)
		return err
	})
	return result
}

// post adds a letter whose body is its key, and returns its number.
func (b box) post(key, chain string, posted, expires int64) int64 {
	b.t.Helper()
	b.commit(func(tx *Tx) error {
		return tx.Insert(&Letter{Key: key, Chain: chain, To: ann, Service: "print", Posted: posted, Expires: expires, Body: []byte(key)})
	})
	return b.status(key).Seq
}

func (b box) status(key string) *Status { return new(check.Must(b.Status(key))) }

func (b box) markSent(seq int64, to zre.ID, doubts ...zre.ID) bool {
	return inTx(b, func(tx *Tx) (bool, error) { return tx.MarkSent(seq, to, doubts) })
}

func (b box) settle(seq int64, end Ending) []Ended {
	return inTx(b, func(tx *Tx) ([]Ended, error) { return tx.Settle(seq, &end) })
}

// list returns "KEY POSTED-EXPIRES" for each letter.
func (b box) list() (all []string) {
	for s, err := range b.List() {
		all = append(all, fmt.Sprintf("%s %d-%d", check.Must(s, err).Key, s.Posted, s.Expires))
	}
	return all
}

func TestLetterLifecycle(t *testing.T) {
	b := newBox(t)
	seq := b.post("key", "c", 10, 20)
	want := Status{Seq: seq, Key: "key", Chain: "c", State: Waiting, To: ann, Service: "print", Posted: 10, Expires: 20, Size: 3}
	expect(t, *b.status("key"), want)

	expect(t, b.markSent(seq, bob, eve), true)
	want.State = Sent
	want.Last = bob
	want.Doubts = []zre.ID{eve}
	expect(t, *b.status("key"), want)
	expect(t, check.Must(b.Content(seq)), Content{Key: "key", State: Sent, Last: bob, Expires: 20, Body: []byte("key")})

	b.commit(func(tx *Tx) error {
		return errors.Join(tx.NoteFailure(seq, "first", nil), tx.NoteFailure(seq, "second", []zre.ID{bob, eve}))
	})
	b.markSent(seq, eve) // leaves Doubts unchanged
	want.Last = eve
	want.Doubts = []zre.ID{bob, eve}
	want.Failures = 2
	want.Error = "second"
	expect(t, *b.status("key"), want)

	ended := b.settle(seq, Ending{State: Failed, Reason: "404 no paper", Answer: []byte("sorry")})
	expect(t, ended, []Ended{{
		Key: "key", Chain: "c", Service: "print", Reason: "404 no paper", To: ann,
		State: Failed, Answer: []byte("sorry"), seq: seq, size: 3, posted: 10,
	}})

	// A settled letter never changes.
	expect(t, b.markSent(seq, ann, ann), false)
	expect(t, b.settle(seq, Ending{State: Done}), nil)
	b.commit(func(tx *Tx) error { return tx.NoteFailure(seq, "late", nil) })
	want.State = Failed
	want.Reason = "404 no paper"
	expect(t, *b.status("key"), want)
	expect(t, check.Must(b.Content(seq)).Body, nil)
	state, reason, answer, err := b.Outcome("key")
	expect(t, []any{state, reason, string(answer), err}, []any{Failed, "404 no paper", "sorry", nil})
}

func TestAFailureNamesTheLastDoubtfulPeer(t *testing.T) {
	b := newBox(t)
	seq := b.post("key", "c", 0, 1)
	for want, doubts := range map[zre.ID][]zre.ID{eve: {bob, eve}, {}: nil} {
		b.markSent(seq, ann)
		b.commit(func(tx *Tx) error { return tx.NoteFailure(seq, "no", doubts) })
		expect(t, b.status("key").Last, want)
	}
}

func TestUnknownLetters(t *testing.T) {
	b := newBox(t)
	_, statusErr := b.Status("none")
	_, _, _, outcomeErr := b.Outcome("none")
	_, cancelErr := b.Cancel(t.Context(), "none", 0)
	expect(t, []error{statusErr, outcomeErr, cancelErr}, []error{ErrUnknown, ErrUnknown, ErrUnknown})
	expect(t, check.Must(b.Content(1)), Content{})
	expect(t, check.Must(b.Head("none")), nil)
	expect(t, check.Must(b.View()), View{Due: math.MaxInt64})
}

func TestAChainIsSentInOrder(t *testing.T) {
	b := newBox(t)
	other := b.post("other", "d", 0, 1)
	first := b.post("first", "c", 0, 1)
	second := b.post("second", "c", 0, 1)
	markNext := func(tx *Tx) (int64, error) { return tx.MarkNext("c", bob) }
	expect(t, []bool{b.status("first").Behind, b.status("second").Behind}, []bool{false, true})
	expect(t, check.Must(b.Chains(other)), []string{"c"})
	expect(t, inTx(b, markNext), first)
	expect(t, inTx(b, markNext), 0)
	expect(t, check.Must(b.Head("c")).Last, bob)

	b.settle(first, Ending{State: Done})
	b.commit(func(tx *Tx) error { return tx.NoteCrowded(second) })
	head := check.Must(b.Head("c"))
	expect(t, []any{head.Key, head.Behind, head.Crowded}, []any{"second", false, true})
	expect(t, inTx(b, markNext), second)
	expect(t, b.status("second").Crowded, false)
	b.settle(second, Ending{State: Done})
	expect(t, check.Must(b.Chains(0)), []string{"d"})
}

func TestExpireSettlesOnlyDueLetters(t *testing.T) {
	b := newBox(t)
	b.post("later", "c", 0, 101)
	b.markSent(b.post("due", "c", 0, 100), bob)
	b.post("overdue", "c", 0, 50)
	expect(t, check.Must(b.View()).Due, 50)
	b.post("misdated", "c", -20, -1)
	b.post("posted since", "c", 0, 100)
	var reasons []string
	for _, l := range inTx(b, func(tx *Tx) (Batch, error) { return tx.Expire(&Sweep{Wall: 100, Misdated: 100, Newest: 4}, 0) }).Ended {
		reasons = append(reasons, l.Key+": "+l.Reason)
	}
	expect(t, reasons, []string{"due: it was sent, and may have been handled", "overdue: it was never sent"})
	expect(t, b.status("due").State, Expired)
}

func TestWithdrawAndCancel(t *testing.T) {
	b := newBox(t)
	b.post("waiting", "c", 0, 1)
	b.markSent(b.post("sent", "c", 0, 1), bob)
	expect(t, check.Must(b.Withdraw(t.Context(), "sent")), false)
	expect(t, check.Must(b.Withdraw(t.Context(), "waiting")), true)
	before := check.Must(b.View()).Cancels
	expect(t, check.Must(b.Cancel(t.Context(), "sent", 0)).Key, "sent")
	_, err := b.Cancel(t.Context(), "sent", 0)
	expect(t, err, ErrSettled)
	expect(t, check.Must(b.View()).Cancels, before+1)
	expect(t, []string{b.status("waiting").State, b.status("sent").State}, []string{Canceled, Canceled})
}

func TestTheLoadIncludesTheChangesOfOtherPrograms(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	guest := openBox(t, b.Path())
	load := func() Load { return inTx(b, (*Tx).Load) }
	first := b.post("a", "c", 0, 1)
	expect(t, load(), Load{1, 1})

	guest.post("bb", "c", 0, 1)
	guest.post("ccc", "c", 0, 1)
	guest.commit((*Tx).MarkAdded)
	expect(t, check.Must(b.View()).Added, 3)
	expect(t, load(), Load{3, 6})
	check.Must(guest.Cancel(t.Context(), "bb", 0))
	expect(t, load(), Load{2, 4})
	check.Must(guest.Withdraw(t.Context(), "ccc"))
	expect(t, load(), Load{1, 1})

	// A letter that is settled before it was counted is not subtracted.
	b.settle(guest.post("dddd", "c", 0, 1), Ending{State: Done})
	expect(t, inTx(b, func(tx *Tx) (Load, error) {
		check.Must(tx.Load())
		err := tx.Insert(&Letter{Key: "e", Body: []byte("eeeee")})
		return check.Must(tx.Load()), err
	}), Load{2, 6})
	b.settle(first, Ending{State: Done})
	expect(t, load(), Load{1, 5})
	if rough := inTx(b, (*Tx).EstimateLoad); rough.Letters != 5 || rough.Bytes < 4096 {
		t.Errorf("the rough load is %v", rough)
	}
	b.settle(b.status("e").Seq, Ending{State: Done})
	expect(t, load(), Load{})
}

func TestListReadsAllPages(t *testing.T) {
	b := newBox(t)
	var want []string
	b.commit(func(tx *Tx) (err error) {
		for i := range packSpan + 1 {
			want = append(want, strconv.Itoa(i)+" 0-0")
			err = errors.Join(err, tx.Insert(&Letter{Key: strconv.Itoa(i), Chain: strconv.Itoa(i)}))
		}
		return err
	})
	expect(t, b.list(), want)
	for range b.List() {
		break // the runtime panics if List continues
	}
}
