package member

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const takesPuts = "quiet | joins ANN | asks ANN put | done sync ANN"

func TestBacklog(t *testing.T) {
	a, b, c, newerA := entry(t, "a=1"), entry(t, "b=1"), entry(t, "c=1"), entry(t, "a=2@1s")
	size := len(a.Message())
	var l backlog
	for _, e := range []*engine.Entry{a, b, c, newerA} {
		l.put(e)
	}
	check.Equal(t, "bytes", l.bytes, 3*size)
	check.Equal(t, "an exact fit", l.first(2*size), []*engine.Entry{newerA, b})
	check.Equal(t, "at least one", l.first(0), []*engine.Entry{newerA})
	l.confirm([]*engine.Entry{a, entry(t, "z=1")})
	check.Equal(t, "a rewritten key waits at the end", l.first(3*size), []*engine.Entry{b, c, newerA})
	l.removeUnless(func(key string) bool { return key != "b" })
	l.put(b)
	check.Equal(t, "a removed key returns", l.first(3*size), []*engine.Entry{c, newerA, b})
	check.Equal(t, "slot of a bound entry", Slot(&engine.Entry{Key: "a", Bound: true}), "a bound")
}

func TestWhichValuesArePut(t *testing.T) {
	s := opened(t, takesPuts)
	s.want("set a x*16384", "")
	s.want("set a x*16385", "call put ANN: a=x*16385@2s")
	s.want("set b x*20000 | set b small | done put ANN", "")

	// One slow link is enough.
	s.run("joins BOB | asks BOB put")
	s.m.members[bob].fastUntil = mono.Never
	s.want("set c x*20000", "call put ANN: c=x*20000@2s | call put BOB: c=x*20000@2s")

	// A member that has called without announcing put needs a shout.
	s.run("joins CAT | asks CAT")
	check.Equal(t, "prefers put", s.m.prefersPut(s.now), false)
}

func TestALinkIsFastAfterALargeAndQuickPut(t *testing.T) {
	head := len(entry(t, "a=").Message())
	for _, c := range []struct {
		size int
		took time.Duration
		fast bool
	}{{256 << 10, 0, true}, {256<<10 - 1, 0, false}, {500_000, 9 * time.Millisecond, true}, {500_000, 11 * time.Millisecond, false}} {
		s := opened(t, fmt.Sprintf("%s | set a x*%d | wait %v | done put ANN", takesPuts, c.size-head, c.took))
		check.Equal(t, fmt.Sprint(c), !s.m.prefersPut(s.now), c.fast)
	}
}

func TestABacklogIsLimited(t *testing.T) {
	s := opened(t, takesPuts+" | set a x*20000")
	l := &s.m.members[ann].large
	l.bytes = maxBacklog
	s.run("set b x*20000")
	check.Equal(t, "waiting entries", l.order.Len(), 1)
}

func TestPutsEndWithTheMemberOrTheMap(t *testing.T) {
	const sending = takesPuts + " | set a x*20000"
	s := opened(t, sending)
	s.run("asks ANN") // a member does not withdraw put
	check.Equal(t, "deadline for the announcement of put", s.m.nextLarge(), mono.Never)
	p := s.m.members[ann]
	s.want("exits ANN", "cancel put ANN")
	check.Equal(t, "backlog", p.large.bytes+s.m.senders, 0)
	opened(t, sending).want("close | stalled put ANN", "phase closing | phase sent")
	opened(t, sending).want("stop", "cancel put ANN | phase closed")
	opened(t, sending+" | set b x*20000 | rules ANN keep m; SELF write m/a").want("done put ANN", "")

	s = opened(t, takesPuts+" | bind a x*20000")
	s.quiet = false
	s.want("broken put ANN", "shout a=x*20000@2s")
}

func TestALaterMemberDoesNotCauseADeadline(t *testing.T) {
	s := opened(t, takesPuts+" | set a x*20000 | joins BOB")
	check.Equal(t, "deadline", s.m.nextLarge(), mono.Never)
}

func TestOnlyLaterAnswersLeaveOutWhatIsBeingPut(t *testing.T) {
	s := opened(t, "quiet | joins ANN | set a x*20000 | set b v")
	m := s.m
	for _, c := range []struct {
		entries  int
		complete bool
	}{{2, false}, {2, true}, {1, false}, {1, true}} {
		q := &Question{Caller: sender(ann), TakesPut: true, Last: []byte("digests"), difference: new(digests)}
		m.Asked(s.now, q)
		entries, _ := m.Answer(q, neverPause)
		m.Served(q, c.complete)
		check.Equal(t, "entries", len(entries), c.entries)
		check.Equal(t, "the answer is summarized", [2]bool{q.Last != nil, q.difference != nil}, [2]bool{c.entries == 2, c.entries == 2})
	}
}

func TestAWriterWaitsOnlyForLongQueuesThatMakeProgress(t *testing.T) {
	s := opened(t, "joins ANN")
	s.want("queue BOB 99999 | queue ANN 16384", "the writer waits 0s | the writer waits 0s")
	s.want("queue ANN 16385 | wait 100ms | queue ANN 16385", "the writer waits 1ms | the writer waits 1ms")
	s.want("wait 1ms | queue ANN 16385", "the writer waits 0s")
}

func TestALinkCountsAsFastFromTheStartOfThePut(t *testing.T) {
	s := opened(t, takesPuts+" | set a x*500000 | wait 5ms | done put ANN")
	check.Equal(t, "prefers put", [2]bool{s.m.prefersPut(3*second - 1), s.m.prefersPut(3 * second)}, [2]bool{false, true})
}

func TestAPutCarriesUpToAMebibyte(t *testing.T) {
	s := opened(t, takesPuts+" | set a x*20000 | set b x*200000 | set c x*200000 | set d x*700000")
	s.want("done put ANN", "call put ANN: b=x*200000@2s c=x*200000@2s")
	s.run("done put ANN")
	check.Equal(t, "prefers put after a fast one of two entries", s.m.prefersPut(s.now), false)
}
