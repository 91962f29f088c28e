package member

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

var errDisk = errors.New("disk full")

// withFile returns an open member with an empty file.
func withFile(t *testing.T, commands string) *script {
	return play(t, "quiet | file | start | wait 2s | "+commands)
}

func TestAwaitFile(t *testing.T) {
	check.Equal(t, "without a file", opened(t, "quiet").m.AwaitFile(true), nil)
	s := withFile(t, "flushes by-script")
	check.Equal(t, "error", s.m.Set(s.now, "a", nil, 0, false), nil)
	abandoned := s.m.AwaitFile(false)
	s.want("await written", "append a=@2s")
	check.Equal(t, "time of the write", s.write.At, Moment{epoch + 2000, epoch + 2000})
	s.m.GiveUp(abandoned)
	s.want("wait 10ms | written", "saved")

	// A flush is started early only for entries that are in the file.
	s.want("set b v | await flushed", "append b=v@2.01s")
	s.want("written", "flush")
	s.want("stop | await written", "phase stopped | not saved: the member has left the map")
}

func TestASlowWriteIsReportedOnce(t *testing.T) {
	s := withFile(t, "moved")
	s.want("wait 4999ms", "")
	s.want("wait 1m", "log: the disk of a shared map has not responded for 5s")
}

func TestTheQueueIsLimited(t *testing.T) {
	e := entry(t, "a=1")
	d := disk{bytes: maxQueue - len(e.Message())}
	for _, queued := range []int{1, 0, 0} {
		d.add([]*engine.Entry{e})
		check.Equal(t, "queued", len(d.queue), queued)
		check.Equal(t, "needs a rewrite", d.needsRewrite, queued == 0)
	}
}

func TestAFileIsRewrittenWhenMostOfItIsObsolete(t *testing.T) {
	s := withFile(t, "flushes by-script | set a v | written")
	limit := rewriteAbove + 2*s.m.content.Bytes()
	s.m.disk.size = limit - 1
	s.want("effects", "")
	s.want("wait 1s", "flush")
	s.m.disk.size = limit
	s.want("effects", "") // not during a flush
	s.flushes = true
	s.want("flushed", "rewrite with a=v@2s")
	s.want("written | wait 1m", "")
}

func TestAFailingRewriteIsRetriedAndReportedOnce(t *testing.T) {
	const report = "log: the file of a shared map cannot be rewritten, and keeps growing: disk full"
	s := withFile(t, "wait 500ms")
	for range 2 {
		s.m.disk.rewriteSoon(s.now)
		s.want("effects", "rewrite with 0 entries")
		s.want("wait 1.2s | written disk full", report)
		s.want("wait 9999ms", "")
		s.want("wait 1ms | written disk full", "rewrite with 0 entries")
		s.want("wait 10s | written", "rewrite with 0 entries")
	}
	s.m.disk.wantsRewrite = true
	s.want("stop", "rewrite with 0 entries | phase stopped")
}

func TestANeededRewriteThatFailsIsAnError(t *testing.T) {
	s := withFile(t, "set a v | written | wait 1.5s | moved | await written")
	s.want("written disk full", "not saved: disk full | log: a shared map cannot be saved to disk: disk full")
	check.Equal(t, "deadline", s.m.disk.next(), s.now+10*second)
	s.want("wait 10s | written", "rewrite with a=v@2s | log: the file of a shared map is up to date again")
	s.want("stop | effects", "phase stopped | phase closed")
	check.Equal(t, "deadline", s.m.Next(), mono.Never)
}

func TestAnAppendToAMovedFileDoesNotCount(t *testing.T) {
	for result, output := range map[string]string{"written": "rewrite with a=v@2s", "written disk full": "not saved"} {
		s := withFile(t, "flushes by-script | set a v | await written | wait 1s | moved")
		got := s.run(result)
		check.Equal(t, got, got[:len(output)], output)
		check.Equal(t, "a rewrite is needed", s.m.disk.needsRewrite || s.write.needed, true)
	}
}

func TestAFailedWriteLeavesEarlierWaitsToTheirFlush(t *testing.T) {
	s := withFile(t, "flushes by-script | set a v | written | await flushed | set b v")
	s.m.Written(s.now, s.size, errDisk)
	check.Equal(t, "ended waits", s.m.fx.Saved, nil)
}

func TestLoad(t *testing.T) {
	for i, c := range []struct {
		entries, junk      int
		damaged            bool
		plausible, rewrite bool
	}{{0, 0, false, false, false}, {1, 0, false, true, false}, {0, 1, false, false, true}, {1, 0, true, true, true}} {
		s := newScript(t)
		f := File{Damaged: c.damaged}
		for range c.entries {
			f.Messages = append(f.Messages, s.message(self, "a=v"))
		}
		for range c.junk {
			f.Messages = append(f.Messages, []byte("junk"))
		}
		check.Equal(t, "invalid", s.m.Load(0, f), c.junk)
		fx := s.m.Effects(0)
		check.Equal(t, fmt.Sprint("case ", i), [2]bool{s.m.plausible, fx.Write != nil}, [2]bool{c.plausible, c.rewrite})
		check.Equal(t, "changes", len(fx.Changes), 0)
	}
}

func TestDowntimeCountsOnlyIfItIsPlausible(t *testing.T) {
	m := newScript(t).m
	for downtime, want := range map[int64]int64{-1: 100, 30: 70, maxDowntime: 100 - maxDowntime, maxDowntime + 1: 100} {
		check.Equal(t, fmt.Sprint("after ", downtime), m.leftNow(0, remainder{millis: 100, wall: epoch - downtime}), want)
	}
	check.Equal(t, "a negative time", duration(-5), 0)
	check.Equal(t, "a huge time", duration(1<<62), justWritten.Truncate(time.Millisecond))
}

func TestClockJumps(t *testing.T) {
	s := withFile(t, "joins ANN | done sync ANN")
	s.want("clock 999ms", "")
	s.want("clock -1s", "call sync ANN")
	check.Equal(t, "announced clock", s.call("sync", "ANN").Clock, epoch+1000)
	s.want("clock 1h | set a v", "append a=v@1h0m2s")
	s.m.Clock(s.now, -5000)
	check.Equal(t, "a clock before 1970", s.m.wall(s.now), 0)
	check.Equal(t, "a start before 1970", New(Config{Wall: -5000}).wall(0), 0)
}

func TestFlushesAndDeadlines(t *testing.T) {
	const later = 9 * second
	d := disk{written: 1, flushAt: later, slowAt: mono.Never, waits: []*Wait{{upTo: 1}}}
	check.Equal(t, "a flush for a writer that needs none", d.isFlushDue(0), false)
	d.wantsRewrite = true
	d.rewriteAt = second
	check.Equal(t, "deadline of a rewrite", d.next(), second)
	d.write = new(Write)
	check.Equal(t, "deadline during a write", d.next(), later)
	d.rewriteDue = true
	check.Equal(t, "a flush before a rewrite that is due", d.mayFlush(), false)
}

func TestAClosingMapFlushesOnce(t *testing.T) {
	s := withFile(t, "flushes by-script | set a v")
	s.want("stop | wait 2s | flushed", "flush | phase stopped")
	s.want("written | flushed", "flush | phase closed")
	s.m.disk.rewriteSoon(s.now)
	s.want("close | effects", "")
	check.Equal(t, "deadline", s.m.Next(), mono.Never)
}

func TestAFailedAppendKeepsTheOrderOfEntries(t *testing.T) {
	s := withFile(t, "set a v | set b v")
	s.m.Written(s.now, s.size, errDisk)
	check.Equal(t, "queue", s.show(s.m.disk.queue...), "a=v@2s b=v@2s")
}

func TestALoadedFileIsCheckedAfterASecondAndRewrittenIfItIsLarge(t *testing.T) {
	s := newScript(t)
	record := s.message(self, "a"+overdueRecord)
	s.m.Load(second, File{Messages: [][]byte{record}, Size: 2 * rewriteAbove})
	check.Equal(t, "deadline", s.m.Next(), 2*second)
	if w := s.m.Effects(second).Write; w == nil || !w.Whole {
		t.Fatalf("the write is %+v", w)
	}
	check.Equal(t, "overdue records in the new file", s.m.disk.write.Kept, [][]byte{record})
}

func TestAWriterCausesARetryAfterTenTimesTheFailedWrite(t *testing.T) {
	s := withFile(t, "set a v | wait 100ms | written disk full")
	s.want("wait 999ms | await written", "not saved: disk full")
	s.want("wait 1ms | await written", "rewrite with a=v@2s")
}

func TestDiskDeadlines(t *testing.T) {
	s := withFile(t, "flushes by-script | set a v")
	check.Equal(t, "a write is slow at", s.m.disk.slowAt, 7*second)
	s.want("written | wait 1s | flushed", "flush")
	check.Equal(t, "next flush", s.m.Next(), 4*second)
}
