package budget

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// dialLog records when the dials of a limiter begin.
type dialLog struct {
	*Dials
	start time.Time

	mu    sync.Mutex
	begun []string
}

func newDialLog(slots int) *dialLog { return &dialLog{Dials: NewDials(slots), start: time.Now()} }

// submit adds a dial that takes the given time, in virtual time.
func (l *dialLog) submit(name string, isLocal bool, takes time.Duration, connects bool) *DialRequest {
	return l.Submit(isLocal, func() bool {
		l.mu.Lock()
		l.begun = append(l.begun, fmt.Sprint(name, " ", time.Since(l.start)))
		l.mu.Unlock()
		<-time.After(takes)
		return connects
	})
}

// take waits for d, returns when the dials began, and restarts the clock.
func (l *dialLog) take(d time.Duration) []string {
	<-time.After(d)
	l.mu.Lock()
	defer l.mu.Unlock()
	begun := l.begun
	l.begun, l.start = nil, time.Now()
	return begun
}

func (l *dialLog) freeSlots() int {
	l.Dials.mu.Lock()
	defer l.Dials.mu.Unlock()
	return l.free
}

func TestDialLimiterOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newDialLog(1)
		requests := map[string]*DialRequest{}
		for _, name := range []string{"first", "second", "third", "fourth", "fifth"} {
			requests[name] = l.submit(name, false, time.Millisecond, true)
		}
		l.Prioritize(requests["fourth"])
		l.Prioritize(requests["third"])
		l.Prioritize(requests["third"])
		check.Equal(t, "canceling a waiting dial", l.Cancel(requests["second"]), true)
		check.Equal(t, "canceling it again", l.Cancel(requests["second"]), false)
		check.Equal(t, "canceling a running dial", l.Cancel(requests["first"]), false)
		check.Equal(t, "the dials", l.take(time.Second), []string{"first 0s", "fourth 1ms", "third 2ms", "fifth 3ms"})
		check.Equal(t, "free slots in the end", l.freeSlots(), 1)
	})
}

// A dial that hangs delays the next one only briefly, unless slow dials have shown that this host is overloaded.
func TestHowLongADialKeepsItsSlot(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		earlierIsLocal, earlierConnects bool
		earlierTakes                    time.Duration
		fastOnesSince                   int
		pause                           time.Duration
		isLocal                         bool
		want                            string
	}{
		"idle host":             {true, true, ms, 0, time.Second, true, "next 50ms"},
		"busy host":             {true, true, 100 * ms, 0, time.Second, true, "next 400ms"},
		"very busy host":        {true, true, 4 * time.Second, 0, time.Second, true, "next 2s"},
		"after one fast dial":   {true, true, 160 * ms, 1, time.Second, true, "next 600ms"},
		"host has recovered":    {true, true, 4 * time.Second, 100, time.Second, true, "next 50ms"},
		"overload was long ago": {true, true, 4 * time.Second, 0, recentDials, true, "next 50ms"},
		"dial to another host":  {true, true, 100 * ms, 0, time.Second, false, "next 50ms"},
		"slow network":          {false, true, 100 * ms, 0, time.Second, true, "next 50ms"},
		"frozen local process":  {true, false, 5 * time.Second, 0, time.Second, true, "next 50ms"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newDialLog(1)
				l.submit("earlier", c.earlierIsLocal, c.earlierTakes, c.earlierConnects)
				l.take(c.earlierTakes + ms)
				for range c.fastOnesSince {
					l.submit("fast", true, ms, true)
				}
				l.take(c.pause)
				l.submit("hangs", c.isLocal, time.Minute, false)
				l.submit("next", c.isLocal, ms, true)
				check.Equal(t, "the dials", l.take(time.Hour), []string{"hangs 0s", c.want})
				check.Equal(t, "free slots in the end", l.freeSlots(), 1)
			})
		})
	}
}
