package check

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// TestScripts checks the histories in testdata/*.txt record by record, and prints what is
// violated. Each line is a record, one second after the one before:
//
//	NODE KIND [PEER] [GROUP] [WORD VALUE]…
//
// NODE and PEER are a lower-case letter, GROUP is in capitals, and KIND is as
// history.Kind prints it. The words are n, seq (by default the value of n), of, lost,
// life (by default 1), mesh, impl and reason. Three more lines are possible: "real" for a
// history that is not Sync, "quiet" and "end".
func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{t: t, suite: New(Config{Sync: true})}
		return s.do
	})
}

type script struct {
	t     *testing.T
	suite *Suite
	now   time.Duration
	shown int
}

func (s *script) do(line string) string {
	s.now += time.Second
	switch line {
	case "real":
		s.suite = New(Config{})
	case "end":
		s.suite.End(s.now)
	case "quiet":
		s.suite.Take(&history.Record{At: s.now, Kind: history.Quiet})
	default:
		s.suite.Take(s.record(line))
	}
	var b strings.Builder
	for _, v := range s.suite.Found()[s.shown:] {
		b.WriteString(v.Error() + "\n")
	}
	s.shown = len(s.suite.Found())
	return b.String()
}

func (s *script) record(line string) *history.Record {
	f := strings.Fields(line)
	kind, err := history.ParseKind(f[1])
	if err != nil {
		s.t.Fatal(err)
	}
	r := &history.Record{At: s.now, Kind: kind, Node: letter(f[0]), Life: 1}
	if kind == history.Whisper || kind == history.Shout {
		r.From = 1
	}
	for f = f[2:]; len(f) > 0; {
		switch {
		case len(f[0]) == 1 && f[0] >= "a" && f[0] != "n":
			r.Peer = letter(f[0])
		case strings.ToUpper(f[0]) == f[0]:
			r.Group = f[0]
		default:
			s.field(r, f[0], f[1])
			f = f[1:]
		}
		f = f[1:]
	}
	if r.Seq == 0 {
		r.Seq = r.N
	}
	return r
}

func (s *script) field(r *history.Record, word, value string) {
	n, err := strconv.Atoi(value)
	switch word {
	case "mesh":
		r.Mesh, err = value, nil
	case "impl":
		r.Impl, err = value, nil
	case "reason":
		r.Reason, err = value, nil
	case "n":
		r.N = uint64(n)
	case "seq":
		r.Seq = uint64(n)
	case "of":
		r.From = uint32(n)
	case "life":
		r.Life = uint32(n)
	case "lost":
		r.Lost = n
	default:
		s.t.Fatalf("no such word: %q", word)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// letter returns an ID: 'a' is A0…, 'b' is B0….
func letter(s string) zre.ID { return zre.ID{s[0]<<4 + 0x90} }
