package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/content/idlewatch"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// TestScripts plays testdata/*.txt against a server or a client. A script says
//
//	server KEY=VALUE…    begin with a server: timeout, clients, subs, queue, cache, credit, chunk, pieces, from
//	client KEY=VALUE…    begin with a client: interval, links, cachebytes, file, window; its dial is printed
//	run 5s               tick whenever Next says so, until 5s
//	manual-writes        the network takes nothing by itself: see wrote
//	manual-loads         nothing is read by itself: see loaded
//	manual-keeps         what an inbox is to do is not done by itself: see kept, stored
//	stats                the counters
//
// and, after its time, one of
//
//	accepted LINK                     lost LINK WHY             wrote LINK BYTES
//	malformed LINK FRAMES             tick                      busy
//	read LINK | MESSAGE | …           stop
//	hugz LINK COUNT                   prints the last answer alone
//	changed MOUNT FILE…               all MOUNT FILE…
//	loaded LINK BYTES                 loaded LINK error WHY     loaded LINK sha1-DIGEST
//	up LINK                           subscribe SUB PATH
//	prepared SUB SERIAL FILE…         prepared SUB SERIAL error WHY
//	kept SERIAL                       kept SERIAL error [forever: |no pieces: ]WHY
//	fetching SERIAL BYTES             kept SERIAL error ended
//	stored                            watch IDLE                watched    prints the result of the watch
//
// A FILE is PATH=SIZE@DIGEST, PATH=deleted, or PATH=SIZE@DIGEST:HELD of which HELD
// bytes are there. A FILE of prepared may be "pieces": the inbox gets some by itself. DIGEST is the first byte of its digests; with
// sha256- before it, the SHA-1 is not known. A MESSAGE is as its
// String prints it, but for
//
//	ICANHAZ PATH [NAME=DIGEST…] [held PATH=SIZE@DIGEST:HELD…]    with RESYNC
//	ICANHAZ-NEW PATH                                             without
//	ICANHAZ-PIECES PATH [NAME=DIGEST…]                           with X-PIECES
//	ICANHAZ-MODES PATH [NAME=DIGEST…]                            with X-PIECES and X-MODES; a FILE may end in ,MODES
//	ICANHAZ-LIMITS PATH [NAME=DIGEST…]                           with X-MODES=2 and X-LIMITS
//	ICANHAZ-CREDIT PATH BYTES                                    with X-CREDIT
//	ICANHAZ-NAME PATH NAME                                       with X-NAME
//	HAS PATH=SIZE@DIGEST[:0]                                     a file that came in pieces, or did not
//	CHEEZBURGER PATH OFFSET BYTES [end] [abort] [SIZE@DIGEST [pieces]]
//	DELETE PATH
func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := new(script)
		return func(command string) string { return s.do(enginetest.Read(t, command)) }
	})
}

// machine is a server or a client.
type machine interface {
	Step(now mono.Time, in Input, fx *Effects)
	Stop(fx *Effects)
	Next() mono.Time
}

type script struct {
	m      machine
	now    mono.Time
	fx     Effects
	writes bool // the network accepts nothing by itself
	loads  bool // nothing is read by itself
	keeps  bool // no Keep is performed by itself
}

func (s *script) do(l *enginetest.Line) string {
	switch {
	case l.Accept("server"):
		s.m = NewServer(serverConfig(l))
	case l.Accept("client"):
		isLowPower := l.Accept("lowpower")
		c := NewClient(clientConfig(l))
		c.Options.LowPower = isLowPower
		s.m = c
		c.Start(s.now, &s.fx)
		return s.effects("")
	case l.Accept("manual-writes"):
		s.writes = true
	case l.Accept("manual-loads"):
		s.loads = true
	case l.Accept("manual-keeps"):
		s.keeps = true
	case l.Accept("run"):
		return l.RunTo(&s.now, s.m.Next, s.tick)
	case l.Accept("stats"):
		if c, ok := s.m.(*Client); ok {
			return fmt.Sprintf("%+v", c.Stats())
		}
		return fmt.Sprintf("%+v", s.m.(*Server).Stats())
	default:
		out := l.RunTo(&s.now, s.m.Next, s.tick) + s.act(l)
		if next := s.m.Next(); next <= s.now {
			l.Fail("Next is %s, not later than now", next)
		}
		return out
	}
	return ""
}

func (s *script) act(l *enginetest.Line) string {
	switch {
	case l.Accept("stop"):
		s.m.Stop(&s.fx)
	case l.Accept("subscribe"):
		if err := s.m.(*Client).Subscribe(s.now, l.Numbered(), l.Word(), &s.fx); err != nil {
			return "error: " + err.Error()
		}
	case l.Accept("watch"):
		s.m.(*Client).Watch = idlewatch.New(s.now, l.Duration())
		s.m.Step(s.now, &Tick{}, &s.fx)
	case l.Accept("watched"):
		return [...]string{"pending", "complete", "unconfirmed", "interrupted"}[s.m.(*Client).Watch.Result()]
	case l.Accept("hugz"):
		s.readHugz(parseLink(l), l.Number())
	default:
		s.m.Step(s.now, parseInput(l), &s.fx)
	}
	return s.effects("")
}

// readHugz delivers count HUGZ messages, and keeps only the last reply. A quick run uses small batches, which
// need far less memory.
func (s *script) readHugz(link Link, count int) {
	batch := slices.Repeat([]wire.Msg{{Kind: wire.HUGZ}}, long.Pick(1000, count))
	for ; count > 0; count -= len(batch) {
		s.m.Step(s.now, &Read{Link: link, Msgs: batch[:min(count, len(batch))]}, &s.fx)
		s.fx.Sends = slices.Delete(s.fx.Sends, 0, max(len(s.fx.Sends)-1, 0))
	}
}

func (s *script) tick() string {
	s.m.Step(s.now, &Tick{}, &s.fx)
	return s.effects(s.now.String() + " ")
}

// effects prints the effects, and performs those that the script does not perform itself.
func (s *script) effects(prefix string) string {
	var b strings.Builder
	for line := range strings.Lines(s.fx.String()) {
		b.WriteString(prefix + line)
	}
	fx := s.fx
	s.fx = Effects{}
	for i := range fx.Keeps {
		if k := &fx.Keeps[i]; !s.keeps && (k.Op == KeepCommit || k.Op == KeepDelete || k.Op == KeepFetch) {
			s.m.Step(s.now, &Kept{Serial: k.Serial, Entry: k.Entry}, &s.fx)
			b.WriteString(s.effects(prefix))
		}
	}
	if _, ok := s.m.(*Server); !ok {
		if len(fx.Keeps) > 0 && !s.keeps {
			s.m.Step(s.now, &Stored{}, &s.fx)
			b.WriteString(s.effects(prefix))
		}
		return b.String()
	}
	for i := range fx.Sends {
		if sent := &fx.Sends[i]; !s.writes {
			s.m.Step(s.now, &Wrote{Link: sent.Link, Bytes: sent.Msg.Size()}, &s.fx)
			b.WriteString(s.effects(prefix))
		}
	}
	for i := range fx.Loads {
		if l := &fx.Loads[i]; !s.loads && l.N > 0 {
			s.m.Step(s.now, &Loaded{Link: l.Link, Data: make([]byte, l.N)}, &s.fx)
			b.WriteString(s.effects(prefix))
		}
	}
	return b.String()
}
