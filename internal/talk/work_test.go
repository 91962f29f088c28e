package talk

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestRequestsForHistoryAreChargedToTheirKey(t *testing.T) {
	f := newFixture(t)
	f.must(f.host.Say(t.Context(), FirstRoom, "hello"))
	day := f.room(FirstRoom).entries[0].SortKey / dayLength
	greedy := curve.Key{1}
	f.workPaidAt[greedy.String()] = time.Now().Add(time.Hour)
	for name, endpoint := range map[string]struct {
		serve service.Handler
		body  []byte
	}{
		"days":  {f.serveDays, model.Encode(FirstRoom)},
		"fetch": {f.serveFetch, model.Encode(fetchRequest{Room: FirstRoom, Day: day})},
	} {
		modest := curve.Key{2}
		delete(f.workPaidAt, modest.String())
		before := time.Now()
		_, err := endpoint.serve(t.Context(), &service.Request{Body: endpoint.body, CallerKey: modest})
		f.must(err)
		check.Equal(t, name+" is charged", f.workPaidAt[modest.String()].After(before), true)

		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		_, err = endpoint.serve(ctx, &service.Request{Body: endpoint.body, CallerKey: greedy})
		cancel()
		check.Equal(t, name+" waits for the budget", errors.Is(err, context.DeadlineExceeded), true)
	}
}

func TestAPeerDoesNotMakeAChatCompareTheNamesOfOthersAgain(t *testing.T) {
	f := newFixture(t)
	for i := range 100 {
		f.enter(zyre.ID{1, byte(i)}, fmt.Sprint("user ", i))
	}
	f.enter(bobID, "bob", version)
	clear(f.lookalikes.keys)
	f.receive(bobID, packet{Presence: &presence{Name: "robert"}})
	f.handle(&zyre.Event{Kind: zyre.Join, Peer: bobID, Group: "TEA"})
	f.handle(&zyre.Event{Kind: zyre.Leave, Peer: bobID, Group: "TEA"})
	check.Equal(t, "names whose skeletons were computed", len(f.lookalikes.keys), 2) // the host's and robert's
}

func TestAttachmentsAreFoundUntilTheyAreDropped(t *testing.T) {
	f := newFixture(t)
	r := f.room(FirstRoom)
	file := File{Name: "a", SHA256: miaID + tomID}
	first := &entry{ID: digest{1}, Record: record{File: file}}
	second := &entry{ID: digest{2}, Record: record{File: file}}
	r.put(second)
	r.put(&entry{ID: digest{3}})
	r.put(first)
	check.Equal(t, "entries", len(f.withFile(file.SHA256)), 2)
	check.Equal(t, "the oldest is first", f.withFile(file.SHA256)[0] == first, true)
	r.drop(first)
	r.drop(second)
	check.Equal(t, "indexed files", len(r.byFile), 0)
}

func TestAFullQuotaIsVerifiedInSteps(t *testing.T) {
	t.Parallel()
	r := newRoom()
	ann := keyOf("ann")
	genuine := longEntry("ann", ann, 0)
	q := func() *quota { return r.quotas[genuine.QuotaKey()] }
	forged := func(order int) *entry {
		e := &entry{Record: genuine.Record, ID: digest{1, byte(order >> 8), byte(order)}, SortKey: int64(order)}
		e.Text = ""
		return e
	}
	r.add(genuine)
	for order := 1; order < PerPerson; order++ {
		r.add(forged(order))
	}
	check.Equal(t, "unverified in a full quota", len(q().unverified), PerPerson)
	r.add(longEntry("ann", ann, PerPerson))
	check.Equal(t, "verified for one message", PerPerson+1-len(q().unverified), 1+maxVerified)
	check.Equal(t, "forgeries have made room", r.byID[genuine.ID] == genuine, true)
}
