package member

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// respond answers a sync of BOB, who has all shared entries. It returns the new version, and the keys.
func (s *script) respond(version string) (_, keys string) {
	q := &Question{Caller: sender(bob), TakesState: true, Bound: version, Digests: s.m.content.Digests()}
	first, _ := s.m.Asked(s.now, q)
	for _, e := range check.Must(s.m.Answer(q, neverPause)) {
		keys += e.Key
	}
	s.m.Served(q, true)
	told, _ := parseState(first)
	return told.bound, keys
}

func TestBoundEntriesAreSentAgainOnlyAfterAChange(t *testing.T) {
	s := opened(t, "quiet")
	var version string
	for _, step := range []struct{ commands, keys string }{
		{"bind a v | bind b v", "ab"},
		{"set c v", ""},
		{"delete b", "ab"},
		{"wait 1h", ""},
		{"bind c v 1s", "abc"},
		{"wait 2s", "c"}, // its tombstone hides the shared value
	} {
		s.run(step.commands)
		var keys string
		version, keys = s.respond(version)
		check.Equal(t, step.commands, keys, step.keys)
	}
	_, keys := s.respond("")
	check.Equal(t, "for a caller without a version", keys, "abc")
}

func TestAResponseThatOmitsALargeValueHasNoBoundVersion(t *testing.T) {
	version, _ := opened(t, "joins BOB | asks BOB put state | bind a x*20000").respond("")
	check.Equal(t, "version", version, "")
}

func TestABoundVersionIsQuotedOnlyAfterACompleteResponse(t *testing.T) {
	for _, c := range []struct{ version, commands, want string }{
		{"7", "sends ANN a=v,bound | done sync ANN", "7"},
		{"7", "sends ANN a=v,bound | broken sync ANN", ""},
		{"7", "sends ANN denied=v,bound | done sync ANN", ""},
		{"7", "done sync ANN | shouts ANN a=late,bound", ""},
		{"7", "shouts ANN a=early,bound | done sync ANN", ""},
		{"7", "done sync ANN | rules ANN keep m", ""},
		{"7", "done sync ANN | exits ANN | joins ANN", ""},
		{"junk", "done sync ANN", ""},
		{"00000000000000007", "done sync ANN", ""},
	} {
		s := opened(t, "rules ANN write m/a | joins ANN")
		s.m.Piece(s.now, s.call("sync", "ANN"), state{word: stateComplete, clock: s.wall(), bound: c.version}.encode())
		s.run(c.commands)
		s.m.ask(s.now, s.m.members[ann])
		check.Equal(t, c.commands, s.m.members[ann].sync.Bound, c.want)
	}
}
