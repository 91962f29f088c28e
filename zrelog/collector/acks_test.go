package collector

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zrelog"
)

// awaitAck reads up to the next acknowledgment that satisfies isWanted.
func (p *pub) awaitAck(t *testing.T, isWanted func(logack.Ack) bool) logack.Ack {
	t.Helper()
	for {
		select {
		case frame := <-p.subs:
			if ack, ok := logack.Parse(frame); ok && isWanted(ack) {
				return ack
			}
		case <-time.After(waitTimeout):
			t.Fatal("no acknowledgment")
		}
	}
}

func TestARepeatedRecordIsAcknowledgedOnlyWhenItIsStored(t *testing.T) {
	t.Parallel()
	sink := &memory{fail: errDisk}
	c := collect(t, mesh(t), Config{Sink: sink, Records: 1})
	first := dial(t, c, link.Config{})
	first.send(line(stranger, 1, 1, "in the Sink"))
	check.Eventually(t, "the Sink fails", func() bool { return c.Stats().Failures > 0 })
	first.send(line(stranger, 1, 2, "in the queue"))
	check.Eventually(t, "the queue is full", func() bool { return c.Stats().Waiting > 0 })
	first.send(line(stranger, 1, 3, "waiting for room"))

	second := dial(t, c, link.Config{})
	second.send([]byte(logack.Request), line(stranger, 1, 3, "waiting for room"))
	check.Equal(t, "ack", second.awaitAck(t, func(a logack.Ack) bool { return a.IsFailing }).Seq, 0)
	sink.set(func(m *memory) { m.fail = nil })
	check.Equal(t, "ack", second.awaitAck(t, func(a logack.Ack) bool { return a.Seq > 0 }), logack.Ack{Seq: 3})
	check.Equal(t, "last stored", check.Must(sink.Last(t.Context(), stranger, 1)), 3)

	stop(t, c)
	first.refused(t)
	for len(first.subs) > 0 {
		if _, isAck := logack.Parse(<-first.subs); isAck {
			t.Error("a reporter that has not asked got an acknowledgment")
		}
	}
}

// kept returns a RECORD with logack.FlagKept.
func kept(record []byte) []byte {
	record[5] |= logack.FlagKept
	return record
}

func TestAKeptLineIsAcknowledgedOnlyInAnswerToAFinalPoll(t *testing.T) {
	t.Parallel()
	sink := new(memory)
	c := collect(t, mesh(t), Config{Sink: sink})
	p := dial(t, c, link.Config{})
	p.send(kept(line(stranger, 1, 1, "first")), []byte(logack.Poll), kept(line(stranger, 1, 2, "second")), []byte(logack.Commit))
	sink.find(t, "the second line", func(r *zrelog.Record) bool { return r.Text == "second" })
	p.send(line(stranger, 1, 3, "after its commit"))
	sink.find(t, "the third line", func(r *zrelog.Record) bool { return r.Text == "after its commit" })
	p.send([]byte(logack.Poll))
	check.Equal(t, "the first acknowledgment", p.awaitAck(t, func(logack.Ack) bool { return true }), logack.Ack{Seq: 2})
}
