package logparse

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
)

var readAt = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func parseStamped(lines ...string) (all []Record) {
	p := Parser{ReadsStamps: true, Emit: func(r Record) { all = append(all, r) }}
	for _, line := range lines {
		p.Add(line, readAt)
	}
	p.Release()
	return all
}

func TestStamps(t *testing.T) {
	const none, stated = "0001-01-01T00:00:00Z", "2026-03-01T10:00:00.25Z"
	for line, want := range map[string]string{
		`{"__REALTIME_TIMESTAMP":"1772359200250000","MESSAGE":"a"}`:                                                     stated,
		`{"__REALTIME_TIMESTAMP":"1772359200250000","_TRANSPORT":"stdout","MESSAGE":"time=2026-03-01T09:00:00Z msg=a"}`: stated,
		`{"__REALTIME_TIMESTAMP":"300000000","MESSAGE":"booted without a clock"}`:                                       "1970-01-01T00:05:00Z",
		`{"log":"{\"time\":\"2026-03-01T09:00:00Z\"}\n","stream":"stdout","time":"2026-03-01T10:00:00.25Z"}`:            stated,
		`{"time":"2026-03-01T11:00:00.25+01:00","msg":"slog"}`:                                                          stated,
		`{"T":"2026-03-01T11:00:00.250+0100","M":"zap"}`:                                                                stated,
		`{"@t":"2026-03-01T10:00:00.2500000Z","@mt":"Serilog"}`:                                                         stated,
		`{"ts":1772359200.25,"msg":"zap"}`:                                                                              stated,
		`{"time":1772359200250,"msg":"pino"}`:                                                                           stated,
		`{"time":1772359200250000000,"msg":"ns"}`:                                                                       stated,
		`ts=1772359200.25 msg=a`:                                                                                        stated,
		`time="2026-03-01 11:00:00,25 +0100" msg=a`:                                                                     stated,
		`time=12ms ts=2026-03-01T10:00:00.25Z msg=a`:                                                                    stated,
		`time=2026-03-01T12:00:00Z msg=now`:                                                                             "2026-03-01T12:00:00Z",
		`time=2026-03-01T12:00:00.001Z msg=future`:                                                                      none,
		`time=2026-03-01T10:00:00 msg="no zone"`:                                                                        "2026-03-01T10:00:00Z",
		`time="2026-03-01 09:00:00" ts=1772359200.25 msg=a`:                                                             stated,
		`time="2026-03-01 09:00" @timestamp=2026-03-01T10:00:00.25Z`:                                                    stated,
		`time="2026-03-01 10:00:00.25" t="2026-03-01 09:00:00"`:                                                         stated,
		`time="2026-03-01 11:00:00.25 CET" msg=a`:                                                                       stated,
		`time=1600-03-01T10:00:00Z msg="out of range"`:                                                                  none,
		`{"time":999999999,"ts":12.5,"t":1e300,"msg":"numbers"}`:                                                        none,
		`time=NaN ts=-1772359200 t=99999999999 msg=a`:                                                                   none,
		`{"t":{"$date":"2026-03-01T10:00:00.250+00:00"},"msg":"MongoDB"}`:                                               stated,
		`{"timestamp":"2026-03-01 10:00:00.250 UTC","message":"PostgreSQL"}`:                                            stated,
	} {
		got := parseStamped(line)[0]
		check.Equal(t, line, got.Stamp.UTC().Format(time.RFC3339Nano), want)
		got.Time = time.Time{}
		got.Stamp = time.Time{}
		check.Equal(t, "the rest, which is the same without ReadsStamps", got, parseAll(line)[0])
	}
}

func TestThePartsOfALongRecordHaveItsStamp(t *testing.T) {
	frame := "\t" + strings.Repeat("x", zrelog.MaxText-10)
	got := parseStamped("time=2026-03-01T10:00:00Z msg=failed", frame, frame, "next")
	var hours []int
	for _, r := range got {
		hours = append(hours, r.Stamp.Hour())
	}
	check.Equal(t, "hours", hours, []int{10, 10, 10})
}

func TestTheStreamsOfContainersStayApart(t *testing.T) {
	const form = `{"CONTAINER_ID_FULL":%q,"PRIORITY":"%d","_PID":"7","MESSAGE":%q}`
	got := parseAll(fmt.Sprintf(form, "a", 3, "ERROR first"), fmt.Sprintf(form, "a", 3, " joined"),
		fmt.Sprintf(form, "a", 6, " other stream"), fmt.Sprintf(form, "b", 6, " other container"))
	var texts []string
	for _, r := range got {
		texts = append(texts, r.Text)
	}
	check.Equal(t, "texts", texts, []string{"ERROR first\n joined", " other stream", " other container"})
}

func TestALineWithoutATimeGetsThatOfTheLineBeforeIt(t *testing.T) {
	const stated, future, plain = "time=2026-03-01T10:00:00Z msg=a", "time=2026-03-02T11:00:00Z msg=a", "panic: a"
	for name, c := range map[string]struct {
		gap   time.Duration
		lines []string
		hours []int
	}{
		"a crash":      {0, []string{plain, stated, plain, "msg=b", "time=2026-03-01T11:00:00Z msg=c", plain}, []int{0, 10, 10, 10, 11, 11}},
		"just in time": {time.Second, []string{stated, plain, plain}, []int{10, 10, 10}},
		"too late":     {time.Second + 1, []string{stated, plain}, []int{10, 0}},
		"the future":   {0, []string{stated, future, plain}, []int{10, 0, 0}},
		"endless":      {time.Second, append([]string{stated}, slices.Repeat([]string{plain}, 12)...), append(slices.Repeat([]int{10}, 11), 0, 0)},
	} {
		var hours []int
		p := Parser{ReadsStamps: true, Emit: func(r Record) { hours = append(hours, r.Stamp.Hour()) }}
		for i, line := range c.lines {
			p.Add(line, readAt.Add(time.Duration(i)*c.gap))
		}
		p.Release()
		check.Equal(t, name, hours, c.hours)
	}
}

func TestPythonsNonFiniteNumbersKeepTheFields(t *testing.T) {
	got := parseStamped(`{"a": NaN, "b": [Infinity, -Infinity], "msg": "a \"NaN\" \\", "c": NaN, "level": "ERROR", "ts": 1772359200}`)
	check.Equal(t, "records", got, []Record{{
		Time: readAt, Stamp: time.Unix(1772359200, 0), Level: zrelog.Error, Text: `a "NaN" \`,
		Attrs: map[string]any{"a": "NaN", "b": []any{"Infinity", "-Infinity"}, "c": "NaN", "ts": int64(1772359200)},
	}})
	check.Equal(t, "only an infinity", parseAll(`{"msg":"a","b":Infinity}`)[0].Text, "a")
}
