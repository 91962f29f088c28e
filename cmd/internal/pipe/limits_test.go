package pipe

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestABudgetLimitsCountAndSize(t *testing.T) {
	const total = 1 << 20
	for size, want := range map[int]int{1: 1024, total / 4: 4, total/4 + 1: 3, 2 * total: 1} {
		b := newBudget(total)
		release, _ := b.take(t.Context(), size)
		release()
		release, _ = b.tryTake(size)
		release()
		fits := 0
		for ; fits <= maxPending; fits++ {
			if _, ok := b.tryTake(size); !ok {
				break
			}
		}
		if fits != want {
			t.Errorf("%d lines of %d bytes fit, want %d", fits, size, want)
		}
	}
}

func TestLanes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := lanes{busy: map[string]*lane{}}
		var started []string
		enqueue := func(lane, name string) (end func()) {
			ended := make(chan struct{})
			l.start(lane, func() {
				started = append(started, name)
				<-ended
			})
			synctest.Wait()
			return func() { close(ended) }
		}
		want := func(names ...string) {
			t.Helper()
			if synctest.Wait(); !slices.Equal(started, names) {
				t.Fatalf("started %q, want %q", started, names)
			}
			started = nil
		}
		endA1, endA2, endB := enqueue("a", "a1"), enqueue("a", "a2"), enqueue("b", "b")
		defer enqueue("", "call1")()
		defer enqueue("", "call2")()
		want("a1", "b", "call1", "call2")
		endA1()
		want("a2")
		endA3 := enqueue("a", "a3")
		want()
		endA2()
		want("a3")
		endA3()
		endB()
		if synctest.Wait(); len(l.busy) != 0 {
			t.Errorf("idle lanes remain: %v", l.busy)
		}
	})
}

func TestABarrierWaitsOnlyForEarlierJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := lanes{busy: map[string]*lane{}}
		job := func() { <-time.After(time.Second) }
		wantDuration(t, 0, l.barrier("a"))
		l.start("a", job)
		synctest.Wait()
		first, same := l.barrier("a"), l.barrier("a")
		l.start("a", job)
		second := l.barrier("a")
		l.mu.Lock()
		if got := len(l.busy["a"].waiting); got != 3 {
			t.Errorf("%d jobs are waiting, want one and two barriers", got)
		}
		l.mu.Unlock()
		wantDuration(t, time.Second, same)
		wantDuration(t, 0, first)
		wantDuration(t, time.Second, second)
	})
}

func TestRegisteringServices(t *testing.T) {
	s := &session{served: server{names: map[string]*offer{}}}
	srv := &s.served
	add := func(name string, start func() error) error { return s.addOffer(name, callOffer, start) }
	starts := 0
	start := func() error {
		starts++
		return nil
	}
	if err := add("failed", func() error { return io.EOF }); err != io.EOF || srv.offers("failed") {
		t.Errorf("a service that did not start: %v", err)
	}
	for i := range 256 {
		name := fmt.Sprintf("s%d.get", i)
		if err := errors.Join(add(name, start), add(name, start)); err != nil {
			t.Fatal(err)
		}
	}
	if err := add("more", start); err == nil || starts != 256 {
		t.Errorf("%d starts, %v", starts, err)
	}
	if err := s.addOffer("s1.get", letterOffer, start); err == nil || !strings.Contains(err.Error(), "already serves calls") {
		t.Errorf("letters under the name of a service: %v", err)
	}
	if !srv.offers("s1") || !srv.offers("s1.get") || srv.offers("s") {
		t.Error("offers does not match whole names")
	}
}

func TestOnlyIssuedIDsAreAccepted(t *testing.T) {
	srv := server{waiting: map[uint64]chan reply{}}
	_, canceled, forget := srv.addPending()
	forget()
	_, replies, _ := srv.addPending()
	for _, c := range []struct {
		id   string
		code int
	}{{"1", 0}, {"2", 0}, {"2", 0}, {"0", codeRequest}, {"3", codeRequest}, {`"2"`, codeRequest}} {
		if err := srv.deliver(&message{ID: []byte(c.id), Result: null}, nil); codeOf(err) != c.code {
			t.Errorf("ID %s: %v", c.id, err)
		}
	}
	if len(canceled) != 0 || len(replies) != 1 || len(srv.waiting) != 0 {
		t.Errorf("%d and %d replies, %d pending", len(canceled), len(replies), len(srv.waiting))
	}
}
