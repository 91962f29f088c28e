package calls

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/engine"
)

// Requests and reports about many runs fit into a small max_payload.
func TestCatchUpMessagesFitMaxPayload(t *testing.T) {
	e := New(0, Config{Site: "here"})
	e.Limit(1000)
	ask := engine.Ask{Have: map[string]uint64{}}
	var report engine.Report
	for i := range uint64(200) {
		run := fmt.Sprintf("%016x", i)
		ask.Have["far."+run] = i + 1
		report.Runs = append(report.Runs, engine.Span{Site: "here", Group: "a b", Run: run, First: 1, Last: i, Age: time.Second})
	}
	m := e.askMessage(&ask)
	if got, err := parseAsk(&m); err != nil || len(got.Have) < 30 || e.room(&m) < 0 {
		t.Errorf("the question has %d bytes and %d runs, %v", m.Size(), len(got.Have), err)
	}
	var spans []engine.Span
	for _, m := range e.reportMessages(&report) {
		got, err := parseReport(&m)
		if err != nil || e.room(&m) < 0 {
			t.Fatalf("a report has %d bytes, %v", m.Size(), err)
		}
		spans = append(spans, got.Runs...)
	}
	if !reflect.DeepEqual(spans, report.Runs) {
		t.Errorf("the reports have %d of %d runs, or other ones", len(spans), len(report.Runs))
	}
}

func TestHandoversHaveASizeLimit(t *testing.T) {
	short := engine.Span{Site: "far", Group: "g", Run: "0123456789abcdef", First: 1, Last: 2}
	longest := short
	longest.Site = strings.Repeat(" ", 255)
	longest.Group = longest.Site
	if size := maxHandoverRuns * len(spanLine(&longest)); size > maxHandoverBytes {
		t.Errorf("a handover with the longest names has %d bytes", size)
	}
	full := handoverMessage(&engine.Handover{Runs: slices.Repeat([]engine.Span{short}, maxHandoverRuns)})
	if h, _, err := parseHandover(full); err != nil || len(h.Runs) != maxHandoverRuns {
		t.Errorf("a full handover has %d runs, %v", len(h.Runs), err)
	}
	for name, data := range map[string]string{
		"one more run": string(full) + spanLine(&short),
		"a long line":  handledHead + "\n\n" + strings.Repeat(" ", maxHandoverBytes) + spanLine(&short),
	} {
		if h, ok, err := parseHandover([]byte(data)); !ok || err == nil {
			t.Errorf("%s: accepted %d runs", name, len(h.Runs))
		}
	}
}

// shout is for the scripts, whose file imports the engine of services.
type shout = engine.Shout
