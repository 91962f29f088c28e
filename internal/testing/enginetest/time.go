package enginetest

import (
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// maxTicks is far more than an engine needs for one command.
const maxTicks = 1_000_000

// Pass advances now to end. On the way, it calls tick at each deadline that next returns, including one that
// equals end. It fails the test if the deadlines never reach end.
func (l *Line) Pass(now *mono.Time, end mono.Time, next func() mono.Time, tick func()) {
	for n := 0; next() <= end; n++ {
		if n == maxTicks {
			l.Fail("the engine asks for a tick at %v forever", next())
		}
		*now = max(*now, next())
		tick()
	}
	*now = end
}

// Time returns the next word as a time since the start of the script. It must not be before now.
func (l *Line) Time(now mono.Time) mono.Time {
	at := mono.Time(l.Duration())
	if at < now {
		l.Fail("%v is before %v", at, now)
	}
	return at
}

// RunTo advances now to the time in the next word, and returns the output of the ticks before it. A deadline
// at exactly that time stays pending, so that the input of this line comes first.
func (l *Line) RunTo(now *mono.Time, next func() mono.Time, tick func() string) string {
	var out strings.Builder
	at := l.Time(*now)
	l.Pass(now, at-1, next, func() { out.WriteString(tick()) })
	*now = at
	return out.String()
}
