package collector

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zrelog"
)

const day = 24 * time.Hour

func TestFilingAtItsLimits(t *testing.T) {
	const byClock, byTime, byArrival = zrelog.FileByClock, zrelog.FileByTime, zrelog.FileByArrival
	now := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC).UnixNano()
	for name, tt := range map[string]struct {
		age, keep   time.Duration
		event       zrelog.Event
		asked, want zrelog.Filing
	}{
		"a day late":                  {age: day, asked: byTime, want: byClock},
		"more than a day late":        {age: day + 1, asked: byTime, want: byTime},
		"30 days late":                {age: 30 * day, asked: byTime, want: byTime},
		"more than 30 days late":      {age: 30*day + 1, asked: byTime, want: byClock},
		"from the future":             {age: -2 * day, asked: byTime, want: byClock},
		"a clock that was set back":   {age: day + 1, want: byClock},
		"an event with the flag":      {age: 2 * day, event: zrelog.Enter, asked: byTime, want: byClock},
		"a request for the arrival":   {age: time.Hour, asked: byArrival, want: byClock},
		"as old as the log":           {age: 7 * day, keep: 7 * day, asked: byTime, want: byTime},
		"older than the log":          {age: 7*day + 1, keep: 7 * day, asked: byTime, want: byArrival},
		"an ordinary line that is so": {age: day, keep: time.Hour, want: byArrival},
		"an event that is so":         {age: day, keep: time.Hour, event: zrelog.Enter, want: byClock},
		"a wrong clock, with a limit": {age: 9 * day, keep: time.Hour, want: byClock},
	} {
		r := zrelog.Record{Time: now - int64(tt.age), Received: now, Run: now, Replayed: true, Event: tt.event, Filing: tt.asked}
		check.Equal(t, name, filingOf(&r, tt.keep), tt.want)
	}
	check.Equal(t, "no time, at a collector in 1970", filingOf(&zrelog.Record{Received: int64(2 * day), Filing: byTime}, 0), byClock)
}

func TestOldLinesAreFiledWithOneWarning(t *testing.T) {
	var warnings hosttest.Buffer
	cfg, sink := mesh(t), new(memory)
	c := collect(t, cfg, Config{Sink: sink, Keep: 7 * day, Logger: slog.New(slog.NewTextHandler(&warnings, nil))})
	n, r := node(t, cfg, "forwarder", zrelog.Options{})
	for i, tt := range []struct {
		age        time.Duration
		isOriginal bool
		want       zrelog.Filing
		warnings   int
	}{
		{2 * day, true, zrelog.FileByTime, 0},
		{2 * day, false, zrelog.FileByClock, 0},
		{8 * day, true, zrelog.FileByArrival, 1},
		{9 * day, true, zrelog.FileByArrival, 1},
	} {
		text := fmt.Sprint("line ", i)
		hooks.Of(r).LogAt(time.Unix(0, c.now()).Add(-tt.age), tt.isOriginal, uint8(zrelog.Info), text, nil)
		check.Equal(t, text, sink.text(t, n, text).Filing, tt.want)
		check.Equal(t, "warnings after "+text, strings.Count(warnings.String(), "reporter=forwarder"), tt.warnings)
	}
}
