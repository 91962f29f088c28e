package zrelog

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
)

func TestAnAckCoversOnlyWhatWasSent(t *testing.T) {
	r := new(Reporter)
	s := &collectorConn{o: &recordSender{r: r}, queuedUpTo: 7}
	const head = "\xaa\xa2\x04\x00\x00\x00\x00\x00\x00\x00\x00"
	check.Equal(t, "encoding", string(logack.Ack{Seq: 5}.Encode()), head+"\x05")
	for _, step := range []struct {
		frame string
		want  uint64
	}{{head, 0}, {"\x01" + head + "\x05", 0}, {head + "\x05", 5}, {head + "\x04", 5}, {head + "\x06more", 6}, {head + "\x09", 7}} {
		s.takeExtension([]byte(step.frame))
		check.Equal(t, "acknowledged and confirmed", []uint64{s.ack.Seq, r.stores.Confirmed}, []uint64{step.want, step.want})
	}
}

func TestEventsNeitherDisplaceHeldLinesNorGrowWithoutLimit(t *testing.T) {
	r := &Reporter{on: true, ring: newRing(firstFrames, DefaultBytes)}
	r.SetLevel(Info)
	r.hold(0)
	r.report(&Record{Event: Status})
	r.report(&Record{Text: "held"})
	for range 2 * firstFrames {
		r.report(&Record{Event: Status})
	}
	r.reserve(0)
	check.Equal(t, "oldest", parse(t, *r.ring.at(r.ring.first)).Text, "held")
	r.ring.bytes += hooks.MaxHeldLog
	check.Equal(t, "bytes of an event above the limit", r.report(&Record{Event: Status}), 0)
	check.Equal(t, "a line is accepted", r.report(&Record{Text: "next"}) > 0, true)
	r.ring.bytes -= hooks.MaxHeldLog
	r.hold(2)
	check.Equal(t, "records after the release", r.Stats().Held, firstFrames-1)
}

func TestACollectorThatFiltersOutALineIsNotAStore(t *testing.T) {
	r := new(Reporter)
	s := &collectorConn{o: &recordSender{r: r}}
	check.Must(s.subs.Take([][]byte{[]byte("\x01\xaa\xa2\x02\x01")}))
	s.noteFiltered(appendRecord(nil, &Record{Level: Info, Event: Status}))
	s.confirm(1, 0)
	s.noteFiltered(appendRecord(nil, &Record{Level: Info, Text: "line"}))
	s.confirm(2, 0)
	check.Equal(t, "the last stored record", r.stores.Confirmed, 1)
}

func TestALineFromBeforeTheRunIsMarkedAsReplayed(t *testing.T) {
	r := &Reporter{on: true, ring: newRing(firstFrames, DefaultBytes), attached: time.Now()}
	r.SetLevel(Info)
	for age, want := range map[time.Duration]bool{0: false, time.Second: true} {
		seq, _, _ := r.logAt(r.attached.Add(-age), false, uint8(Info), "line", nil)
		check.Equal(t, "replayed", parse(t, *r.ring.at(seq)).Replayed, want)
	}
}
