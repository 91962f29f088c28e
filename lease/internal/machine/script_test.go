package machine

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
	"github.com/zyremesh/go-zyre/zre"
)

func TestCandidateScripts(t *testing.T) {
	enginetest.Run(t, "testdata/candidate-*.txt", func(t *testing.T) func(string) string {
		voters := []zre.ID{enginetest.ID("A"), enginetest.ID("B"), enginetest.ID("C")}
		s := &candidateScript{c: NewCandidate(enginetest.ID("SELF"), voters, 1)}
		return func(command string) string { return s.run(enginetest.Read(t, command), s.do) }
	})
}

func TestVoterScripts(t *testing.T) {
	enginetest.Run(t, "testdata/voter-*.txt", func(t *testing.T) func(string) string {
		s := &voterScript{v: NewVoter(0, engine.Kept{})}
		return func(command string) string { return s.run(enginetest.Read(t, command), s.do) }
	})
}

// A script has the clock and the output of a script. Each line of output begins with its time.
type script struct {
	now mono.Time
	out strings.Builder
}

// names replaces the IDs in the output with the names of their nodes.
var names = func() *strings.Replacer {
	pairs := []string{zre.ID{}.String(), "-"}
	for _, name := range []string{"SELF", "A", "B", "C", "ann", "bob"} {
		pairs = append(pairs, enginetest.ID(name).String(), name)
	}
	return strings.NewReplacer(pairs...)
}()

func (s *script) run(l *enginetest.Line, do func(*enginetest.Line)) string {
	s.out.Reset()
	do(l)
	return names.Replace(s.out.String())
}

func (s *script) print(format string, args ...any) {
	fmt.Fprintf(&s.out, "%.2f %s\n", s.now.Sub(0).Seconds(), fmt.Sprintf(format, args...))
}

// A candidateScript plays the candidate SELF with the voters A, B and C. Its commands are:
//
//	wait N, giveup N, release    the inputs of these names
//	pass TIME                    time passes
//	sleep TIME                   time passes without a tick; then one tick
//	next                         time passes until the candidate sends requests
//	VOTERS VERB RESULT           the result of the last such request to each of A,B,…
//	voting NODE…                 the input Voting
//	reason, until                what the candidate says now
//
// RESULT is "HIGHEST EPOCH HOLDER LEFT", "says TEXT", or the name of an Outcome and its text.
type candidateScript struct {
	script
	c     *Candidate
	asked []Ask
}

func (s *candidateScript) do(l *enginetest.Line) {
	switch word := l.Word(); word {
	case "wait":
		s.show(s.c.Wait(s.now, Ticket(l.Number())))
	case "giveup":
		s.show(s.c.GiveUp(s.now, Ticket(l.Number())))
	case "release":
		s.show(s.c.Release(s.now))
	case "pass":
		l.Pass(&s.now, s.now.Add(l.Duration()), s.c.Next, func() { s.show(s.c.Tick(s.now)) })
	case "next":
		for shown := false; !shown; shown = s.show(s.c.Tick(s.now)) {
			if s.c.Next() == mono.Never {
				l.Fail("the candidate has no deadline")
			}
			s.now = max(s.now, s.c.Next())
		}
	case "sleep":
		s.now = s.now.Add(l.Duration())
		s.show(s.c.Tick(s.now))
	case "voting":
		var ids []zre.ID
		for l.Rest() != "" {
			ids = append(ids, l.Node())
		}
		s.show(s.c.Voting(s.now, ids))
	case "reason":
		s.print("%s", s.c.Reason().Text)
	case "until":
		s.print("until %.2f", s.c.Until().Sub(0).Seconds())
	default:
		s.answer(l, strings.Split(word, ","))
	}
}

func (s *candidateScript) answer(l *enginetest.Line, voters []string) {
	verb := engine.Verb(l.Word())
	result := readResult(l)
	for _, voter := range voters {
		i := slices.IndexFunc(s.asked, func(a Ask) bool { return a.Voter == enginetest.ID(voter) && a.Verb == verb })
		if i < 0 {
			l.Check(errors.New("there is no such command or request"))
		}
		s.show(s.c.Answered(s.now, s.asked[i], result))
	}
}

func readResult(l *enginetest.Line) Result {
	outcomes := map[string]Outcome{
		"says": Replied, "absent": Absent, "notvoting": NotVoting, "timedout": TimedOut, "failed": Failed, "detached": Detached,
		"uncounted": Uncounted,
	}
	word := l.Word()
	if outcome, ok := outcomes[word]; ok {
		return Result{outcome, l.Rest()}
	}
	epoch := l.Number()
	holder := enginetest.ID(strings.TrimPrefix(l.Word(), "-"))
	return Result{Replied, fmt.Sprintf("%s %d %s %d", word, epoch, holder, l.Duration().Milliseconds())}
}

// show prints effects, and reports whether they have requests.
func (s *candidateScript) show(fx CandidateEffects) bool {
	if fx.Lost {
		s.print("lost")
	}
	if fx.Begin != 0 {
		s.print("wait %d begins epoch %d", fx.Begin, fx.Epoch)
	}
	for _, ticket := range fx.Refused {
		s.print("wait %d is refused", ticket)
	}
	var to []string
	for i, a := range fx.Asks {
		s.asked = slices.Insert(s.asked, 0, a)
		to = append(to, enginetest.Name(a.Voter))
		if i == len(fx.Asks)-1 || fx.Asks[i+1].Verb != a.Verb {
			s.print("%s %d to %s within %v", a.Verb, a.Epoch, strings.Join(to, ","), a.Timeout)
			to = nil
		}
	}
	if fx.Waiting != nil {
		s.print("%s: %s", map[bool]string{true: "trouble", false: "waiting"}[fx.Waiting.Trouble], fx.Waiting.Text)
	}
	for _, id := range fx.Strangers {
		s.print("stranger %s", enginetest.Name(id))
	}
	return len(fx.Asks) > 0
}

// A voterScript plays a voter that has just started with a new file. Its commands are:
//
//	NODE VERB [EPOCH]              a request; requests are numbered from 1
//	cancel N                       the caller of a request gives up
//	saved [ERROR]                  the running save ends
//	pass TIME                      time passes
//	restart HIGHEST EPOCH HOLDER   a new voter starts with this file
type voterScript struct {
	script
	v       *Voter
	tickets Ticket
}

func (s *voterScript) do(l *enginetest.Line) {
	switch word := l.Word(); word {
	case "cancel":
		s.show(s.v.Cancel(s.now, Ticket(l.Number())))
	case "saved":
		var err error
		if l.Rest() != "" {
			err = errors.New(l.Rest())
		}
		s.show(s.v.Saved(s.now, err))
	case "pass":
		l.Pass(&s.now, s.now.Add(l.Duration()), s.v.Next, func() {
			s.show(s.v.Tick(s.now))
		})
	case "restart":
		s.v = NewVoter(s.now, engine.Kept{Highest: uint64(l.Number()), Epoch: uint64(l.Number()), Holder: l.Node()})
	default:
		s.tickets++
		r := Request{Ticket: s.tickets, Verb: engine.Verb(l.Word()), Body: l.Rest()}
		// A caller is ID or ID/KEY, and ends in ! if the rules refuse it.
		caller, isRefused := strings.CutSuffix(word, "!")
		id, key, _ := strings.Cut(caller, "/")
		r.Caller = enginetest.ID(id)
		copy(r.Key[:], key)
		if isRefused {
			r.Refusal = "not allowed"
		}
		s.show(s.v.Request(s.now, r))
	}
}

func (s *voterScript) show(fx VoterEffects) {
	for _, a := range fx.Answers {
		if a.Code != 0 {
			s.print("request %d fails with %d: %s", a.Ticket, a.Code, a.Text)
		} else {
			s.print("request %d gets %s", a.Ticket, a.Text)
		}
	}
	if fx.Save != nil {
		s.print("save %d %d %s", fx.Save.Highest, fx.Save.Epoch, fx.Save.Holder)
	}
	if fx.Trouble != "" {
		s.print("trouble: %s", fx.Trouble)
	}
	if fx.Recovered {
		s.print("recovered")
	}
}
