package history

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOrderLimit(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for clock, want := range map[time.Duration]int64{-year: 100 * yearLength, 60 * year: 190 * yearLength, 200 * year: model.MaxOrder - 10*yearLength} {
		check.Equal(t, fmt.Sprint(clock), orderLimit(time.Unix(0, 0).Add(clock)), want)
	}
	check.Equal(t, "first order with a wrong clock", newRoom().NextOrder(time.Unix(0, 0).Add(200*year)), 100*yearLength)
}

func TestTimeAt(t *testing.T) {
	r := newRoom()
	r.peerTime = timeSample{order: 9000, localTime: 100}
	check.Equal(t, "before a peer's sample", r.timeAt(98), 7000)
	r.put(&Entry{SortKey: 5000, LocalTime: 10})
	r.put(&Entry{ID: model.Digest{1}, SortKey: 8000, LocalTime: 20})
	for written, want := range map[int64]int64{0: 0, 9: 4000, 10: 5001, 12: 7000, 13: 6500, 21: 9000} {
		check.Equal(t, fmt.Sprint("time at ", written), r.timeAt(written), want)
	}
}

func TestTimeOfARoom(t *testing.T) {
	start := time.UnixMilli(1 << 40)
	for _, tt := range []struct{ lag, elapsed, want time.Duration }{
		{time.Hour, -time.Minute, time.Microsecond},
		{time.Hour, time.Minute, time.Minute},
		{time.Hour, 8 * 24 * time.Hour, 7 * 24 * time.Hour},
		{time.Second, time.Minute, time.Minute},
		{999 * time.Millisecond, time.Minute, time.Minute + 999*time.Millisecond},
		{-time.Millisecond, time.Minute, time.Minute},
	} {
		r := newRoom()
		last := start.Add(-tt.lag).UnixMicro()
		r.put(&Entry{SortKey: last, LocalTime: start.UnixMilli()})
		check.Equal(t, fmt.Sprint(tt), r.NextOrder(start.Add(tt.elapsed))-last, tt.want.Microseconds())
	}
}

// A stored history may have the highest order for every message after the first one that reached it.
func TestAStoredRoomAtTheMaximumOrderIsRepaired(t *testing.T) {
	f := newFixture(t)
	r := f.Room(firstRoom)
	var want []string
	for i := range 9 {
		want = append(want, fmt.Sprint(i))
		stored := f.roomRecord(want[i])
		if i > 0 {
			stored.Order = model.MaxOrder
		}
		r.put(&Entry{ID: stored.ID(), Record: stored, SortKey: stored.Order, LocalTime: stored.Time})
		f.advance(time.Second)
	}
	dir := t.TempDir()
	for range 2 { // the second round reads what the repaired room has stored
		lines := []journalRecord{{Version: journalVersion}}
		for _, e := range f.Room(firstRoom).entries {
			lines = append(lines, journalRecord{Entry: e.forJournal()})
		}
		check.NoError(t, writeHistory(dir+"/"+JournalFile, lines, true))
		f.Unload()
		check.Must(f.Load(dir))
		f.want(firstRoom, want...)
	}
	check.Equal(t, "next order", f.Room(firstRoom).NextOrder(f.clock), f.clock.UnixMicro())
}
