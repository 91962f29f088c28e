package talk

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOrderLimit(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for clock, want := range map[time.Duration]int64{-year: 100 * yearLength, 60 * year: 190 * yearLength, 200 * year: model.MaxOrder - 10*yearLength} {
		check.Equal(t, fmt.Sprint(clock), orderLimit(time.Unix(0, 0).Add(clock)), want)
	}
	check.Equal(t, "first order with a wrong clock", newRoom().nextOrder(time.Unix(0, 0).Add(200*year)), 100*yearLength)
}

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
	check.Equal(t, "next order", f.room(FirstRoom).nextOrder(f.clock), orderLimit(f.clock))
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

func TestTimeAt(t *testing.T) {
	r := newRoom()
	r.peerTime = timeSample{order: 9000, localTime: 100}
	check.Equal(t, "before a peer's sample", r.timeAt(98), 7000)
	r.put(&entry{SortKey: 5000, LocalTime: 10})
	r.put(&entry{ID: digest{1}, SortKey: 8000, LocalTime: 20})
	for written, want := range map[int64]int64{0: 0, 9: 4000, 10: 5001, 12: 7000, 13: 6500, 21: 9000} {
		check.Equal(t, fmt.Sprint("time at ", written), r.timeAt(written), want)
	}
}

// Earlier releases gave every message the highest order once a room had reached it.
func TestAStoredRoomAtTheMaximumOrderIsRepaired(t *testing.T) {
	f := newFixture(t)
	r := f.room(FirstRoom)
	var want []string
	for i := range 9 {
		want = append(want, fmt.Sprint(i))
		stored := f.roomRecord(want[i])
		if i > 0 {
			stored.Order = model.MaxOrder
		}
		r.put(&entry{ID: stored.ID(), Record: stored, SortKey: stored.Order, LocalTime: stored.Time})
		f.advance(time.Second)
	}
	st := &state{dir: t.TempDir()}
	for range 2 { // the second round reads what the repaired room has stored
		lines := []journalRecord{{Version: stateVersion}}
		for _, e := range f.room(FirstRoom).entries {
			lines = append(lines, journalRecord{Entry: e.forJournal()})
		}
		f.must(writeHistory(st.dir+"/"+historyFile, lines, true))
		clear(f.rooms)
		f.must(f.readHistory(st))
		f.want(FirstRoom, want...)
	}
	check.Equal(t, "next order", f.room(FirstRoom).nextOrder(f.clock), f.clock.UnixMicro())
}
