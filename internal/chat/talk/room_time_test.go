package talk

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestALiveOrderCannotExhaustTheTimeOfARoom(t *testing.T) {
	limit := orderLimit(newFixture(t).clock)
	for order, isPlausible := range map[int64]bool{limit: true, limit + 1: false, model.MaxOrder: false} {
		f := newFixture(t)
		f.enter(bobID, "bob", version)
		f.must(f.host.Say(t.Context(), FirstRoom, "0"))
		r := f.roomRecord("far")
		r.Order = order
		f.receive(bobID, packet{Record: &r})
		for _, text := range []string{"1", "2", "3"} {
			f.must(f.host.Say(t.Context(), FirstRoom, text))
		}
		messages := f.want(FirstRoom, "0", "far", "1", "2", "3")
		check.Equal(t, "keeps its order", messages[1].Order == order, isPlausible)
		check.Equal(t, "advance", messages[4].Order-messages[1].Order, 3)
	}
}

func TestAFalseAgeCannotMoveARoomPastTheLimit(t *testing.T) {
	f := newFixture(t)
	task := syncTask{f.enter(bobID, "bob", version), FirstRoom}
	edge, far := f.roomRecord("edge"), f.roomRecord("far")
	edge.Order, far.Order = orderLimit(f.clock)-5, model.MaxOrder
	f.mergeAll(task, []agedRecord{{edge, maxPause.Milliseconds()}})
	check.Equal(t, "next order", f.room(FirstRoom).NextOrder(f.clock), orderLimit(f.clock))
	check.Equal(t, "place", f.mergeAll(task, []agedRecord{{far, 1}})[0].SortKey, orderLimit(f.clock))
}

func TestImplausibleHistoryIsSortedByAge(t *testing.T) {
	const day = 24 * 60 * 60 * 1000
	f := newFixture(t)
	task := syncTask{f.enter(bobID, "bob", version), FirstRoom}
	for _, days := range []int64{10, 1, 20, 9, 2, 0} {
		r := f.roomRecord(fmt.Sprint(days))
		r.Order = model.MaxOrder
		f.mergeAll(task, []agedRecord{{r, days * day}})
	}
	f.must(f.host.Say(t.Context(), FirstRoom, "now"))
	messages := f.want(FirstRoom, "20", "10", "9", "2", "1", "0", "now")
	check.Equal(t, "order of the first to arrive", messages[1].Order, f.clock.UnixMicro()-10*day*1000)
}
