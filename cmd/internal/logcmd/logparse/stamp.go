package logparse

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// timeKeys are the keys of a line's time, in order of preference. T is from zap's development configuration.
var timeKeys = []string{"time", "ts", "timestamp", "@timestamp", "@t", "Time", "Timestamp", "T", "t"}

const (
	// maxStampGap is how long after a line the next one may be read to inherit its stamp.
	maxStampGap = time.Second
	// maxStampChain limits the total time for which one stamp is passed on. Otherwise, a program that states the
	// time once and then keeps printing plain text would have all of its lines filed under that moment.
	maxStampChain = 10 * time.Second
)

// A stampChain passes the stamp of a line on to the following lines of its stream that have none.
type stampChain struct {
	stamp    time.Time
	stream   string
	statedAt time.Time // when the line that states it was read
	lastAt   time.Time // when the latest line was read
}

// next returns the stamp of a line that was read at now. stated is zero if the line has no time.
func (c *stampChain) next(stream string, stated, now time.Time) time.Time {
	switch {
	case stated.After(now):
		c.stamp = time.Time{}
	case !stated.IsZero():
		c.stamp = stated
		c.stream = stream
		c.statedAt = now
	case stream != c.stream:
		return time.Time{}
	case now.Sub(c.lastAt) > maxStampGap, now.Sub(c.statedAt) > maxStampChain:
		c.stamp = time.Time{}
	}
	c.lastAt = now
	return c.stamp
}

// postpone treats the earlier lines as if they had been read later.
func (c *stampChain) postpone(d time.Duration) {
	c.statedAt = c.statedAt.Add(d)
	c.lastAt = c.lastAt.Add(d)
}

// stamp returns the time that the line states, or the zero time. A field is more exact than a header of syslog, and
// one with a zone is more exact than one without.
func (e *entry) stamp(now time.Time) (at time.Time) {
	if !e.header.isRuntimeTime {
		e.fields.index(timeKeys, func(value any) bool {
			stated, hasZone := timeOf(value, now)
			if hasZone || at.IsZero() {
				at = stated
			}
			return hasZone
		})
	}
	if at.IsZero() && (e.isLogLine || !isIndented(e.header.stamped)) { // Other indented lines are quoted text.
		at, _ = leadingTime(strings.TrimLeft(e.header.stamped, "[ "), now)
	}
	if client, _, isRequest := strings.Cut(e.header.message, `] "`); isRequest && at.IsZero() { // an access log
		at, _ = leadingTime(client[strings.LastIndexByte(client, '[')+1:], now)
	}
	return at
}

// timeOf converts a timestamp or a Unix time. It returns the zero time for anything else.
func timeOf(value any, now time.Time) (at time.Time, hasZone bool) {
	switch value := value.(type) {
	case int64:
		at = unixTime(value, 0)
	case float64:
		whole, fraction := math.Modf(value)
		at = unixTime(int64(whole), fraction).Round(time.Microsecond) // The rest is beyond its precision.
	case string:
		if at, hasZone = leadingTime(value, now); !at.IsZero() {
			return at, hasZone
		}
		if number, err := strconv.ParseFloat(value, 64); err == nil { // as in logfmt
			return timeOf(number, now)
		}
	case map[string]any:
		return timeOf(value["$date"], now) // MongoDB
	}
	return at, !at.IsZero()
}

// unixTime converts a number of seconds, milliseconds, microseconds or nanoseconds. It accepts only the years
// from 2001 to 2261, in which its size shows its unit, and rules out durations and counters.
func unixTime(whole int64, fraction float64) time.Time {
	const earliest, latest = 1_000_000_000, 9_200_000_000 // seconds
	for unit := time.Second; unit > 0; unit /= 1000 {
		if seconds := whole / int64(time.Second/unit); seconds >= earliest && seconds < latest {
			return time.Unix(0, whole*int64(unit)+int64(fraction*float64(unit)))
		}
	}
	return time.Time{}
}
