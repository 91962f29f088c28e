package logparse

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
)

// headers has a row for each known prefix. Its hour is 0 if it has no timestamp.
var headers = map[string]struct {
	text      string
	hour      int
	timeWins  bool // over that of a field
	hasSource bool // so the plain text after it is a program's whole line
}{
	"Compose":              {"web-1  | ", 0, false, true},
	"Swarm":                {"web.1.x7@gw | ", 0, false, true},
	"Compose --timestamps": {"web_1  | 2026-03-01T10:00:00.000000000Z ", 10, true, true},
	"Swarm --timestamps":   {"2026-03-01T10:00:00.000000000Z web.1.x7@gw    | ", 10, true, true},
	"Compose and syslog":   {"mail-1  | Mar  1 10:00:00 gw smtpd[7]: ", 10, false, true},
	"kubectl --prefix":     {"[pod/web-0/app] ", 0, false, true},
	"kubectl --timestamps": {"2026-03-01T11:00:00.000000000+01:00 ", 10, true, true},
	"kubectl, with both":   {"[pod/web-0/app] 2026-03-01T10:00:00.000000000Z ", 10, true, true},
	"a time alone":         {"2026-03-01T10:00:00Z ", 10, true, false},
	"CRI":                  {"2026-03-01T10:00:00.25Z stderr F ", 10, true, true},
	"CRI, a partial line":  {"2026-03-01T10:00:00.25Z stdout P ", 10, true, true},
	"syslog":               {"Mar  1 10:00:00 staging named[7]: ", 10, false, true},
	"syslog without an ID": {"Mar  1 10:00:00 gw pump: ", 10, false, false},
	"syslog without host":  {"Mar 01 10:00:00 pump[7]: ", 10, false, true},
	"syslog's time alone":  {"Mar  1 10:00:00 ", 10, false, false},
	"rsyslog":              {"2026-03-01T11:00:00.000001+01:00 gw pump[7]: ", 10, false, true},
	"BusyBox":              {"Mar  1 10:00:00 gw daemon.info pump[7]: ", 10, false, true},
	"RFC 3164":             {"<30>Mar  1 10:00:00 gw pump[7]: ", 10, false, true},
	"RFC 5424":             {`<30>1 2026-03-01T10:00:00Z gw pump 7 - [a@1 b="\] c"][d@1] `, 10, false, true},
	"RFC 5424, no ID":      {"<30>1 2026-03-01T10:00:00Z gw pump - - - ", 10, false, false},
	"RFC 5424 of rsyslog":  {"<30>1 2026-03-01T10:00:00Z gw pump 7 - -  ", 10, false, true},
	"a priority alone":     {"<6>", 0, false, false},
}

func TestFieldsAfterAHeader(t *testing.T) {
	for name, h := range headers {
		want := Record{Level: zrelog.Error, Text: "stuck", Attrs: attrs{"prefix": strings.TrimSpace(h.text), "valve": "a"}}
		for _, message := range []string{`{"level":"error","msg":"stuck","valve":"a"}`, `level=error msg=stuck valve=a`} {
			check.Equal(t, name, parseAll(h.text+message), []Record{want})
			check.Equal(t, name+" in color", parseAll("\x1b[36m"+h.text+"\x1b[0m"+message), []Record{want})
			check.Equal(t, name+": hour", parseStamped(h.text + message)[0].Stamp.UTC().Hour(), h.hour)
		}
		hour := parseStamped(h.text + "time=2026-03-01T09:00:00Z msg=a")[0].Stamp.UTC().Hour()
		check.Equal(t, name+": its time wins", hour != 9, h.timeWins)
	}
}

func TestPlainTextAfterAHeaderIsParsedAsIfPiped(t *testing.T) {
	lines, want := traces()
	for name, h := range headers {
		if !h.hasSource || strings.HasPrefix(h.text, "<") { // A priority would be the level of every line.
			continue
		}
		var prefixed []string
		for _, line := range lines {
			prefixed = append(prefixed, h.text+line, h.text)
		}
		got := parseAll(prefixed...)
		for i := range min(len(got), len(want)) {
			text := strings.ReplaceAll(strings.ReplaceAll(got[i].Text+"\n", h.text+"\n", ""), h.text, "")
			if text != want[i].Text+"\n" || got[i].Level != want[i].Level {
				t.Fatalf("%s: got %v %q, want %v %q", name, got[i].Level, text, want[i].Level, want[i].Text)
			}
		}
		check.Equal(t, name, len(got), len(want))
	}
}

func TestLinesJoinOnlyWithinOneSource(t *testing.T) {
	const cri, syslog, rfc5424 = "2026-03-01T10:00:00Z ", "Mar  1 10:00:00 gw ", "<30>1 - gw pump "
	for text, want := range map[string]int{
		"a-1  | a\nb-1  |   b":                                          2,
		"[pod/a/app] a\n[pod/b/app]   b":                                2,
		"a-1  | msg=a\na-1  |   b":                                      1,
		"a-1  | a\na-1  |":                                              1,
		cri + "stdout F a\n" + cri + "stderr F   b":                     2,
		cri + "stdout F a\n" + cri + "stdout F":                         1,
		syslog + "pump[7]: a\n" + syslog + "pump[8]:   b":               2,
		syslog + "sudo: a\n" + syslog + "sudo:      ann : COMMAND=ls":   2,
		syslog + "pump[7]: a\n  without the header":                     1,
		rfc5424 + "7 - - a\n" + rfc5424 + "7 - -    b":                  1,
		rfc5424 + "7 - - a\n" + rfc5424 + "8 - -    b":                  2,
		rfc5424 + "- - - a\n" + rfc5424 + "- - -    b":                  2,
		"<30>" + syslog + "pump[7]: a\n<27>" + syslog + "pump[7]:   b":  2,
		"<27>" + syslog + "pump[7]: a\n<27>" + syslog + "pump[7]:   b":  1,
		cri + " aligned\n" + cri + " aligned":                           2,
		"ERROR | a\njava.lang.Error: b\n\tat Main.main(Main.java:1)":    1,
		"a-1  | Traceback (most recent call last):\nb-1  | KeyError: 1": 2,
	} {
		check.Equal(t, text, len(parseAll(strings.Split(text, "\n")...)), want)
	}
}

func TestTimesOfFurtherLines(t *testing.T) {
	const first, python = "Mar  1 10:00:00 gw pump[7]: started\n", " gw pump[7]: Traceback (most recent call last):"
	for text, want := range map[string]string{ // the minute and the second of each record
		first + "Mar  1 10:00:01" + python:                                            "00:00",
		first + "Mar  1 10:00:02" + python:                                            "00:00 00:02",
		first + "Mar  1 10:30:00 gw pump[7]:   indented":                              "00:00 30:00",
		first + "no header":                                                           "00:00 00:00",
		"a-1  | 2026-03-01 10:10:00 a\nb-1  | b\na-1  | panic: c":                     "10:00 none 10:00",
		"a-1  | 2026-03-01 10:10:00 a\na-1  |   2026-03-01 10:20:00 quoted\na-1  | b": "10:00 10:00",
		"2026-03-01 10:10:00 a\n  {\"time\":\"2026-03-01T10:20:00Z\"}":                "10:00",
	} {
		var got []string
		for _, r := range parseStamped(strings.Split(text, "\n")...) {
			if r.Stamp.IsZero() {
				got = append(got, "none")
			} else {
				got = append(got, r.Stamp.Format("04:05"))
			}
		}
		check.Equal(t, text, strings.Join(got, " "), want)
	}
}

func TestAHeaderInAnEnvelope(t *testing.T) {
	got := parseStamped(`{"stream":"stdout","time":"2026-03-01T10:00:00Z","log":"a-1  | 2026-03-01T09:00:00Z level=warn msg=slow"}`)
	check.Equal(t, "records", got, []Record{{
		Time: readAt, Stamp: readAt.Add(-2 * time.Hour), Level: zrelog.Warning, Text: "slow",
		Attrs: attrs{"stream": "stdout", "time": "2026-03-01T10:00:00Z", "prefix": "a-1  | 2026-03-01T09:00:00Z"},
	}})
}
