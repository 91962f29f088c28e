package calls

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/engine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestShoutsKeepTheirFrames(t *testing.T) {
	want := shout{Site: "far", Group: "g", Run: aKey, Number: 7, Peer: ann, Name: "a b", Frames: [][]byte{[]byte("ab"), {}, []byte("c")}}
	m := shoutMessage("", &want)
	got, err := parseShout("far", "g", &m)
	check.Equal(t, "error", err, nil)
	check.Equal(t, "shout", got, want)
	got, _ = parseShout("far", "g", message("", "", "x", nameHeader, "script"))
	check.Equal(t, "name of a NATS program", got.Name, "script")

	e := linked(Config{})
	for excess := range 2 {
		e.Limit(e.shoutSize(&want) - excess)
		check.Equal(t, "too large", e.tooLarge(&want), excess > 0)
	}
}

func TestMalformedFormsAreRejected(t *testing.T) {
	for _, sizes := range []string{"x 1", "-1"} {
		_, err := parseFrames(message("", "", "x", framesHeader, sizes))
		check.Equal(t, sizes, err != nil, true)
	}
	for _, have := range []string{"run-x", "-1", "1"} {
		_, err := parseAsk(message("", "", "", haveHeader, have))
		check.Equal(t, have, err != nil, true)
	}
	for _, line := range []string{"s g RUN 1 -1 0 0", "s g short 1 1 0 0", "% g RUN 1 1 0 0", "s % RUN 1 1 0 0"} {
		_, err := parseSpans([]byte(strings.Replace(line, "RUN", aKey, 1)))
		check.Equal(t, line, err != nil, true)
	}
	_, ok, _ := parseHandover([]byte("hello\n\n"))
	check.Equal(t, "any whisper is a handover", ok, false)
	check.Equal(t, "a negative age", milliseconds(-1<<62), -time.Millisecond)
	e := linked(Config{})
	e.Receive(0, message("zyre.-.ask.%", "", ""))
	check.Equal(t, "notices of a bad site", len(e.Effects().Notices), 1)
}

func TestRequestsAndReportsFillTheMaxPayload(t *testing.T) {
	e := linked(Config{})
	ask := engine.Ask{Have: map[string]uint64{"d": 4, "b": 2, "a": 1, "c": 3}}
	m := e.askMessage(&ask)
	check.Equal(t, "have", m.get(haveHeader), "a-1 b-2 c-3 d-4")
	e.Limit(m.Size() - 3)
	m = e.askMessage(&ask)
	check.Equal(t, "have", m.get(haveHeader), "a-1 b-2 c-3")

	span := engine.Span{Site: "s", Group: "g", Run: aKey, First: 1}
	e.Limit(1000)
	two := e.reportMessages(&engine.Report{Runs: []engine.Span{span, span}})[0]
	e.Limit(two.Size())
	huge := engine.Span{Group: xs(100)}
	check.Equal(t, "reports", e.reportMessages(&engine.Report{Runs: []engine.Span{huge, span, span}}), []Message{two})
}

func TestLossesAreSummedBySiteAndReason(t *testing.T) {
	var ls losses
	for _, text := range []string{"ax", "ay", "bx", "ax"} {
		ls.add(engine.Loss{Site: text[:1], Reason: text[1:], Count: 2})
	}
	check.Equal(t, "losses", ls.unlogged, []engine.Loss{{Site: "a", Reason: "x", Count: 4}, {Site: "a", Reason: "y", Count: 2}, {Site: "b", Reason: "x", Count: 2}})
}

func TestOnlyAJoiningBridgeOfAnotherSiteIsReported(t *testing.T) {
	e := linked(Config{})
	e.Member(0, ann, "chat", true)
	e.Member(0, ann, "@bridge/%", true)
	e.Member(0, ann, "@bridge/far", false)
	check.Equal(t, "notices", e.Effects().Notices, nil)
}

// acting returns a bridge that handles the shouts of group g at the returned time.
func acting(t *testing.T) (*Engine, mono.Time) {
	s := &script{t: t, cfg: Config{ID: zoe, Site: "here", Groups: []string{"g"}}}
	s.run("up 1000")
	s.run("wait 10s")
	check.Equal(t, "acting", s.e.Acting(), true)
	return s.e, s.now
}

func TestDeliveriesAccumulateUntilTheyAreTaken(t *testing.T) {
	e, now := acting(t)
	for _, data := range []string{"a", "b"} {
		e.Receive(now, message("zyre.-.shout.far.g", "", data))
		e.takeShoutEffects()
	}
	var got string
	for _, s := range e.Effects().Deliver {
		got += string(s.Frames[0])
	}
	check.Equal(t, "delivered", got, "ab")
}

func TestAClosingBridgeIgnoresShouts(t *testing.T) {
	e, now := acting(t)
	e.Close(now)
	e.Heard(now, shout{Peer: ann, Group: "g", Frames: [][]byte{nil}})
	check.Equal(t, "notices", wantHeads(t, e, "").Notices, nil)
	check.Equal(t, "lost", e.Leave(now), 0)
	check.Equal(t, "leaves the group", e.Effects().Leave, true)
	e.Receive(now, message("zyre.-.shout.far.g", "malformed", "x"))
	check.Equal(t, "notices", e.Effects().Notices, nil)
}

func TestALoadedLinkIsAnnouncedAsBusy(t *testing.T) {
	e, now := acting(t)
	for _, loaded := range []bool{false, true} {
		e.Carrying(now, loaded)
		e.takeShoutEffects()
		check.Equal(t, "busy", e.Effects().Busy, loaded)
	}
}

func TestMissedShoutsAreRequestedOnceTheDriverHasCaughtUp(t *testing.T) {
	e, now := acting(t)
	for _, behind := range []bool{true, false} {
		e.Behind(now, behind)
		e.Missed(now)
		check.Equal(t, "asks", len(e.Effects().Publish) > 0, !behind)
	}
}

func TestNoticesAndSubscriptionsCarryTheirFlags(t *testing.T) {
	e := linked(Config{})
	e.Member(0, ann, "@bridge/far", true)
	e.losses.add(engine.Loss{Count: 1})
	e.losses.add(engine.Loss{Count: 2})
	check.Equal(t, "lost", e.losses.unlogged[0].Count, 3)
	e.logLosses(0)
	e.subscribeShouts()
	fx := e.Effects()
	check.Equal(t, "level", fx.Notices[0].Level, Error)
	check.Equal(t, "vital", [2]bool{fx.Notices[0].Vital, fx.Notices[1].Vital}, [2]bool{false, true})
	check.Equal(t, "subscriptions", fx.Subscribe, []Subscription{{Subject: "zyre.-.ask.*", Shouts: true}})
}
