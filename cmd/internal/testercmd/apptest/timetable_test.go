package apptest

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// advance takes the steps that are due at now, as if each happened 105 ms late.
func advance(table *timetable, now time.Duration) {
	for due := true; due; {
		_, due = table.take(now, table.next()+105*time.Millisecond)
	}
}

func addLine(t *testing.T, table *timetable, now time.Duration, line string) error {
	t.Helper()
	f, length, err := parseInjection(line, DefaultHosts)
	check.NoError(t, err)
	advance(table, now)
	return table.add(f, now, length)
}

func TestInjectionsMustNotConflict(t *testing.T) {
	const plan = "0 1 kill host-3\n1 3 freeze host-1\n1 3 split host-1\n1 3 loss 5%\n5 6 restart host-2"
	for line, want := range map[string]string{
		"1s kill host-1":          "host-1 is still affected by a freeze fault for 1s",
		"0s power host-3 host-1":  "host-1 is still affected",
		"1s loss 10%":             "by a loss fault",
		"4s freeze host-2":        "a restart fault is scheduled for host-2 in 3s",
		"2s kill host-2":          "",
		"1h kill host-3":          "",
		"1s split host-1":         "",
		"1s reset host-1":         "",
		"1s slow host-1 64kbit/s": "",
	} {
		got := ""
		if err := addLine(t, newTimetable(mustParsePlan(t, plan)), 2*time.Second, line); err != nil {
			got = err.Error()
		}
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestTheRecordHasRealTimes(t *testing.T) {
	table := newTimetable(mustParsePlan(t, "duration 10s\n1 2 kill host-1\n8 9 kill host-3"))
	check.NoError(t, addLine(t, table, 3*time.Second, "1s kill host-1"))
	check.NoError(t, addLine(t, table, 5*time.Second, "1h freeze host-2"))
	advance(table, 6*time.Second)
	const early = "duration 10.1s\n1.1 2.1 kill host-1\n3.1 4.1 kill host-1\n5.1 10.1 freeze host-2\n"
	wantSamePlan(t, table.record(DefaultHosts), mustParsePlan(t, early))
	advance(table, 10*time.Second)
	wantSamePlan(t, table.record(DefaultHosts), mustParsePlan(t, early+"8.1 9.1 kill host-3"))
}

func TestInjectionsAreLimited(t *testing.T) {
	table := newTimetable(mustParsePlan(t, "duration 10s"))
	table.done = make([]fault, maxPlanFaults)
	if err := addLine(t, table, 0, "1s kill host-1"); err == nil {
		t.Error("the record may now be too long to be read")
	}
}
