package logwrite

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// describedRecipients are collectors of a delivery whose last line is 9.
var describedRecipients = map[string]recipient{
	"done":    {LogCollector: hooks.LogCollector{Arrived: 9, Confirmed: 9}, isResponsive: true},
	"slow":    {LogCollector: hooks.LogCollector{Arrived: 5, Confirmed: 3}, isResponsive: true},
	"silent":  {LogCollector: hooks.LogCollector{Arrived: 5, Confirmed: 3}},
	"pending": {LogCollector: hooks.LogCollector{Arrived: 9, Confirmed: 3}, isResponsive: true},
	"full":    {LogCollector: hooks.LogCollector{Arrived: 9, Confirmed: 3, IsFailing: true}, isResponsive: true},
	"tail":    {LogCollector: hooks.LogCollector{Arrived: 9, Confirmed: 9, IsTail: true}, isResponsive: true},
	"paused":  {LogCollector: hooks.LogCollector{Arrived: 2, Confirmed: 2, IsTail: true}, isResponsive: true},
}

// after returns s with these collectors, when nothing has happened for a time.
func (s situation) after(idle time.Duration, collectors string) *situation {
	s.last = 9
	s.unread = idle
	for name := range strings.FieldsSeq(collectors) {
		r := describedRecipients[name]
		r.name = name
		r.idle = idle
		s.recipients = append(s.recipients, &r)
		if r.IsTail {
			s.displayed = max(s.displayed, r.Confirmed)
		} else {
			s.stored = max(s.stored, r.Confirmed)
		}
	}
	return &s
}

func TestDecide(t *testing.T) {
	const day, margin, fails = 24 * time.Hour, time.Millisecond, 0
	for _, c := range []struct {
		situation
		collectors    string // the last one times out
		timeout       time.Duration
		before, after uint64 // the delivered lines
	}{
		{situation{input: inputEnded}, "slow", busyTimeout, 3, fails},
		{situation{input: inputEnded, connectTime: time.Second}, "silent", idleTimeout + time.Second, 3, fails},
		{situation{input: inputEnded, wait: day}, "silent", day, 3, fails},
		{situation{input: inputEnded, wait: day}, "done pending", idleTimeout, 9, 9},
		{situation{input: inputFull, wait: day}, "done pending", day, 9, 9},
		{situation{input: inputFull, wait: day}, "done slow", day, 5, 9},
		{situation{input: inputStopping, wait: day}, "slow", busyTimeout, 3, fails},
		{situation{input: inputStopping, wait: day}, "pending", idleTimeout, 3, fails},

		{situation{input: inputEnded, wait: time.Second}, "full", busyTimeout, 3, fails},
		{situation{input: inputEnded, wait: time.Second, isImpatient: true}, "full", time.Second, 3, fails},
		{situation{input: inputEnded, wait: time.Second, isImpatient: true}, "pending full", time.Second, 3, 3},
		{situation{input: inputEnded, wait: time.Second, isImpatient: true}, "tail full", time.Second, 3, 9},
		{situation{input: inputEnded, wait: time.Second, isImpatient: true}, "pending", busyTimeout, 3, fails},
		{situation{input: inputEnded, wait: day, isImpatient: true}, "done full", 0, 9, 9},
		{situation{input: inputFull, wait: day}, "done full", idleTimeout, 9, 9},
		{situation{input: inputStopping, wait: day}, "full", 0, 3, fails},

		{situation{input: inputFull, wait: day}, "done paused", maxBackpressure, 2, 9},
		{situation{input: inputFull, wait: day}, "slow paused", maxBackpressure, 2, 3},
		{situation{input: inputEnded, wait: day, connectTime: time.Second}, "done paused", idleTimeout + time.Second, 2, 9},
		{situation{input: inputFull, wait: day}, "paused", day, 2, fails},
		{situation{input: inputFull, wait: day}, "tail paused", day, 2, 9},
	} {
		t.Run(c.collectors, func(t *testing.T) {
			early := decide(c.situation.after(c.timeout-margin, c.collectors))
			check.Equal(t, "collectors that time out early", len(early.timedOut), 0)
			check.Equal(t, "delivered before", early.delivered, c.before)

			s := c.situation.after(c.timeout+margin, c.collectors)
			late := decide(s)
			check.Equal(t, "timed out", late.timedOut, s.recipients[len(s.recipients)-1:])
			check.Equal(t, "has failed", late.hasFailed, c.after == fails)
			if !late.hasFailed {
				check.Equal(t, "delivered after", late.delivered, c.after)
			}
		})
	}
}

func TestATailIsNotSkippedForACollectorThatCannotStore(t *testing.T) {
	s := situation{input: inputFull, wait: time.Hour}.after(time.Minute, "full paused")
	check.Equal(t, "awaited", decide(s).awaited, s.recipients)
}
