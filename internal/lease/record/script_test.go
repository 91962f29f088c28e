package record

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{copies: map[zre.ID]*Copy{}, asks: map[string]Ask{}, holders: map[string]*Holder{}}
		for _, name := range []string{"A", "B", "C"} {
			s.voters = append(s.voters, enginetest.ID(name))
			s.copies[enginetest.ID(name)] = new(Copy)
		}
		return func(command string) string {
			s.out.Reset()
			s.do(enginetest.Read(t, command))
			return s.out.String()
		}
	})
}

// A script plays holders with the voters A, B and C. A ballot is EPOCH/NONCE, and a version EPOCH.OFFSET. Its commands are:
//
//	copy VOTER BALLOT VERSION WRITE…   sets a voter's copy
//	wipe VOTER, damage VOTER           makes it blank: without a trace, or known to be lost
//	relist VOTER                       makes it one from another list of voters
//	term NAME BALLOT [VOTER]           begins a term, on that voter's node, and selects it
//	as NAME                            selects an earlier term
//	commit WRITE…                      runs a transaction; a write is KEY=VALUE
//	answer VOTER…                      those voters handle their requests, and respond
//	fail VOTER…                        their requests fail
//	lose VOTER…                        they handle them, but their responses are lost
//	pass TIME                          time passes
//	reason, copies                     prints those
type script struct {
	now     mono.Time
	out     strings.Builder
	voters  []zre.ID
	copies  map[zre.ID]*Copy
	holders map[string]*Holder
	term    string
	asks    map[string]Ask // by term and voter
}

func (s *script) do(l *enginetest.Line) {
	h := s.holders[s.term]
	switch word := l.Word(); word {
	case "copy":
		c := s.copies[l.Node()]
		change := Change{Ballot: readBallot(l), Voters: NewHolder(Ballot{}, zre.ID{}, s.voters).list}
		_, err := fmt.Sscanf(l.Word(), "%d.%d", &change.To.Epoch, &change.To.Offset)
		l.Check(err)
		change.Lines = readWrites(l)
		c.Apply(&change)
	case "relist":
		s.copies[l.Node()].Voters++
	case "wipe":
		*s.copies[l.Node()] = Copy{}
	case "damage":
		*s.copies[l.Node()] = Copy{Version: Lost}
	case "term":
		s.term = l.Word()
		s.holders[s.term] = NewHolder(readBallot(l), enginetest.ID(l.Word()), s.voters)
		s.show(s.holders[s.term].Tick(s.now))
	case "as":
		s.term = l.Word()
	case "commit":
		_, fx := h.Commit(s.now, readWrites(l))
		s.show(fx)
	case "answer", "fail", "lose":
		for l.More() {
			s.end(l, word, l.Node())
		}
	case "pass":
		l.Pass(&s.now, s.now.Add(l.Duration()), h.Next, func() { s.show(h.Tick(s.now)) })
	case "reason":
		reason := h.Reason()
		for _, id := range s.voters {
			reason = strings.ReplaceAll(reason, id.String(), enginetest.Name(id))
		}
		s.print("%s", reason)
	case "copies":
		for _, id := range s.voters {
			c := s.copies[id]
			s.print("%s has fence %d/%d, version %s%s", enginetest.Name(id), c.Fence.Epoch, c.Fence.Nonce, versionText(c.Version), writesText(c.Lines()))
		}
	default:
		l.Fail("unknown command")
	}
}

func (s *script) end(l *enginetest.Line, how string, id zre.ID) {
	h, key := s.holders[s.term], s.term+enginetest.Name(id)
	ask, isAsked := s.asks[key]
	if !isAsked {
		l.Fail("%s has no request", enginetest.Name(id))
	}
	delete(s.asks, key)
	switch how {
	case "answer":
		s.show(h.Answered(s.now, id, serve(s.copies[id], ask)))
	case "lose":
		serve(s.copies[id], ask)
		fallthrough
	default:
		s.show(h.Failed(s.now, id, "no answer"))
	}
}

// serve handles a request as a voter does, including the encoding of both messages.
func serve(c *Copy, ask Ask) Change {
	transmit := func(change *Change) Change {
		parsed, err := Parse(change.Append(nil))
		if err != nil {
			panic(err)
		}
		return parsed
	}
	request := transmit(&ask.Change)
	if change := c.Decide(ask.Verb, request); change != nil {
		c.Apply(change)
	}
	return transmit(c.Response(ask.Verb, request))
}

func (s *script) show(fx Effects) {
	h := s.holders[s.term]
	switch {
	case fx.IsFenced:
		s.print("fenced")
	case fx.HasChanged && h.confirmed == 0:
		s.print("loaded%s", writesText(h.Lines()))
	case fx.HasChanged:
		s.print("confirmed %d", h.confirmed)
	}
	if fx.IsLost {
		s.print("log that the record is lost")
	}
	for _, trouble := range fx.Troubles {
		s.print("log %s: %q", enginetest.Name(trouble.Voter), trouble.Text)
	}
	for _, ask := range fx.Asks {
		s.asks[s.term+enginetest.Name(ask.Voter)] = ask
		text := ""
		if c := ask.Change; ask.Verb == Put {
			text = fmt.Sprintf(" from %s to %s%s", versionText(c.From), versionText(c.To), writesText(c.Lines))
		}
		if ask.Verb == Put && ask.Change.Voters == h.newList() {
			text += ", as a new record"
		}
		s.print("%s %s%s", ask.Verb, enginetest.Name(ask.Voter), text)
	}
}

func (s *script) print(format string, args ...any) {
	fmt.Fprintf(&s.out, "%.2f %s\n", s.now.Sub(0).Seconds(), fmt.Sprintf(format, args...))
}

func readBallot(l *enginetest.Line) (b Ballot) {
	_, err := fmt.Sscanf(l.Word(), "%d/%d", &b.Epoch, &b.Nonce)
	l.Check(err)
	return b
}

func readWrites(l *enginetest.Line) (lines []byte) {
	for l.More() {
		key, value, _ := strings.Cut(l.Word(), "=")
		lines = AppendLine(lines, key, value)
	}
	return lines
}

func versionText(v Version) string {
	if v == (Version{}) {
		return "blank"
	}
	return fmt.Sprintf("%d.%d", v.Epoch, v.Offset)
}

func writesText(lines []byte) string {
	return strings.TrimRight(" "+strings.NewReplacer("\t", "=", "\n", " ").Replace(string(lines)), " ")
}
