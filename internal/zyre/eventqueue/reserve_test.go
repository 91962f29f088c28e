package eventqueue

import (
	"math"
	"testing"
)

func TestBorrowRaisesLimitsUpToTheReserve(t *testing.T) {
	q := New(10, 1000)
	q.msgs = 8
	q.bytes = 900
	for _, c := range []struct {
		msgs, bytes       int
		ok                bool
		maxMsgs, maxBytes int
	}{
		{2, 100, true, 10, 1000},
		{161, 0, false, 10, 1000},
		{1, 2001, false, 10, 1000},
		{159, 1999, true, 169, 2999},
		{1, 1, true, 170, 3000},
		{1, 0, false, 170, 3000},
		{0, 1, false, 170, 3000},
	} {
		ok := q.UseReserve(c.msgs, c.bytes)
		if ok != c.ok || q.maxMsgs != c.maxMsgs || q.maxBytes != c.maxBytes {
			t.Fatalf("%+v: got %v, with limits of %d and %d", c, ok, q.maxMsgs, q.maxBytes)
		}
		if ok {
			q.msgs += c.msgs
			q.bytes += c.bytes
		}
	}
	// The share of quiet peers is a quarter of the configured limits.
	for c, want := range map[[2]int]bool{{2, 250}: true, {3, 0}: false, {0, 251}: false} {
		if got := q.hasReserve(c[0], c[1]); got != want {
			t.Errorf("hasReserve returns %v for %v", got, c)
		}
	}
	for _, c := range [][2]int{{6, 500}, {5, 501}, {5, 500}} {
		q.msgs = c[0]
		q.bytes = c[1]
		if got := q.CloseAccounts(); got != (c == [2]int{5, 500}) {
			t.Errorf("closeAccounts returns %v for %v", got, c)
		}
	}
	if msgs, bytes := q.configuredLimits(); msgs != 10 || bytes != 1000 {
		t.Errorf("the configured limits are %d and %d", msgs, bytes)
	}
	if q.maxMsgs != 10 || q.maxBytes != 1000 {
		t.Errorf("the limits are %d and %d", q.maxMsgs, q.maxBytes)
	}
}

func TestExhaustedReserveGrantsNoFreeRoom(t *testing.T) {
	q := New(100, 1000)
	q.msgs = 60
	q.bytes = 600
	if q.UseReserve(1, 1<<20) {
		t.Fatal("the reserve has no limit")
	}
	for _, want := range [][2]int{{0, 2}, {40, 400}} {
		if msgs, bytes := q.Grant(1); [2]int{msgs, bytes} != want {
			t.Errorf("grant of %d messages and %d bytes, want %v", msgs, bytes, want)
		}
	}
}

func TestCreditRounds(t *testing.T) {
	a := creditAccount{borrowed: 60}
	limit := 160
	for i, c := range []struct{ consumed, size, senders, grant, limit int }{
		{100, 60, 2, 25, 110}, // half repays the reserve
		{1, 200, 1, 0, 110},   // over the limit, senders get a quarter
		{1, 200, 1, 0, 109},
		{0, 200, 1, 0, 109}, // at least one event counts
		{0, 200, 1, 1, 109},
		{80, 200, 2, 10, 100},
		{80, 70, 0, 30, 100},
	} {
		a.consumed += c.consumed
		if grant := a.round(c.size, &limit, 1, c.senders); grant != c.grant || limit != c.limit {
			t.Errorf("round %d: grant %d and limit %d, want %d and %d", i, grant, limit, c.grant, c.limit)
		}
	}
	limit = math.MaxInt
	if grant := a.round(0, &limit, 1, 1); grant != 1<<30 {
		t.Errorf("grant %d without a limit", grant)
	}
}

func TestFitsReserveCountsFromTheConfiguredLimits(t *testing.T) {
	q := New(10, 1000)
	q.UseReserve(100, 2000)
	q.msgs = 160
	q.bytes = 2900
	for c, want := range map[[2]int]bool{{10, 100}: true, {11, 0}: false, {0, 101}: false} {
		if got := q.FitsReserve(c[0], c[1]); got != want {
			t.Errorf("FitsReserve returns %v for %v", got, c)
		}
	}
}
