package calls

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func call(e *Engine, now mono.Time, key string) *Call {
	c := e.Call(now, Request{Name: "print", Key: key}, nil)
	e.Effects()
	return c
}

func stateOf(c *Call) string {
	answer, ended, err := c.Result()
	switch {
	case err != nil:
		return err.Error()
	case ended:
		return "done " + string(answer)
	}
	return fmt.Sprintf("%d pieces", len(c.pieces))
}

func TestAnswers(t *testing.T) {
	for _, c := range []struct {
		head, data string
		headers    []string
		want       string
	}{
		{"CHECK c", "", nil, "0 pieces"},
		{"PART c", "", nil, "0 pieces"},
		{"PART c", "x", []string{codeHeader, "500"}, "1 pieces"},
		{"DONE c", "x", []string{offsetHeader, "bad"}, inDoubt("a chunk of the answer was lost between the sites").Error()},
		{"", "x", []string{statusHeader, "503"}, "done x"},
		{"", "body", []string{errorHeader, "jam"}, "jam (500)"},
		{"FAIL c", "", []string{errorHeader, "jam", codeHeader, "399"}, "jam (500)"},
		{"FAIL c", "jam", []string{codeHeader, "400"}, "jam (400)"},
		{"FAIL c", "jam", []string{codeHeader, "599"}, "jam (599)"},
		{"FAIL c", "jam", []string{codeHeader, "600"}, "jam (500)"},
	} {
		e := importer("X")
		running := call(e, 0, "")
		e.Receive(0, message(running.id, c.head, c.data, c.headers...))
		wantHeads(t, e, map[bool]string{true: "STOP " + running.id}[strings.Contains(c.want, "lost")])
		check.Equal(t, fmt.Sprint(c.head, c.headers), stateOf(running), c.want)
	}
}

func TestRepliesForUnknownCallsAreIgnored(t *testing.T) {
	e := importer("X")
	c := call(e, 0, "")
	e.Receive(0, message("IN.other.print.1", "", "x"))
	for _, subject := range []string{"IN.call.print.9", "IN.check.print.9", "IN.call.scan.1", "IN.info.print.0"} {
		e.Receive(0, noResponders(subject))
	}
	check.Equal(t, "notices", wantHeads(t, e, "").Notices, nil)
	check.Equal(t, "state", stateOf(c), "0 pieces")
}

func TestTakenRenewsTheCredit(t *testing.T) {
	e := importer("X")
	c := call(e, 0, "")
	e.Receive(0, message(c.id, "PART c", xs(Credit)))
	e.Taken(0, c, 1)
	e.Receive(0, message(c.id, "PART c", "x"))
	check.Equal(t, "state", stateOf(c), "2 pieces")
	e.Receive(0, message(c.id, "PART c", "x"))
	e.Taken(0, c, 1)
	wantHeads(t, e, "MORE IN.call.print.1 1, STOP IN.call.print.1")
}

func TestTheLargestRequest(t *testing.T) {
	e := importer("X")
	e.Call(0, Request{Name: "print", Timeout: "500"}, nil)
	m := e.Effects().Publish[0]
	check.Equal(t, "timeout", m.get(timeoutHeader), "500")
	for excess := range 2 {
		c := e.Call(0, Request{Name: "print", Timeout: "500", Body: make([]byte, 1000-m.Size()+excess)}, nil)
		check.Equal(t, "refused", c.ended, excess > 0)
	}
}

func TestACallIsOfferedToEightBridges(t *testing.T) {
	e := importer(strings.Fields("A B C D E F G H I")...)
	c := call(e, 0, "")
	for range 8 {
		check.Equal(t, "state", stateOf(c), "0 pieces")
		e.Receive(0, message(c.id, "BUSY c", ""))
	}
	check.Equal(t, "error", c.err, engine.ErrBusy)
	check.Equal(t, "idle", e.Idle(), true)
}

func TestARefusedKeyIsNotTiedToItsSite(t *testing.T) {
	e := importer("X")
	e.Abandon(0, call(e, 0, ""), false)
	e.Receive(0, message(call(e, 0, aKey).id, "BUSY c", ""))
	check.Equal(t, "keys", len(e.keySites.queue), 0)
}

func TestAllBridgesRouteAKeyTheSameWay(t *testing.T) {
	byName := func(s string) []byte { return []byte(s) }
	for i := range 8 {
		key := aKey + strconv.Itoa(i)
		e := importer()
		for _, id := range []string{"a1", "a2", "b1", "b2"} {
			d := bridgeAt(id)
			d.Site = id[:1]
			describe(e, d)
		}
		site := rendezvousChoice(key, []string{"a", "b"}, byName)
		want := route{"zyre.-.call.print.$" + rendezvousChoice(key, []string{site + "1", site + "2"}, byName), site}
		check.Equal(t, "route", call(e, 0, key).route, want)
	}
}

func TestOnlyRecentlyHeardRemotesAreChosen(t *testing.T) {
	for _, c := range []struct {
		round, missed int
		chosen        bool
	}{{4, 0, true}, {3, 0, false}, {4, 3, true}, {4, 4, false}} {
		e := importer("new", "old")
		remotes := e.imports[0].remotes
		remotes[0].round = 5
		remotes[1].round = c.round
		remotes[1].missed = c.missed
		_, found := e.choose(&Call{Name: "print", service: e.imports[0], refusals: []string{remotes[0].direct}})
		check.Equal(t, fmt.Sprint(c), found, c.chosen)
	}
}

// A bridge that answers discovery, but repeatedly has no direct subscription, gets calls on the
// shared subject.
func TestMissRoute(t *testing.T) {
	for _, c := range []struct{ before, after remote }{
		{remote{direct: "d", round: 9}, remote{direct: "d", round: 9, missed: 9}},
		{remote{direct: "d", round: 9, missed: 6}, remote{round: 9, missed: 8}},
		{remote{direct: "d", round: 9, missed: 5}, remote{direct: "d", round: 9, missed: 9}},
		{remote{direct: "d", round: 8, missed: 8}, remote{direct: "d", round: 8, missed: 9}},
		{remote{direct: "other", round: 9}, remote{direct: "other", round: 9}},
	} {
		(&imported{round: 9, remotes: []*remote{&c.before}}).missRoute("d")
		check.Equal(t, "remote", c.before, c.after)
	}
}

func TestADeniedSubjectIsAvoidedUntilTheNextLink(t *testing.T) {
	e := importer("X")
	e.Denied(0, "zyre.-.call.print.$X")
	c := call(e, 0, aKey)
	check.Equal(t, "route", c.route, route{subject: "zyre.-.call.print"})
	e.checkCalls(60 * second) // nobody would answer for this call alone
	wantHeads(t, e, "")
	e.LinkDown(0)
	check.Equal(t, "keys", len(e.keySites.queue), 0)
	e.LinkUp(0, 1000)
	describe(e, bridgeAt("X"))
	check.Equal(t, "site", call(e, 0, "").route.site, "X")
}

func TestSilentCallsAreCheckedInTurns(t *testing.T) {
	e := importer("X")
	var checks []string
	for range 18 {
		checks = append(checks, "CHECK "+call(e, second, "").id)
	}
	e.checkCalls(3*second - 1)
	wantHeads(t, e, "")
	e.checkCalls(3 * second)
	wantHeads(t, e, strings.Join(checks[:16], ", "))
	e.Receive(4*second, message(e.calls[1].id, "PART c", "x"))
	e.Taken(4*second, e.calls[2], 0)
	e.Effects()
	e.checkCalls(5 * second)
	wantHeads(t, e, strings.Join(append(checks[16:], checks[2:16]...), ", "))
}

func TestADeadBridgeEndsOnlyItsEarlierCalls(t *testing.T) {
	e := importer("X")
	first, elsewhere := call(e, 0, ""), call(e, 0, "")
	elsewhere.route = route{"other", "Y"}
	e.checkCalls(2 * second)
	later := call(e, 2*second, "")
	e.Receive(2*second, noResponders("IN.check.print.1"))
	check.Equal(t, "ended", []bool{first.ended, elsewhere.ended, later.ended}, []bool{true, false, false})
	check.Equal(t, "a new call", call(e, 2*second, "").err, engine.ErrBusy)
	e.cancelStalled(2*second, 0)
	check.Equal(t, "ended", []bool{elsewhere.ended, later.ended}, []bool{true, false})
}

func TestStopsWaitForTheLinkUpToALimit(t *testing.T) {
	e := importer("X")
	call(e, 0, "")
	call(e, 0, "")
	e.stops = make([]Message, maxStops-1)
	e.LinkDown(0)
	for _, want := range []string{"STOP IN.call.print.1", ""} {
		e.LinkUp(0, 1000)
		wantHeads(t, e, want)
	}
}

func TestCallsOfAnEndpoint(t *testing.T) {
	e := importer()
	describe(e, Description{ID: "X", Endpoints: []Endpoint{{Name: "color", Subject: "shared"}}})
	c := e.Call(0, Request{Name: "print.color"}, nil)
	e.Abandon(0, c, false)
	var subjects []string
	for _, m := range e.Effects().Publish {
		subjects = append(subjects, m.Subject)
	}
	check.Equal(t, "subjects of CALL and STOP", subjects, []string{"shared", "zyre.-.ctl.print"})
}

func TestAKeyIsRememberedFromTheEndOfItsCall(t *testing.T) {
	for _, head := range []string{"DONE c", "FAIL c"} {
		e := importer("X")
		code := map[string]string{"FAIL c": "500"}[head]
		e.Receive(60*second, message(call(e, 0, aKey).id, head, "", codeHeader, code))
		check.Equal(t, head, e.keySites.queue[0].at, 60*second)
	}
}

func TestOffsetsAndCreditAddUp(t *testing.T) {
	e := importer("X")
	c := call(e, 0, "")
	for _, offset := range []string{"0", "2", "4"} {
		e.Receive(0, message(c.id, "PART c", "xx", offsetHeader, offset))
	}
	e.Taken(0, c, 2)
	check.Equal(t, "state", stateOf(c), "3 pieces")
	check.Equal(t, "credit", c.credit, Credit-4)
}
