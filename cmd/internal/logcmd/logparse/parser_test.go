package logparse

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func rowsOf(name string) []string {
	return strings.Split(strings.TrimSpace(string(check.Must(os.ReadFile("testdata/"+name)))), "\n")
}

func parseAll(lines ...string) []Record {
	var all []Record
	p := Parser{Emit: func(r Record) { all = append(all, r) }}
	for _, line := range lines {
		p.Add(line, time.Time{})
	}
	p.Release()
	return all
}

// traces reads traces.txt, which has a level to the left of each line that begins a record.
func traces() (lines []string, want []Record) {
	for _, row := range rowsOf("traces.txt") {
		level, line, _ := strings.Cut(row, "|")
		lines = append(lines, line)
		if level = strings.TrimSpace(level); level == "" {
			want[len(want)-1].Text += "\n" + line
		} else {
			want = append(want, Record{Level: namedLevel(level), Text: line})
		}
	}
	return lines, want
}

func TestStackTracesJoinTheirRecords(t *testing.T) {
	lines, want := traces()
	got := parseAll(lines...)
	for i := range min(len(got), len(want)) {
		check.Equal(t, "record", got[i], want[i])
	}
	check.Equal(t, "records", len(got), len(want))
	for i := range lines {
		lines[i] += "\x1b[0m "
	}
	check.Equal(t, "records with color codes and trailing spaces", len(parseAll(lines...)), len(want))
}

const (
	journalLine = `{"_TRANSPORT":"stdout","PRIORITY":"6","_PID":"%d","MESSAGE":%q}`
	podmanLine  = `{"_TRANSPORT":"journal","CONTAINER_ID_FULL":"web","PRIORITY":"3","_PID":"%d","MESSAGE":%q}`
	dockerLine  = `{"stream":"stderr","time":"%d","log":%q}`
)

func TestOutputInAnEnvelopeIsParsedAsIfPiped(t *testing.T) {
	lines, _ := traces()
	lines = append(lines, "msg=structured", "  continued")
	want := parseAll(lines...)
	for form, fallback := range map[string]zrelog.Level{journalLine: zrelog.Info, podmanLine: zrelog.Info, dockerLine: noLevel} {
		var wrapped []string
		for _, line := range lines {
			wrapped = append(wrapped, fmt.Sprintf(form, 1, line), fmt.Sprintf(form, 1, ""))
		}
		got := parseAll(wrapped...)
		check.Equal(t, "records", len(got), len(want))
		for i := range min(len(got), len(want)) {
			check.Equal(t, "text", got[i].Text, want[i].Text)
			check.Equal(t, got[i].Text, got[i].Level, cmp.Or(want[i].Level, fallback))
		}
	}
}

func TestAnInterruptedTraceKeepsItsLevel(t *testing.T) {
	levels := map[any]zrelog.Level{"0": zrelog.Warning, "1": zrelog.Error, "2": zrelog.Info}
	p := Parser{Emit: func(r Record) { check.Equal(t, r.Text, r.Level, levels[r.Attrs["pid"]]) }}
	for i, line := range []string{
		"Traceback (most recent call last):", "thread 'main' panicked at a.rs:3:10:", "  indented",
		`  File "a.py", line 1`, "boom", "ordinary",
		"KeyError: 1", "stack backtrace:", "  indented",
	} {
		p.Add(fmt.Sprintf(journalLine, i%3, line), time.Time{})
	}
	p.Release()
}

func TestInterruptedTracesAreLimited(t *testing.T) {
	p := Parser{Emit: func(Record) {}}
	for pid := range maxInterrupted + 2 {
		p.Add(fmt.Sprintf(journalLine, pid, "panic: a"), time.Time{})
	}
	check.Equal(t, "within the limit", len(p.interrupted) <= maxInterrupted, true)
}

func TestATraceDoesNotLowerTheDefaultLevel(t *testing.T) {
	p := Parser{Level: zrelog.Error, Emit: func(r Record) { check.Equal(t, r.Text, r.Level, zrelog.Error) }}
	p.Add("Traceback (most recent call last):", time.Time{})
	p.Release()
}

func TestALaterTraceHasItsOwnLevel(t *testing.T) {
	var levels []zrelog.Level
	p := Parser{Emit: func(r Record) { levels = append(levels, r.Level) }}
	for _, line := range []string{"ERROR: a", "Traceback (most recent call last):"} {
		p.Add(line, time.Time{})
		p.Release()
	}
	check.Equal(t, "levels", levels, []zrelog.Level{zrelog.Error, zrelog.Warning})
}

func TestASlowGoTraceKeepsItsLevel(t *testing.T) {
	p := Parser{Emit: func(r Record) { check.Equal(t, r.Text, r.Level, zrelog.Error) }}
	for _, line := range []string{"panic: a", "goroutine 1 [running]:", "main.main()", "\tmain.go:7", "goroutine 2 [sleep]:"} {
		p.Add(line, time.Time{})
		p.Release()
	}
}

func TestJournalEntriesJoinOnlyWithinOneOutput(t *testing.T) {
	const form = `{"_TRANSPORT":%q,"_PID":"%d","PRIORITY":"%d","MESSAGE":%q}`
	for second, want := range map[string]int{
		fmt.Sprintf(form, "stdout", 1, 6, " b"):  1,
		fmt.Sprintf(form, "stdout", 1, 6, "b"):   2,
		fmt.Sprintf(form, "stdout", 2, 6, " b"):  2,
		fmt.Sprintf(form, "stdout", 1, 3, " b"):  2,
		fmt.Sprintf(form, "journal", 1, 6, " b"): 2,
	} {
		check.Equal(t, second, len(parseAll(fmt.Sprintf(form, "stdout", 1, 6, "a"), second)), want)
	}
}

func TestAStructuredLineBeginsARecord(t *testing.T) {
	got := parseAll(`msg=a`, `msg=" b" k=v`, " c")
	check.Equal(t, "records", got, []Record{{Text: "a"}, {Text: " b\n c", Attrs: attrs{"k": "v"}}})
}

func TestIndentedFieldsBeginARecordIfTheyStateALevel(t *testing.T) {
	got := parseAll("a", ` {"level":"error","msg":"b"}`, " level=warn msg=c", " msg=d")
	check.Equal(t, "records", got, []Record{{Text: "a"}, {Level: zrelog.Error, Text: "b"}, {Level: zrelog.Warning, Text: "c\n msg=d"}})
}

func TestANewRecordBeginsAtTheSizeLimit(t *testing.T) {
	first := "WARN " + strings.Repeat("x", zrelog.MaxText-len("WARN \n a"))
	check.Equal(t, "at the limit", parseAll(first, " a"), []Record{{Level: zrelog.Warning, Text: first + "\n a"}})
	want := []Record{{Level: zrelog.Warning, Text: first}, {Level: zrelog.Warning, Text: " ab\n c"}}
	check.Equal(t, "beyond it", parseAll(first, " ab", " c"), want)
	want[0].Text = first + "ab"
	want[1].Text = "é"
	check.Equal(t, "within a character", parseAll(first+"abé"), want)
	check.Equal(t, "records of a full line", len(parseAll(first+"abc")), 1)
}

func TestOnlyATruncatedLineIsLeftToBeCut(t *testing.T) {
	for _, length := range []int{MaxLine, MaxLine + 1} {
		got := parseAll(strings.Repeat("x", length))
		check.Equal(t, "is cut", len(got[len(got)-1].Text) > zrelog.MaxText, length > MaxLine)
	}
}

func TestUndecidedLinesAreLimited(t *testing.T) {
	for count, want := range map[int]int{maxUndecided: 1, maxUndecided + 1: maxUndecided + 2} {
		text := "panic: a\n" + strings.Repeat("more\n", count) + "goroutine 1 [running]:"
		check.Equal(t, "records", len(parseAll(strings.Split(text, "\n")...)), want)
	}
}

func FuzzParser(f *testing.F) {
	lines, _ := traces()
	for some := range slices.Chunk(lines, 4) {
		f.Add(strings.Join(some, "\n"))
	}
	for _, row := range rowsOf("levels.txt") {
		_, line, _ := strings.Cut(row, " ")
		f.Add(line)
	}
	for _, c := range structuredLines {
		f.Add(c.line)
	}
	for _, h := range headers {
		f.Add(h.text + "panic: a\n" + h.text + "\n" + h.text + "msg=b")
	}
	f.Fuzz(func(t *testing.T, input string) {
		var texts []string
		for _, r := range parseStamped(strings.Split(input, "\n")...) {
			var got zrelog.Record
			frame := new(zrelog.Encoder).Append(nil, &zrelog.Record{Level: r.Level, Text: r.Text, Attrs: r.Attrs})
			check.NoError(t, new(zrelog.Decoder).Parse(frame, &got))
			if len(input) <= MaxLine && (got.Cut || got.Text != r.Text) {
				t.Errorf("%+v exceeds the limits of a record", r)
			}
			texts = append(texts, r.Text)
		}
		if want := storable(input); !strings.ContainsAny(input, "{=") && len(want) <= zrelog.MaxText {
			check.Equal(t, "plain text", strings.Join(texts, "\n"), want)
		}
	})
}
