package member

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestKeepers(t *testing.T) {
	s := opened(t, "rules ANN write m/a; BOB keep m; CAT keep m | joins ANN | joins ANN | joins BOB | joins CAT | tells-file ANN")
	s.m.Asked(s.now, &Question{Caller: sender(bob), HasFile: true})
	check.Equal(t, "members", s.m.Members(), 3)
	check.Equal(t, "keepers of a", s.m.Keepers("a"), []zre.ID{ann, bob})
	check.Equal(t, "keepers of b", s.m.Keepers("b"), []zre.ID{bob})
}

func TestBoundEntriesEndWithTheMembership(t *testing.T) {
	for commands, want := range map[string]string{
		"effects":                            "[shared bound] [shared]",
		"joins ANN":                          "[shared bound] [shared bound]",
		"joins ANN | leaves ANN":             "[shared] [shared]",
		"leaves ANN | joins ANN":             "[shared bound] [shared bound]",
		"joins ANN | leaves ANN | exits ANN": "[shared bound] [shared]",
	} {
		var got [2][]string
		for i, receive := range []func(*Machine, mono.Time, Sender, []byte) error{(*Machine).Receive, (*Machine).ReceivePut} {
			s := opened(t, commands)
			for _, text := range []string{"shared=v", "bound=v,bound"} {
				message := s.message(ann, text)
				check.Equal(t, "error", receive(s.m, s.now, sender(ann), message), nil)
				if key := keyOf(message); s.m.Get(key) != nil {
					got[i] = append(got[i], key)
				}
			}
		}
		check.Equal(t, commands, fmt.Sprint(got[0], got[1]), want)
	}
}

func TestOnlyOwnersOfBoundEntriesAreNamed(t *testing.T) {
	s := opened(t, "quiet | joins ANN | joins BOB | refused sync ANN | shouts ANN a=v,bound")
	check.Equal(t, "error", s.m.Receive(s.now, sender(bob), s.message(bob, "b=bound: yes")), nil)
	check.Equal(t, "owners", s.m.members[ann].hasBound || s.m.members[bob].hasBound, false)
}

func TestRightsBelongToTheKeyAndNotToTheID(t *testing.T) {
	s := opened(t, "rules ANN keep m | joins ANN")
	if err := s.m.Receive(s.now, Sender{ID: ann, Key: keyOfNode(bob)}, s.message(ann, "a=v")); err == nil {
		t.Error("another key has the rights of the member whose ID it uses")
	}
	if s.m.Delete(s.now, "a") == nil {
		t.Error("a member without rights may delete")
	}
}

func TestMalformedEntriesOfAWriterAreRefused(t *testing.T) {
	s := opened(t, "rules ANN write m/a | joins ANN")
	for _, message := range []string{"junk", "ZKV1 SET a\nstamp: 1\n\nv"} {
		s.m.Piece(s.now, s.call("sync", "ANN"), []byte(message))
		check.Equal(t, "warnings", len(s.m.Effects(s.now).Notes), 1)
		s.run("exits ANN | joins ANN") // a peer that returns gets a new warning
	}
	s.m.Piece(s.now, s.call("sync", "ANN"), []byte(withheldStart+"x\n\nshort"))
	check.Equal(t, "a short WITHHELD counts", s.call("sync", "ANN").outdated, false)
}

func TestACopyOfAKnownEntryIsNotARefusal(t *testing.T) {
	s := opened(t, "quiet | rules ANN write m/a; BOB keep m | shouts BOB b=v | joins ANN")
	s.want("sends ANN b=v,by=BOB", "")
}

func TestAWriteIsRedirectedOnlyToAMemberThatCanPassItOn(t *testing.T) {
	for commands, redirected := range map[string]bool{"joins BOB": true, "joins BOB | refused sync BOB": false, "joins CAT": false} {
		s := opened(t, "rules ANN write m/a; BOB keep m | "+commands)
		check.Equal(t, commands, errors.Is(s.m.checkFor(sender(ann), "a"), ErrAskAnother), redirected)
	}
}

func TestNewPermissionsInvalidateEarlierResponses(t *testing.T) {
	s := opened(t, "quiet | rules ANN write m/a | joins ANN | sends ANN b=v,bound | done sync ANN")
	s.want("rules ANN keep m", "call sync ANN")
	p := s.m.members[ann]
	check.Equal(t, "answered", p.answered, false)
	s.want("done sync ANN | wait 70s", "call sync ANN") // its syncs are no longer skipped
	s.want("rules ANN write m/a | done sync ANN", "call sync ANN")
	check.Equal(t, "an answer under the old rights counts", p.answered, false)
	s.run("rules ANN write m/b")
	check.Equal(t, "failed", p.failed, false)

	// The rules also apply to the rest of the answer of a member that has left.
	s = opened(t, "quiet | rules ANN keep m | joins ANN | tells ANN complete | leaves ANN | rules BOB keep m | sends ANN a=v")
	check.Equal(t, "keys", s.m.content.Keys(""), nil)
}

func TestTheLossOfKeepIsLoggedOnce(t *testing.T) {
	s := play(t, "file | rules ANN keep m")
	s.want("rules BOB keep m", "")
}

func TestAnAnswerEndsWithWhatWasWithheld(t *testing.T) {
	for rules, withheld := range map[string]bool{"SELF write m/a": true, "SELF write m/a, m/b": false, "SELF keep m": false} {
		s := opened(t, "set a v | set b v | rules "+rules)
		q := &Question{Caller: sender(ann), HasRules: true}
		_, err := s.m.Answer(q, neverPause)
		check.Equal(t, "error", err, nil)
		check.Equal(t, rules, q.Last != nil, withheld)
		if !withheld {
			continue
		}
		// The caller's next request has the digests of this member, so that nothing is sent again.
		caller := opened(t, "rules ANN write m/a | joins ANN")
		caller.m.Piece(caller.now, caller.call("sync", "ANN"), q.Last)
		caller.run("done sync ANN")
		check.Equal(t, "the request matches", bytes.Equal(caller.m.request(caller.m.members[ann]), s.m.content.Digests()), true)
	}
}

func TestOnlySharedEntriesMakeADifference(t *testing.T) {
	s := opened(t, "rules ANN keep m | joins ANN | sends ANN a=v | sends ANN b=v,bound | done sync ANN")
	check.Equal(t, "difference", s.m.members[ann].difference, nil)

	// An entry for which there was no room is requested again.
	s = newScript(t)
	s.m = New(Config{ID: self, Wall: epoch, Limits: engine.Limits{Entries: 1}})
	s.run("rules ANN keep m | start | joins ANN | sends ANN a=v | sends ANN b=v | sends ANN c=v | done sync ANN")
	check.Equal(t, "keys", s.m.content.Keys(""), []string{"a", "b"})
	check.Equal(t, "difference of a full map", s.m.members[ann].difference, nil)
}

func TestOnlyMembersWithoutARosterGetEachDifferenceOnce(t *testing.T) {
	for name, c := range map[string]struct {
		setup    string
		hasRules bool
		complete bool
		again    int
	}{
		"no roster":     {"rules SELF keep m | joins ANN", false, true, 0},
		"broken answer": {"rules SELF keep m | joins ANN", false, false, 1},
		"roster":        {"rules SELF keep m | joins ANN", true, true, 1},
		"not a member":  {"rules SELF keep m", false, true, 1},
		"no rules here": {"joins ANN", false, true, 1},
	} {
		s := opened(t, "set a v | "+c.setup)
		ask := func() int {
			q := &Question{Caller: sender(ann), Digests: make([]byte, len(digests{})), HasRules: c.hasRules}
			s.m.Asked(s.now, q)
			entries, _ := s.m.Answer(q, neverPause)
			s.m.Served(q, c.complete)
			return len(entries)
		}
		check.Equal(t, name, [2]int{ask(), ask()}, [2]int{1, c.again})
		s.run("set a new")
		check.Equal(t, name+", after a write", ask(), 1)
		s.want("asks ANN", "answer ANN: a=new@2s") // a caller without digests gets everything
	}
}

func TestWhichMembersDelayOpening(t *testing.T) {
	for commands, want := range map[string]string{
		"effects": stateWaiting, "refused sync ANN": stateNew, "tells ANN waiting": stateNew, "rules BOB keep m": stateNew,
	} {
		newcomer := play(t, "start | joins ANN | "+commands).m
		check.Equal(t, commands, newcomer.stateFor(bob, newcomer.unheard()), want)
	}
}

func TestAHeldQuestionMayEndEarly(t *testing.T) {
	s := play(t, "file | start | joins ANN | joins BOB")
	q := &Question{Caller: sender(bob), TakesState: true}
	first, held := s.m.Asked(0, q)
	remaining, _ := parseState(first)
	check.Equal(t, "state", remaining, state{word: stateWaiting, clock: epoch, hasFile: true})
	s.m.Served(q, true)
	check.Equal(t, "held, still held, served", [3]bool{held, len(s.m.held) > 0, s.m.members[bob].served}, [3]bool{true, false, false})
}

func TestAStoppedMemberIgnoresInputs(t *testing.T) {
	s := play(t, "file | start | wait 2s | set t v 1m | joins ANN | tells ANN complete | stop")
	s.want("sends ANN a=v | shouts ANN b=v | joins BOB | rules ANN keep m | clock 1h | close | stop | broken sync ANN | leaves ANN", "")
	check.Equal(t, "members", s.m.Members()+len(s.m.members)+len(s.m.former), 0)
	check.Equal(t, "keys", s.m.content.Keys(""), []string{"t"})
	check.Equal(t, "the end of a call counts", s.m.interrupted, false)
	check.Equal(t, "clock", s.m.wall(s.now), epoch+2000)
	s.want("flushes by-script | written | flushed", "flush | phase closed")
	check.Equal(t, "deadline", s.m.Next(), mono.Never)
	s.want("wait 1h", "")
	check.Equal(t, "keys after their TTL", s.m.content.Keys(""), []string{"t"})
}

func TestTheClocksOfKeepersGiveTheTimeOfTheMap(t *testing.T) {
	const ahead = "joins ANN | joins BOB | asks ANN 1h | asks BOB 1h"
	for commands, want := range map[string]string{
		ahead:                       "1h0m2s",
		"rules * keep m | " + ahead: "1h0m2s",
		"rules * keep m | " + ahead + " | exits ANN | exits BOB":   "2s",
		"rules * keep m | joins SELF2 | asks SELF2 1h | joins ANN": "2s",
	} {
		s := opened(t, commands)
		s.want("set a v", "change: a=v@"+want+" | shout a=v@"+want)
	}
}

func TestEachKeyWithAKnownClockHasOneVote(t *testing.T) {
	for commands, want := range map[string]string{
		"joins ANN | asks ANN 1h":                                                                   "2s", // the local clock wins a tie
		"joins ANN | asks ANN 1h | joins SELF2 | asks SELF2 1h":                                     "2s",
		"joins ANN | joins ANN2 | joins BOB | asks BOB 1h | asks ANN2 1h":                           "1h0m2s",
		"joins ANN | joins ANN2 | joins BOB | asks ANN 0s | asks ANN2 1h | asks BOB 1h | exits ANN": "1h0m2s",
	} {
		opened(t, "rules * keep m | "+commands).want("set a v", "change: a=v@"+want+" | shout a=v@"+want)
	}
	// A clock in an answer counts too, unless the member has left.
	for commands, want := range map[string]bool{"effects": true, "leaves ANN": false} {
		s := opened(t, "joins ANN | sends ANN a=v | "+commands)
		c := s.call("sync", "ANN")
		s.m.handleState(s.now, c, state{word: stateComplete, clock: epoch})
		check.Equal(t, commands, c.member.hasClock, want)
	}
}

func TestAnOlderReleaseIsAnsweredOnceTheSearchHasEnded(t *testing.T) {
	s := play(t, "start | joins ANN | wait 2s")
	s.want("asks ANN", "answer ANN: 0 entries")
}

func TestTheTimeLeftIsTrustedOnlyFromMembersThatSendAState(t *testing.T) {
	const piece = "sends ANN a=v@-10m,ttl=1h,left=5m"
	opened(t, "joins ANN | tells ANN complete").want(piece, "change: a=v@-10m0s,left=5m0s")
	opened(t, "joins ANN").want(piece, "change: a=v@-10m0s,left=49m58s")
}

func TestAnEndedEntryIsSentWithOneMillisecondLeft(t *testing.T) {
	s := opened(t, "set a v 1s")
	_, left, _ := cutLeft(s.m.Moment(60 * second).Message(s.m.Get("a")))
	check.Equal(t, "left", left, remainder{1, epoch + 60_000})
}

func TestAWriterCannotUseUpTheStampsOfAKey(t *testing.T) {
	s := opened(t, "quiet | rules ANN write m/a | joins ANN")
	s.want("shouts-last ANN a 4000000000000000", "taken: true")
	s.want("shouts-last ANN a 4000000001000000", "taken: true")
	check.Equal(t, "a larger step", s.run("shouts-last ANN a 4000000002000001")[:12], "taken: false")
}

func TestWarningsNameTheirPeer(t *testing.T) {
	s := play(t, "start | joins ANN | wait 3s")
	s.m.Left(s.now, ann, true)
	check.Equal(t, "error", s.m.Receive(s.now, sender(bob), []byte("junk")), nil)
	var peers []zre.ID
	for _, n := range s.m.Effects(s.now).Notes {
		peers = append(peers, n.Peer)
	}
	check.Equal(t, "peers", peers, []zre.ID{ann, bob})
}

func TestTheClockInAnAnswerCounts(t *testing.T) {
	s := opened(t, "rules ANN keep m; SELF write m | joins ANN")
	s.m.Piece(s.now, s.call("sync", "ANN"), state{word: stateComplete, clock: epoch + 3_600_000}.encode())
	s.want("set a v", "change: a=v@1h0m0s | shout a=v@1h0m0s")
}

func neverPause(work func()) { work() }
