package gossip

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// TestScripts plays testdata/*.txt against the engine. Besides the inputs and
// commands, as their String methods print them, a script may say
//
//	config KEY VALUE…   before start: id, hub, secure, tuples, queuebytes
//	start               at time 0
//	run 5s              tick whenever Next says so, until 5s
//	wake-at 25s         this process does not run before the next input
//	manual-writes       the network takes nothing by itself: see Wrote
//	no-pongs            hubs do not answer PING
//	show-pings          print PINGs and our own tuple's refreshment too
//	flood leaf2 1000    that number of tuples from one link
//	tuples              the snapshot
//	stats               the counters
//
// Every input and command is preceded by its time. An ID is written as its
// first 8 hex digits; the others are zero. In a message, A0000000 is a key and
// a value needs no quotes.
func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{cfg: Config{Seed: 1}}
		return func(command string) string { return s.do(enginetest.Read(t, command)) }
	})
}

type script struct {
	cfg    Config
	e      *Engine
	now    mono.Time
	fx     Effects
	asleep bool // no tick runs before the next input
	pings  bool // print PINGs too
	deaf   bool // hubs do not answer PING
	manual bool // the network accepts data only with Wrote
}

func (s *script) do(l *enginetest.Line) string {
	switch {
	case l.Accept("config"):
		s.config(l)
	case l.Accept("show-pings"):
		s.pings = true
	case l.Accept("no-pongs"):
		s.deaf = true
	case l.Accept("manual-writes"):
		s.manual = true
	case l.Accept("start"):
		s.e = New(s.cfg)
		s.e.Start(s.now, &s.fx)
		return s.effects("")
	case l.Accept("run"):
		return l.RunTo(&s.now, s.e.Next, s.tick)
	case l.Accept("wake-at"):
		s.now = l.Time(s.now)
		s.asleep = true
	case l.Accept("tuples"):
		var b strings.Builder
		for _, t := range s.e.Tuples() {
			fmt.Fprintf(&b, "%s %q %s, from %s\n", shortKey(t.Key), t.Value, t.State, t.From)
		}
		return b.String()
	case l.Accept("stats"):
		return fmt.Sprintf("%+v", s.e.Stats())
	case s.asleep:
		s.now = l.Time(s.now)
		s.asleep = false
		return s.act(l)
	default:
		return l.RunTo(&s.now, s.e.Next, s.tick) + s.act(l)
	}
	return ""
}

// act plays one input or command.
func (s *script) act(l *enginetest.Line) string {
	text := l.Rest()
	if c := parseCommand(l.Part(text)); c != nil {
		if fmt.Sprint(c) != text {
			l.Fail("that is printed as %q", c)
		}
		if err := s.e.Do(s.now, c, &s.fx); err != nil {
			return "error: " + err.Error()
		}
		return s.effects("")
	}
	s.e.Step(s.now, parseInput(l), &s.fx)
	out := s.effects("")
	if next := s.e.Next(); next <= s.now {
		l.Fail("Next is %s, not later than now", next)
	}
	return out
}

func (s *script) tick() string {
	s.e.Step(s.now, &Tick{}, &s.fx)
	return s.effects(s.now.String() + " ")
}

func (s *script) effects(prefix string) string {
	var b strings.Builder
	for line := range strings.Lines(s.fx.String()) {
		upkeep := strings.HasSuffix(line, " PING\n") ||
			prefix != "" && s.e.own != "" && strings.HasSuffix(line, s.e.ownLine())
		if s.pings || !upkeep {
			b.WriteString(prefix + shorten(line))
		}
	}
	sends := append([]Send(nil), s.fx.Sends...)
	s.fx.Reset()
	for i := 0; i < len(sends) && !s.manual; i++ {
		s.e.Step(s.now, &Wrote{Link: sends[i].Link, Bytes: sends[i].Msg.Size()}, &s.fx)
		b.WriteString(s.effects(prefix))
	}
	for i := 0; i < len(sends) && !s.deaf; i++ {
		if sends[i].Msg.Kind == KindPing {
			s.e.Step(s.now, &Read{Link: sends[i].Link, Msgs: []Msg{{Kind: KindPong}}}, &s.fx)
			b.WriteString(s.effects(prefix))
		}
	}
	return b.String()
}

func (e *Engine) ownLine() string { m := e.ownMsg(); return m.String() + "\n" }

// shorten removes the zeros of IDs, and quotes.
func shorten(line string) string {
	line = strings.ReplaceAll(line, strings.Repeat("0", 24)+",", ",")
	return strings.ReplaceAll(strings.ReplaceAll(line, strings.Repeat("0", 24)+`" `, `" `), `"`, "")
}

func shortKey(key string) string { return strings.TrimSuffix(key, strings.Repeat("0", 24)) }

func (s *script) config(l *enginetest.Line) {
	switch l.Word() {
	case "id":
		s.cfg.ID = l.HexID()
	case "hub":
		s.cfg.Hubs = append(s.cfg.Hubs, l.Endpoint())
	case "lowpower":
		s.cfg.LowPower = true
	case "secure":
		s.cfg.Secure = true
	case "tuples":
		s.cfg.Limits.Tuples = l.Number()
	case "queuebytes":
		s.cfg.Limits.QueueBytes = l.Number()
	default:
		l.Fail("no such key")
	}
}

// parseCommand reads the text of Command.String. It returns nil for other texts.
func parseCommand(l *enginetest.Line) Command {
	switch l.Word() {
	case "publish":
		if l.Accept("nothing") {
			return &Publish{}
		}
		return &Publish{Endpoint: l.Part(l.Until("|")).Endpoint(), Key: l.Word()}
	case "met":
		return &Met{Indirect: l.Accept("indirectly"), ID: l.HexID(), Endpoint: l.Part(l.After("at").Until("|")).Endpoint(), Key: l.Word()}
	case "gone":
		return &Gone{ID: l.HexID(), Sure: l.Accept("surely"), Untried: l.Accept("untried")}
	case "stop":
		return &Stop{}
	}
	return nil
}

// parseInput reads the text of Input.String, or a flood.
func parseInput(l *enginetest.Line) Input {
	verb := l.Word()
	link := Link(l.Numbered())
	switch verb {
	case "up":
		u := &Up{Link: link}
		if l.More() {
			u.Hub = l.After("id").HexID()
			if l.Accept("from") {
				u.Local = netip.MustParseAddr(l.Word())
			}
			u.Own = l.More()
		}
		return u
	case "accepted":
		return &Accepted{Link: link, Remote: l.After("from").AddrPort()}
	case "lost":
		return &Lost{Link: link, Why: strings.Trim(l.Rest(), `"`)}
	case "malformed":
		return &Malformed{Link: link, Frames: l.After("frames").Number(), What: l.Word()}
	case "wrote":
		return &Wrote{Link: link, Bytes: l.After("bytes").Number()}
	case "read":
		r := &Read{Link: link}
		for l.After("|"); l.More(); {
			r.Msgs = append(r.Msgs, parseMsg(l.Part(l.Until(" | "))))
		}
		return r
	case "flood":
		r := &Read{Link: link}
		for i := range l.Number() {
			r.Msgs = append(r.Msgs, Msg{KindPublish, fmt.Sprintf("%032X", i+1), "tcp://10.0.0.9:9"})
		}
		return r
	}
	l.Fail("no such input or command")
	return nil
}

func parseMsg(l *enginetest.Line) Msg {
	var m Msg
	kind := l.Word()
	for k := KindHello; k <= KindInvalid; k++ {
		if k.String() == kind {
			m.Kind = k
		}
	}
	zeros := strings.Repeat("0", 24)
	switch m.Kind {
	case KindHello:
		m.Key = l.Word()
		m.Value = strings.Replace(l.Word(), ",", zeros+",", 1)
	case KindPublish:
		m.Key = l.Word()
		if len(strings.TrimPrefix(m.Key, observedPrefix)) == 8 {
			m.Key += zeros
		}
		m.Value = l.Word()
	}
	return m
}
