package boxfile

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// sweep repeats a step until it is complete, and returns the number of rows that it has changed.
func (b box) sweep(step func(*Tx, *Sweep, int64) (Batch, error), s Sweep) (rows int) {
	b.t.Helper()
	s.Newest = math.MaxInt64
	for batch := (Batch{More: true}); batch.More; rows += batch.Rows {
		batch = inTx(b, func(tx *Tx) (Batch, error) { return step(tx, &s, batch.Last) })
	}
	return rows
}

// A power cut leaves the file as it was after some transaction, and the clock may jump again by then.
func TestAShiftIsCorrectAfterEachBatch(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	var posted []int64
	post := func(count int, wall int64) {
		b.commit(func(tx *Tx) (err error) {
			for range count {
				err = errors.Join(err, tx.Insert(&Letter{Key: fmt.Sprint(len(posted)), Posted: wall, Expires: wall + 100}))
				posted = append(posted, wall)
			}
			return err
		})
	}
	wall := int64(1000)
	post(400, wall)
	for _, jump := range []int64{1e12, -5000, 7000, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0} {
		if jump != 0 {
			known := len(posted)
			post(1, wall)
			wall += 10 + jump
			inTx(b, func(tx *Tx) (int64, error) { return tx.Shift(wall, jump, int64(known)) })
			for i := range known {
				posted[i] += jump
			}
			posted[known] = wall
		}
		if batch := inTx(b, func(tx *Tx) (Batch, error) { return tx.ApplyShift(nil, 0) }); batch.Rows > 160 {
			t.Errorf("a batch has %d rows", batch.Rows)
		}
		expect(t, b.sweep((*Tx).Expire, Sweep{Wall: wall, Misdated: 1e15}), 0)
		for s, err := range b.List() {
			if want := posted[s.Seq-1]; check.Must(s, err).Posted != want || s.Expires != want+100 {
				t.Fatalf("letter %d lives from %d to %d, want it posted at %d", s.Seq, s.Posted, s.Expires, want)
			}
		}
		expect(t, check.Must(b.Content(400)).Expires, posted[399]+100)
	}
	expect(t, len(inTx(b, (*Tx).shifts)), 0)
}

func TestShiftKeepsTheLifetimeOfLetters(t *testing.T) {
	b := newBox(t)
	b.post("old", "c", 10, 30)
	known := b.post("capped", "c", 900, 950)
	b.post("unknown", "c", 10, 15)
	expect(t, inTx(b, func(tx *Tx) (int64, error) { return tx.Shift(1000, 500, known) }), 3)
	expect(t, b.list(), []string{"old 510-530", "capped 1000-1050", "unknown 1000-1005"})
	expect(t, b.sweep((*Tx).ApplyShift, Sweep{}), 3)
	expect(t, b.list(), []string{"old 510-530", "capped 1000-1050", "unknown 1000-1005"})
}

func TestRedating(t *testing.T) {
	b := newBox(t)
	b.post("overdue", "c", 889, 899)
	b.post("due", "c", 890, 900)
	b.settle(b.post("settled", "c", 0, 10), Ending{State: Done})
	b.post("future", "c", 1110, 1120)
	b.post("far", "c", 1111, 1121)
	expect(t, b.sweep((*Tx).RedateOverdue, Sweep{Wall: 1000, Misdated: 100}), 1)
	expect(t, b.list(), []string{"overdue 1000-1010", "due 890-900", "settled 0-10", "future 1110-1120", "far 1111-1121"})
	expect(t, b.sweep((*Tx).RedateAll, Sweep{Wall: 1000, Misdated: 100}), 2)
	expect(t, b.list(), []string{"overdue 1000-1010", "due 890-900", "settled 1000-1010", "future 1110-1120", "far 1000-1010"})
}

func TestForgetUsesTheSettlementTime(t *testing.T) {
	b := newBox(t)
	b.post("waiting", "c", 0, 10)
	b.settle(b.post("before", "c", 0, 500), Ending{State: Done, Wall: 99})
	b.settle(b.post("at", "c", 0, 500), Ending{State: Done, Wall: 100})
	b.settle(b.post("prompt", "c", 0, 500), Ending{State: Done, Wall: 100, Promptly: 100})
	b.settle(b.post("clock jumped", "c", 0, 89), Ending{State: Done, Wall: 9999})
	b.settle(b.post("within margin", "c", 0, 90), Ending{State: Done, Wall: 9999})
	b.settle(b.post("expired at", "c", 0, 100), Ending{State: Expired})
	b.settle(b.post("expired before", "c", 0, 99), Ending{State: Expired})
	b.sweep((*Tx).Forget, Sweep{Before: 100, Misdated: 10})
	expect(t, b.list(), []string{"waiting 0-10", "at 0-500", "within margin 0-90", "expired at 0-100"})
	var notes int
	expect(t, b.read.QueryRow("SELECT count(*) FROM letters_notes").Scan(&notes), nil)
	expect(t, notes, 2)
}

func TestReceipts(t *testing.T) {
	b := newBox(t)
	recent := Receipt{Lane: "a", Number: 2, Answer: []byte("second"), Used: 30}
	b.commit(func(tx *Tx) error {
		return errors.Join(tx.PutReceipt(Receipt{Lane: "a", Number: 1, Used: 10}), tx.PutReceipt(Receipt{Lane: "b", Number: 1, Used: 20}), tx.PutReceipt(recent))
	})
	count, used, err := b.Lanes()
	expect(t, []any{count, used, err}, []any{2, int64(30), nil})
	oldest := check.Must(b.OldestLanes(1))
	usedSince := Receipt{Lane: "a", Used: 10}
	expect(t, check.Must(CommitEach(t.Context(), b.File, append(oldest, usedSince), (*Tx).ForgetLane)), 2)
	expect(t, check.Must(b.Receipt("a")), recent)
	expect(t, check.Must(b.Receipt("b")), Receipt{Lane: "b"})
}

func TestLimitsAreStored(t *testing.T) {
	b := newBox(t)
	expect(t, check.Must(b.Limits()), Limits{})
	b.commit(func(tx *Tx) error { return tx.SetLimits(Limits{1, 2, time.Hour}) })
	expect(t, check.Must(b.Limits()), Limits{1, 2, time.Hour})
}

func TestNamesAndOwners(t *testing.T) {
	b := newBox(t)
	printer := Name{Name: "printer", Peer: bob, Rank: 3, Former: ann}
	b.commit(func(tx *Tx) error {
		return errors.Join(tx.PutName(Name{Name: "printer", Peer: ann}), tx.PutName(Name{Name: "gone", Peer: eve}),
			tx.PutName(Name{Name: "lamp", Peer: bob, Rank: 1}), tx.PutName(printer), tx.PutName(Name{Name: "gone"}),
			tx.ForgetFormer(Name{Name: "printer", Peer: eve}),
			tx.PutOwner(Owner{ann, "ann"}), tx.PutOwner(Owner{bob, "bob"}), tx.PutOwner(Owner{eve, "eve"}))
	})
	expect(t, check.Must(b.Names()), []Name{{Name: "lamp", Peer: bob, Rank: 1}, printer})
	expect(t, check.Must(b.Find("gone")), Name{})
	b.commit(func(tx *Tx) error { return tx.ForgetFormer(printer) })
	expect(t, check.Must(b.Find("printer")), Name{Name: "printer", Peer: bob, Rank: 3})

	// An owner stays while a name or a letter refers to its node.
	b.post("for ann", "c", 0, 1)
	id := check.Must(b.NodeID(eve))
	b.sweep((*Tx).ForgetOwners, Sweep{})
	expect(t, check.Must(b.Owners()), []Owner{{ann, "ann"}, {bob, "bob"}})
	expect(t, check.Must(b.NodeID(ann)), id)

	// A program that does not support ranks may change a name.
	check.Must(b.write.Exec("UPDATE names SET peer = ?", eve.String()))
	expect(t, check.Must(b.Find("printer")), Name{Name: "printer", Peer: eve, Rank: HasBox})
}

func TestALetterForAMemberHasNoPeer(t *testing.T) {
	b := newBox(t)
	chain := "x " + Destination("print", "a b@c") + " y"
	b.commit(func(tx *Tx) error { return tx.Insert(&Letter{Key: "key", Chain: chain, To: AnyNode}) })
	for _, s := range []*Status{b.status("key"), check.Must(b.Head(chain))} {
		expect(t, []any{s.Member, s.To}, []any{"a b@c", zre.ID{}})
	}
	expect(t, Destination("print", ""), "print")
}

func TestTriesAndWhy(t *testing.T) {
	for _, tc := range []struct {
		status Status
		tries  int
		why    string
	}{
		{Status{State: Done}, 1, ""},
		{Status{State: Failed, Failures: 2, Reason: "404"}, 3, "404"},
		{Status{State: Expired, Failures: 2, Last: bob, Reason: "too late", Error: "busy"}, 2, "too late"},
		{Status{State: Sent, Failures: 1, Behind: true, Error: "busy"}, 1, "an earlier letter must be delivered first"},
		{Status{State: Sent, Failures: 1, Error: "busy"}, 1, "the last attempt failed: busy"},
		{Status{State: Sent, Behind: true, Trouble: "full"}, 0, "the sender cannot write to its box: full"},
		{Status{State: Sent, Last: bob}, 1, "the receiver has not answered yet"},
		{Status{State: Waiting, Crowded: true}, 0, "postponed because too many other large letters were being sent to the receiver"},
		{Status{State: Waiting, Service: "s", Member: "m"}, 0, "no node of m that is allowed to receive letters for s has been reached"},
		{Status{State: Waiting, Service: "s"}, 0, "no node that receives letters for s has been reached"},
		{Status{State: Waiting, Service: "s", To: bob}, 0, "the receiver has not been reached, or does not receive letters for s"},
	} {
		expect(t, []any{tc.status.Tries(), tc.status.Why()}, []any{tc.tries, tc.why})
	}
}

func TestServicesAndRefusals(t *testing.T) {
	for name, isValid := range map[string]bool{"print": true, "print.page": false, "two words": false} {
		expect(t, CheckService(name) == nil, isValid)
	}
	expect(t, Refusal("404 no paper"), &engine.Failure{Code: 404, Text: "no paper"})
	expect(t, Refusal("no code"), &engine.Failure{})
}
