package member

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestWhichFailedResponsesCountAsInterrupted(t *testing.T) {
	for answer, cut := range map[string]bool{
		"effects":                          false,
		"sends ANN a=v":                    true,
		"tells ANN complete":               true,
		"tells ANN new | sends ANN a=v":    false,
		"tells-cut ANN 0s | sends ANN a=v": true,
	} {
		s := play(t, "start | joins ANN | "+answer+" | wait 1s | broken sync ANN")
		check.Equal(t, answer, s.m.interrupted, cut)
	}
	// The wait begins when the response is interrupted, or at the earlier time that a member reports.
	for commands, waited := range map[string]int64{"sends ANN a=v | wait 1s": 500, "tells-cut ANN 1m | sends ANN a=v": 60_500} {
		s := play(t, "start | joins ANN | "+commands+" | broken sync ANN | exits ANN | wait 500ms")
		first, _ := s.m.Asked(s.now, &Question{TakesState: true})
		remaining, _ := parseState(first)
		check.Equal(t, commands, remaining, state{word: stateInterrupted, clock: s.wall(), waited: waited})
	}
}

func TestEntriesOfAnOlderReleaseEndTheWaitAfterAnInterruption(t *testing.T) {
	const cut = "start | joins ANN | sends ANN a=v | broken sync ANN | exits ANN | joins BOB | "
	for answer, phase := range map[string]Phase{"effects": Opening, "sends BOB b=v": Open} {
		s := play(t, cut+answer+" | done sync BOB | joins CAT | done sync CAT | wait 3s")
		check.Equal(t, answer, s.m.Phase(), phase)
	}
}

func TestANewcomerWaitsForTheAnswerOfAKeeperThatHasLeft(t *testing.T) {
	s := play(t, "quiet | start | joins ANN | tells ANN complete | leaves ANN | wait 3s")
	check.Equal(t, "reason", s.m.Incomplete().Error(), fmt.Sprintf("member %s has not sent all its entries", ann))
	s.want("joins BOB | done sync BOB", "call sync BOB")
	s.want("joins CAT | tells CAT complete | done sync CAT", "call sync CAT | phase open")
	s = play(t, "rules ANN write m/a | start | joins ANN | tells ANN complete | leaves ANN | wait 3s")
	check.Equal(t, "phase after a writer has left", s.m.Phase(), Open)
}

func TestANewcomerWaitsOnlyForOwnersThatAreStillUnknown(t *testing.T) {
	for commands, phase := range map[string]Phase{
		"tells ANN complete BOB":                         Opening,
		"tells ANN complete SELF ANN":                    Open,
		"tells ANN complete BOB | joins BOB | exits BOB": Open,
		"tells ANN new BOB | tells-file ANN":             Open,
	} {
		check.Equal(t, commands, play(t, "start | joins ANN | "+commands+" | done sync ANN").m.Phase(), phase)
	}
	s := play(t, "start | joins ANN")
	s.m.Piece(0, s.call("sync", "ANN"), state{word: stateComplete, owners: make([]zre.ID, maxExpected+1)}.encode())
	check.Equal(t, "expected owners", len(s.m.expected), maxExpected)
}

func TestAFailedMemberDoesNotDelayATrustedNewcomer(t *testing.T) {
	s := play(t, "start | joins ANN | joins BOB | tells ANN complete | done sync ANN")
	s.want("broken sync BOB", "phase open")
	check.Equal(t, "a broken call means that it only listens", s.m.members[bob].listens, false)
}

func TestTheSearchBeginsWithStart(t *testing.T) {
	s := play(t, "wait 1m | start")
	s.want("wait 1750ms", "")
	s.want("wait 250ms", "phase open")
	s = play(t, "wait 1m | node dialing | start | wait 9500ms")
	s.want("wait 250ms", "phase open") // two seconds after the last poll that counts
}

func TestOnlyOnePollIsInProgress(t *testing.T) {
	m := play(t, "start").m
	for _, step := range []struct {
		now   mono.Time
		looks bool
	}{{second, true}, {2 * second, false}, {3 * second, false}} {
		check.Equal(t, "looks", m.Effects(step.now).Look != nil, step.looks)
	}
}

func TestWhichCallsNeedPolling(t *testing.T) {
	for i, c := range []struct {
		silent bool
		member member
		want   bool
	}{{false, member{responds: true}, true}, {true, member{}, true}, {true, member{responds: true}, false}, {true, member{listens: true}, false}} {
		call := Call{member: &c.member, silent: c.silent}
		check.Equal(t, fmt.Sprint("case ", i), call.needsPoll(), c.want)
	}
}

func TestASilentMemberLosesItsTurnUntilItSends(t *testing.T) {
	s := opened(t, "quiet | joins ANN | asks ANN | joins BOB")
	s.want("wait 2s", "")
	s.want("wait 250ms", "call sync BOB")
	c := s.call("sync", "ANN")
	s.run("heard ANN | wait 1s")
	s.m.Piece(s.now, c, nil)
	check.Equal(t, "silent after other messages", c.silent, true)
	s.run("sends ANN a=v")
	s.m.Looked(s.now+60*second, View{Peers: []Peer{{ID: bob, Silence: time.Minute}}})
	check.Equal(t, "silent after a piece", c.silent, false)
}

func TestOnlyAWritersAnswerCanTakeTooLong(t *testing.T) {
	for rules, limited := range map[string]bool{"ANN keep m": false, "ANN write m/a": true} {
		s := opened(t, "rules "+rules+" | joins ANN | asks ANN")
		c := s.call("sync", "ANN")
		s.m.checkSilence(12*second, c, Peer{})
		check.Equal(t, "stuck after ten seconds", c.isStuck(), false)
		s.m.checkSilence(12*second+1, c, Peer{})
		check.Equal(t, "stuck after that", c.isStuck(), limited)
	}
}

func TestOnlyMessagesAfterTheProbeShowThatAPeerListens(t *testing.T) {
	s := opened(t, "heard ANN | joins ANN")
	s.want("wait 2250ms | heard ANN | wait 1m", "call probe ANN")
	s.want("stop", "cancel sync ANN | cancel probe ANN | phase closed")
	s = opened(t, "joins ANN | wait 2250ms | broken probe ANN")
	s.want("stop", "cancel sync ANN | phase closed")
}

func TestWhichPeersCountAsListeners(t *testing.T) {
	for commands, listens := range map[string]bool{
		"refused sync ANN": true,
		"refused sync ANN | wait 1m | broken sync ANN": true,
		"refused sync ANN | asks ANN":                  false,
		"asks ANN | refused sync ANN":                  false,
		"done sync ANN | clock 1h | refused sync ANN":  false,
	} {
		check.Equal(t, commands, opened(t, "joins ANN | "+commands).m.members[ann].listens, listens)
	}
}

func TestRepeatedCallsTakeTurns(t *testing.T) {
	s := opened(t, "joins ANN | joins BOB | done sync ANN | done sync BOB | joins CAT | tells CAT waiting")
	s.want("clock 1h", "call sync ANN")
	s.want("done sync ANN", "call sync BOB")
	s.want("done sync BOB", "") // CAT is still being asked
	s.want("broken sync CAT", "call sync CAT")
	s.want("close | done sync CAT | clock 2h", "phase sent")
}

func TestAMemberIsNotAskedWhileItIsBeingAnswered(t *testing.T) {
	s := opened(t, "joins ANN | done sync ANN")
	q := &Question{Caller: sender(ann)}
	s.m.Asked(s.now, q)
	s.want("wait 2m", "")
	s.m.Served(q, true)
	s.want("wait 40s", "call sync ANN")

	// The first answer of a member does not wait.
	s = opened(t, "joins BOB | joins ANN")
	s.m.Asked(s.now, &Question{Caller: sender(ann)})
	s.want("done sync BOB", "call sync ANN")
}

func TestAnEarlyCallReplacesOneTurn(t *testing.T) {
	s := play(t, "start | joins ANN | joins BOB | tells ANN complete | done sync ANN | done sync BOB | exits ANN | effects")
	s.want("wait 2m", "call sync BOB")
}

func TestRechecksBackOffToAMinute(t *testing.T) {
	s := opened(t, "rules ANN write m/a | joins ANN")
	for _, pause := range []string{"249ms", "499ms", "999ms"} {
		s.want("withholds ANN ANN write m/b | withholds ANN ANN write m/a | done sync ANN | wait "+pause, "")
		s.want("wait 1ms", "call sync ANN")
	}
	s.m.recheckTime = 40 * time.Second
	s.run("withholds ANN ANN write m/b | done sync ANN")
	check.Equal(t, "next pause", s.m.recheckTime, time.Minute)
	s.want("rules ANN write m/a | wait 250ms", "call sync ANN")
	check.Equal(t, "pause after new rules", s.m.recheckTime, 250*time.Millisecond)
	check.Equal(t, "still differs", s.m.members[ann].differs, false)
}

func TestAKeeperIsAskedSoonAfterAWriterHasLeft(t *testing.T) {
	s := opened(t, "rules ANN keep m; BOB write m/a | joins ANN | done sync ANN | joins BOB | done sync BOB")
	s.want("exits BOB | wait 2s", "call sync ANN")
}

func TestMembersWithoutRightsAreNeverAsked(t *testing.T) {
	opened(t, "rules ANN keep m | joins BOB").want("clock 1h | wait 2m", "")
}

func TestNoUnnecessaryProbeIsSent(t *testing.T) {
	for _, commands := range []string{"refused sync ANN | clock 1h", "leaves ANN"} {
		s := opened(t, "joins ANN | "+commands)
		s.m.Looked(60*second, View{Peers: []Peer{{ID: ann}}})
		s.want("effects", "")
	}
	s := opened(t, "joins ANN | close")
	s.m.Looked(60*second, View{Peers: []Peer{{ID: ann}}})
	s.want("effects", "")
}

func TestOnlyANewcomerWarnsOfASilentMemberThatHasLeft(t *testing.T) {
	opened(t, "joins ANN | asks ANN | wait 3s").want("exits ANN", "cancel sync ANN")
	s := play(t, "start | joins ANN | joins BOB | refused sync ANN | clock 1h | tells BOB waiting | wait 2500ms")
	s.want("exits ANN", "cancel sync ANN")
}

func TestAnAnswerByOtherRulesDoesNotDelayATrustedNewcomer(t *testing.T) {
	s := play(t, "rules ANN keep m; BOB write m/a | start | joins ANN | joins BOB | tells ANN complete | done sync ANN")
	s.want("withholds BOB BOB write m/b | done sync BOB", "phase open")
}

func TestTheCallersOwnAnswerDoesNotKeepItWaiting(t *testing.T) {
	newcomer := play(t, "start | joins ANN | sends ANN a=v").m
	check.Equal(t, "state", newcomer.stateFor(ann, newcomer.unheard()), stateNew)
}

func TestADistantMemberMayBeSilentForFourMoreRoundTrips(t *testing.T) {
	s := opened(t, "joins ANN")
	c := s.call("sync", "ANN")
	for _, now := range []mono.Time{8 * second, 8*second + 1} {
		s.m.checkSilence(now, c, Peer{RTT: time.Second})
		check.Equal(t, "silent", c.silent, now > 8*second)
	}
}

func TestOnlyANewMemberPollsDiscovery(t *testing.T) {
	for want, s := range map[bool]*script{true: play(t, "start"), false: opened(t, "joins ANN")} {
		check.Equal(t, "discovery", s.m.Effects(s.now+second).Look.Discovery, want)
	}
}

func TestARecheckIsADeadline(t *testing.T) {
	s := opened(t, "rules ANN write m/a; BOB keep m | joins ANN | withholds ANN ANN write m/b | done sync ANN | wait 100ms | joins BOB")
	check.Equal(t, "deadline", s.m.Next(), s.m.recheckAt)
}

func TestTimeoutStartsAtTheInterruption(t *testing.T) {
	s := play(t, "start | wait 1s | joins ANN")
	s.run("tells-cut ANN 1m")
	check.Equal(t, "time of the cut", s.m.interruptedAt, -59*second)
	s = play(t, "start | joins ANN | tells-cut ANN 1h")
	check.Equal(t, "time of an old cut", s.m.interruptedAt, -300*second)
	check.Equal(t, "phase before Start", play(t, "wait 1m | effects").m.explained, false)
}

func TestASkippedMemberIsAskedAgainAfterAnHour(t *testing.T) {
	s := opened(t, "quiet | rules ANN write m/a | joins ANN | sends ANN b=v,bound | done sync ANN")
	check.Equal(t, "end", s.m.members[ann].skipUntil, 3602*second)
}
