package collector

import (
	"testing"

	"github.com/zyremesh/go-zyre/zrelog"
)

func TestManyAttributesCountTowardTheQueue(t *testing.T) {
	for values, want := range map[int]int{1: 0, freeValues: 0, zrelog.MaxValues: (zrelog.MaxValues - freeValues) * valueBytes} {
		r := &zrelog.Record{Attrs: map[string]any{"list": make([]any, values-1)}}
		if got := expansion(r); got != want {
			t.Errorf("%d values add %d bytes, want %d", values, got, want)
		}
	}
}

func TestAFullQueueHasRoomAfterOneBatch(t *testing.T) {
	q := newQueue(9, 1000)
	var seq uint64
	add := func() bool {
		records := make([]zrelog.Record, 3)
		for i := range records {
			records[i].Seq = seq + uint64(i)
		}
		isAdded := !q.full() && q.put(t.Context(), records, 10, urgent)
		if isAdded {
			seq += 3
		}
		return isAdded
	}
	for add() {
		continue
	}
	var list []zrelog.Record
	for first := uint64(0); first < 30; first += 3 {
		list = q.take(t.Context(), list, 4)
		if len(list) != 3 || list[0].Seq != first {
			t.Fatalf("took %d records from %d, want 3 from %d", len(list), list[0].Seq, first)
		}
		if records, bytes := q.size(); records != 6 || bytes != 20 {
			t.Fatalf("%d records and %d bytes remain, want 6 and 20", records, bytes)
		}
		if !add() {
			t.Fatal("the queue is still full")
		}
	}
}

func TestAFullQueueTakesOwnRecordsUpToTwiceItsLimits(t *testing.T) {
	for limit, q := range map[string]*queue{"records": newQueue(4, 1000), "bytes": newQueue(1000, 40)} {
		q.put(t.Context(), make([]zrelog.Record, 4), 40, urgent)
		added := 0
		for q.try(make([]zrelog.Record, 1), 10, urgent) {
			added++
		}
		if added != 4 {
			t.Errorf("with a limit on %s, a full queue took %d more records, want 4", limit, added)
		}
	}
}

type acceptingSpool struct{}

func (acceptingSpool) SpoolDelayed([]zrelog.Record) error { return nil }

func TestNoLineIsSpooledAheadOfStatusRecords(t *testing.T) {
	q := newQueue(9, 1000)
	q.spool = acceptingSpool{}
	for _, event := range []zrelog.Event{zrelog.Text, zrelog.Status} {
		q.try([]zrelog.Record{{Event: event}}, 10, urgent)
		q.take(t.Context(), nil, 4)
		if hasGroup := !q.groupEnds.IsZero(); hasGroup != (event == zrelog.Text) {
			t.Errorf("after a record of the kind %v, a group has begun: %v", event, hasGroup)
		}
	}
}
