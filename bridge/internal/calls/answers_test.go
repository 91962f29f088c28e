package calls

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestBusyIsReportedOnlyIfTheCallHasNotBegun(t *testing.T) {
	for _, err := range []error{errors.New("closed"), errors.Join(engine.ErrBusy, engine.ErrInDoubt)} {
		check.Equal(t, err.Error(), verdict(err, false), inDoubt("the instance was lost"))
	}
}

func TestRequestHeaders(t *testing.T) {
	for _, c := range []struct {
		name, value string
		valid       bool
	}{
		{siteHeader, xs(192), true}, {siteHeader, xs(193), false}, {siteHeader, "a\x01", false},
		{keyHeader, xs(128), true}, {keyHeader, xs(129), false}, {keyHeader, aKey + " x", false},
	} {
		check.Equal(t, c.name+": "+c.value, new(Run).readHeaders(message("", "", "", c.name, c.value)) == nil, c.valid)
	}
	for _, c := range []struct {
		id, credit string
		streams    bool
	}{{"c", "1", true}, {"c", "0", false}, {"", "1", false}} {
		r := &Run{id: c.id}
		check.Equal(t, "error", r.readHeaders(message("", "", "", creditHeader, c.credit)), nil)
		check.Equal(t, fmt.Sprint(c), r.Streams, c.streams)
	}
}

func TestCreditIsLimited(t *testing.T) {
	const huge = "9223372036854775807"
	e := exporter()
	r := begin(t, e, 0, "c", creditHeader, huge)
	check.Equal(t, "first credit", r.credit, maxCredit)
	for _, c := range []struct {
		argument string
		notices  int
	}{{"0", 0}, {"-1", 1}, {huge, 0}} {
		e.Receive(0, message("zyre.-.ctl.print", "MORE c "+c.argument, ""))
		check.Equal(t, "notices", len(e.Effects().Notices), c.notices)
		check.Equal(t, "credit", r.credit, maxCredit)
	}
	e.Receive(0, message("zyre.-.ctl.print", "STOP unknown", ""))
	wantHeads(t, e, "")
}

func TestOutputWaitsForCredit(t *testing.T) {
	e := exporter()
	r := begin(t, e, 0, "c", creditHeader, "10")
	more := func(n int) { e.Receive(0, message("zyre.-.ctl.print", "MORE c "+strconv.Itoa(n), "")) }
	e.Output(0, r, nil)
	for _, size := range []int{10, 20} {
		e.Output(0, r, []byte(xs(size)))
	}
	wantHeads(t, e, "PART c 10B")
	check.Equal(t, "full with one piece", r.Full(), false)
	e.Output(0, r, []byte(xs(30)))
	e.Finish(0, r, nil)
	e.Finish(0, r, engine.ErrBusy) // only the first result counts
	check.Equal(t, "full with two pieces", r.Full(), true)
	check.Equal(t, "woken", len(wantHeads(t, e, "").Wake), 0)
	more(1)
	check.Equal(t, "woken", len(wantHeads(t, e, "PART c 20B, DONE c 30B").Wake), 1)

	// A failure waits behind the output.
	r = begin(t, e, second, "c", creditHeader, "1")
	e.Output(0, r, []byte(xs(10)))
	e.Output(0, r, []byte(xs(20)))
	e.Finish(4*second, r, &engine.Failure{Code: 500, Text: "jam"})
	wantHeads(t, e, "PART c 10B")
	more(10)
	check.Equal(t, "woken", len(wantHeads(t, e, "PART c 20B, FAIL c 500").Wake), 0)
	check.Equal(t, "statistics", *r.endpoint, Endpoint{
		Name: "default", Subject: "zyre.-.call.print", Requests: 2, Errors: 1, LastError: "jam (500)", Time: 3 * time.Second,
	})
	check.Equal(t, "counts", fmt.Sprint(e.runs.bySite, e.runs.byService["print"], len(e.runs.byID)), "map[] 0 0")
}

func TestPiecesAreSplitToFit(t *testing.T) {
	const head = 50 // bytes of the headers of "PART c" at offset 0
	for _, c := range []struct {
		maxPayload, size int
		want             string
	}{
		{1000, 1000 - head, "DONE c 950B"},
		{1000, 1001 - head, "PART c 950B, DONE c 1B"},
		{1 << 20, partSize, "DONE c 524288B"},
		{1 << 20, partSize + 1, "PART c 524288B, DONE c 1B"},
		{head, 1, "FAIL c 413"},
	} {
		e := exporter()
		r := begin(t, e, 0, "c", creditHeader, "9999999")
		first := r.message("PART")
		e.Limit(c.maxPayload - head + first.Size())
		e.Output(0, r, make([]byte, c.size))
		e.Finish(0, r, nil)
		wantHeads(t, e, c.want)
	}
}

func TestEachRunLingersAfterItsLatestPiece(t *testing.T) {
	const ms = mono.Time(time.Millisecond)
	e := exporter()
	e.Tick(0)
	a := begin(t, e, 0, "a", creditHeader, "99")
	b := begin(t, e, 0, "b", creditHeader, "99")
	plain := begin(t, e, 0, "plain")
	e.Output(0, plain, []byte("x"))
	e.Output(0, a, []byte("x"))
	e.Output(ms/2, b, []byte("x"))
	e.Output(ms, a, []byte("xx"))
	wantHeads(t, e, "PART a 1B")
	check.Equal(t, "deadline", e.Next(), 5*ms/2)
	e.Tick(5 * ms / 2)
	wantHeads(t, e, "PART b 1B")
	check.Equal(t, "deadline", e.Next(), 3*ms)
	e.Finish(5*ms/2, a, nil)
	check.Equal(t, "deadline", e.Next(), e.nextTick)
}

func TestAStoppedRunSendsNothing(t *testing.T) {
	e := exporter()
	r := begin(t, e, 0, "c", creditHeader, "99")
	e.Output(0, r, []byte("x"))
	e.Receive(0, message("IN.caller.print.1", "", "alive"))
	check.Equal(t, "idle", e.Idle(), false)
	e.Receive(0, message("zyre.-.ctl.print", "STOP c", ""))
	e.Receive(0, noResponders("IN.caller.print.1"))
	check.Equal(t, "finished", r.finished, true)
	e.Tick(second)
	check.Equal(t, "canceled", wantHeads(t, e, "").Cancel, []*Run{r})
}

func TestAnUnsentAnswerEndsWithItsTimeout(t *testing.T) {
	for _, link := range []bool{true, false} {
		e := exporter()
		r := begin(t, e, 0, "c", creditHeader, "1", timeoutHeader, "15000", keyHeader, aKey)
		e.Output(0, r, []byte(xs(5000)))
		e.Finish(0, r, nil)
		e.Effects()
		e.link = link
		e.checkRuns(15*second - 1)
		wantHeads(t, e, map[bool]string{true: "CHECK c"}[link])
		e.checkRuns(15 * second)
		wantHeads(t, e, map[bool]string{true: "FAIL c 408"}[link])
		check.Equal(t, "idle", e.Idle(), true)
	}
}

func TestSilentCallersAreCheckedInTurns(t *testing.T) {
	e := exporter()
	var checks []string
	for i := range 18 {
		begin(t, e, 0, strconv.Itoa(i))
		checks = append(checks, "CHECK "+strconv.Itoa(i))
	}
	e.checkRuns(10 * second)
	wantHeads(t, e, strings.Join(checks[:16], ", "))
	e.checkRuns(20 * second)
	wantHeads(t, e, strings.Join(append(checks[16:], checks[:14]...), ", "))
	e.checkRuns(22 * second)
	wantHeads(t, e, "CHECK 14, CHECK 15")
}

func TestAClosingBridgeKeepsRunsThatMakeProgress(t *testing.T) {
	for name, progress := range map[string]func(*Engine, *Run){
		"output": func(e *Engine, r *Run) { e.Output(second, r, []byte("x")) },
		"result": func(e *Engine, r *Run) { e.Finish(second, r, engine.ErrBusy) },
		"credit": func(e *Engine, _ *Run) { e.Receive(second, message("zyre.-.ctl.print", "MORE c 0", "")) },
		"link": func(e *Engine, r *Run) {
			r.credit = 1
			e.LinkUp(second, 1000)
		},
	} {
		e := exporter()
		r := begin(t, e, 0, "c", creditHeader, "1")
		e.Output(0, r, []byte(xs(5000)))
		e.link = false
		progress(e, r)
		e.cancelStalled(second, second-1)
		check.Equal(t, name+": idle", e.Idle(), false)
		e.GiveUp(second)
		check.Equal(t, name+": idle, unanswered", fmt.Sprint(e.Idle(), e.Unanswered()), "true 0")
	}
	e := exporter()
	begin(t, e, 0, "c")
	e.GiveUp(0)
	wantHeads(t, e, "FAIL c 502")
	check.Equal(t, "runs of the service", e.runs.byService["print"], 0)
}

func TestCreditAddsUp(t *testing.T) {
	e := exporter()
	r := begin(t, e, 0, "c", creditHeader, "10")
	e.Receive(0, message("zyre.-.ctl.print", "MORE c 5", ""))
	check.Equal(t, "credit", r.credit, 15)
}

func TestANATSProgramGetsOneMessageWhateverItsCredit(t *testing.T) {
	e := exporter()
	e.Receive(0, message("zyre.-.call.print", "", "", creditHeader, "9999"))
	r := e.Effects().Begin[0]
	e.Output(0, r, []byte(xs(1001)))
	e.Finish(0, r, nil)
	if fx := e.Effects(); len(fx.Publish) != 1 || fx.Publish[0].get(codeHeader) != "413" {
		t.Errorf("published %+v", fx.Publish)
	}
}

func TestTheTimesOfAnEndpointsCallsAddUp(t *testing.T) {
	e := exporter()
	for range 2 {
		e.Finish(second, begin(t, e, 0, "c"), nil)
	}
	check.Equal(t, "time", e.exports[0].endpoints[0].Time, 2*time.Second)
}

func TestALastPieceAboveThePartSizeWaitsForCredit(t *testing.T) {
	e := exporter()
	e.Limit(2 << 20)
	r := begin(t, e, 0, "c", creditHeader, "1")
	e.Output(0, r, []byte("x"))
	e.Output(0, r, make([]byte, partSize+1))
	e.Finish(0, r, nil)
	wantHeads(t, e, "PART c 1B")
}

func TestTheLimitOfAServiceCoversItsEndpoints(t *testing.T) {
	rs := newRuns()
	rs.byService["print"] = MaxCalls / 2
	check.Equal(t, "room", rs.hasRoom(&Run{Name: "print.color", service: "print"}), false)
}
