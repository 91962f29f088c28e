package engine

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{t: t, calls: map[string]*Call{}, runs: map[string]*Run{}, offers: map[string]*Offer{}}
		s.e = New(Config{ID: enginetest.ID("SELF"), Run: 0x9f3c1b7ad204e6f8, Seed: 1})
		return s.do
	})
}

// script is an engine with a driver that performs its effects immediately. The words of a command
// name calls, runs and peers. In texts, ⏎ is a line feed, and "x*100" is x 100 times.
type script struct {
	t      *testing.T
	e      *Engine
	now    mono.Time
	calls  map[string]*Call
	runs   map[string]*Run
	offers map[string]*Offer
	out    strings.Builder
	served []string // not printed yet
}

func text(s string) []byte {
	if what, times, ok := strings.Cut(s, "*"); ok {
		if n, err := strconv.Atoi(times); err == nil {
			return []byte(strings.Repeat(what, n))
		}
	}
	return []byte(strings.ReplaceAll(s, "⏎", "\n"))
}

func show(b []byte) string {
	if len(b) > 200 {
		return fmt.Sprintf("%s… (%d bytes)", strings.ReplaceAll(string(b[:60]), "\n", "⏎"), len(b))
	}
	return strings.ReplaceAll(string(b), "\n", "⏎")
}

func (s *script) do(line string) string {
	s.out.Reset()
	a := enginetest.Read(s.t, line)
	verb := a.Word()
	if !s.presence(verb, a) && !s.instance(verb, a) && !s.caller(verb, a) {
		s.t.Fatalf("unknown command: %s", line)
	}
	s.settle()
	return s.out.String()
}

// presence runs commands about time, peers and groups.
func (s *script) presence(verb string, a *enginetest.Line) bool {
	switch verb {
	case "wait":
		a.Pass(&s.now, s.now.Add(a.Duration()), s.e.Next, func() {
			s.e.Tick(s.now)
			s.settle()
		})
	case "joins":
		s.e.Joined(a.Node(), a.Word())
	case "appears": // like joins, with a slow start
		peer, name := a.Node(), a.Word()
		s.e.Discovered(s.now, name)
		s.e.Joined(peer, name)
	case "leaves":
		s.e.Left(a.Node(), a.Word())
	case "exits":
		s.e.Exited(a.Node())
	case "silent", "recovers":
		s.e.SetSilent(a.Node(), verb == "silent")
	case "stops":
		s.e.SetStopping(a.Node(), true)
	case "answers-keys", "drops-keys":
		s.e.SetAnswersKeys(a.Node(), verb == "answers-keys")
	case "stop":
		s.e.Stop()
	case "idle":
		s.line("%v", s.e.isIdle())
	default:
		return false
	}
	return true
}

// instance runs commands of a node that offers services.
func (s *script) instance(verb string, a *enginetest.Line) bool {
	switch verb {
	case "serve": // NAME PARALLEL WAITING
		name := a.Word()
		s.offers[name] = s.e.Serve(name, a.Number(), a.Number())
	case "drain":
		s.e.Drain(s.now, s.offers[a.Word()])
	case "seal":
		s.e.Seal(s.now, s.offers[a.Word()])
	case "mark":
		s.offers[a.Word()].MarkRuns()
	case "interrupt":
		s.e.InterruptMarkedRuns(s.offers[a.Word()])
	case "has-keys":
		s.line("%v", s.e.HasKeys(a.Word()))
	case "served":
		for _, call := range s.served {
			s.line("%s", call)
		}
		s.served = nil
	case "abort": // NAME [all]
		s.line("%d failed", s.e.Abort(s.offers[a.Word()], a.Word() == "all"))
	case "from": // PEER MESSAGE
		peer := a.Node()
		s.e.Receive(s.now, peer, text(a.Rest()))
	case "flood": // PEER COUNT NAME
		peer, n, name := a.Node(), a.Number(), a.Word()
		for i := range n {
			s.e.Receive(s.now, peer, encode("CALL", nil, fmt.Sprintf("flood-%d", i), name))
		}
	case "part": // RUN TEXT
		answer, err := s.e.Part(s.runs[a.Word()], text(a.Rest()))
		s.note("error", err)
		if answer != nil {
			s.pull(answer)
		}
	case "returns": // RUN TEXT
		for _, answer := range s.e.Finish(s.now, s.runs[a.Word()], text(a.Rest()), nil) {
			s.pull(answer)
		}
	case "fails": // RUN CODE TEXT
		r, code := s.runs[a.Word()], a.Number()
		f := &Failure{code, a.Rest()}
		if code == 0 {
			f = Busy
		}
		for _, answer := range s.e.Finish(s.now, r, nil, f) {
			s.pull(answer)
		}
	default:
		return false
	}
	return true
}

// caller runs commands of a node that calls services.
func (s *script) caller(verb string, a *enginetest.Line) bool {
	switch verb {
	case "call": // CALL NAME [idempotent|nowait|stream|to=PEER|key=KEY|timeout=D]… TEXT
		name, req := a.Word(), Request{Name: a.Word()}
		options(&req, a)
		req.Body = text(a.Rest())
		c, err := s.e.Call(req)
		s.note("error", err)
		if c != nil {
			c.Ref, s.calls[name] = name, c
			s.advance(c)
		}
	case "crowd": // COUNT NAME: calls that get no answer
		count, name := a.Number(), a.Word()
		for range count {
			c, _ := s.e.Call(Request{Name: name})
			s.e.Pull(s.now, c)
		}
	case "sends": // PEER ID BYTES: a PART
		peer, id := a.Node(), a.Word()
		s.e.Receive(s.now, peer, encode("PART", make([]byte, a.Number()), id))
	case "unsent": // CALL [PEER]
		c := s.calls[a.Word()]
		m := Message{Peer: c.Instance(), Begins: c}
		if a.Rest() != "" {
			m.Peer = a.Node()
		}
		s.e.Unsent(m)
		s.advance(c)
	case "takes":
		name := a.Word()
		c := s.calls[name]
		if p, ok := c.Piece(); ok {
			s.line("%s takes %s", name, show(p))
		}
		s.advance(c)
	case "gives-up":
		s.e.Tick(s.now)
		stop, send, why := s.e.GiveUp(s.calls[a.Word()], a.Word() == "late")
		s.note("why", why)
		if send {
			s.line("to %s: %s", enginetest.Name(stop.Peer), show(stop.Data))
		}
	default:
		return false
	}
	return true
}

func options(req *Request, a *enginetest.Line) {
	for ; ; a.Word() {
		word, _, _ := strings.Cut(a.Rest(), " ")
		name, value, _ := strings.Cut(word, "=")
		switch name {
		case "idempotent":
			req.Idempotent = true
		case "nowait":
			req.NoWait = true
		case "stream":
			req.Stream = true
		case "to":
			req.To = enginetest.ID(value)
		case "key":
			req.Key = value
		case "timeout":
			req.Timeout = a.Part(value).Duration()
		default:
			return
		}
	}
}

func (s *script) line(format string, args ...any) { fmt.Fprintf(&s.out, format+"\n", args...) }

func (s *script) note(what string, err error) {
	if err != nil {
		s.line("%s: %v", what, err)
	}
}

// settle performs effects until there are none.
func (s *script) settle() {
	for {
		fx := s.e.Effects()
		for _, c := range fx.Served {
			when := "on arrival"
			if c.Arrived != mono.Never {
				when = "after " + s.now.Sub(c.Arrived).String()
			}
			s.served = append(s.served, fmt.Sprintf("%s %s: %v", c.Name, when, c.Err))
		}
		if len(fx.Begin)+len(fx.Cancel)+len(fx.Answers)+len(fx.Wake)+len(fx.Replies)+len(fx.Drained) == 0 {
			return
		}
		for _, r := range fx.Begin {
			name := fmt.Sprintf("run%d", len(s.runs)+1)
			r.Ref, s.runs[name] = name, r
			s.line("%s begins: %s from %s: %s", name, r.Offer.Name, enginetest.Name(r.Caller), show(r.Body))
		}
		for _, r := range fx.Cancel {
			s.line("%v is canceled", r.Ref)
		}
		for _, m := range fx.Replies {
			s.line("to %s: %s", enginetest.Name(m.Peer), show(m.Data))
		}
		for _, a := range fx.Answers {
			s.pull(a)
		}
		for _, o := range fx.Wake {
			switch o := o.(type) {
			case *Call:
				s.advance(o)
			case *Answer:
				s.pull(o)
			}
		}
		for _, o := range fx.Drained {
			s.line("%s has ended", o.Name)
		}
	}
}

func (s *script) pull(a *Answer) {
	for {
		msg, last, over := a.Next()
		if msg == nil || over {
			return
		}
		s.line("to %s: %s", enginetest.Name(a.Peer()), show(msg))
		if last {
			s.e.Sent(a)
			return
		}
	}
}

func (s *script) advance(c *Call) {
	for {
		m, ok := s.e.Pull(s.now, c)
		if !ok {
			break
		}
		s.line("to %s: %s", enginetest.Name(m.Peer), show(m.Data))
	}
	if answer, err, ended := c.Result(); ended && c.Ref != nil {
		if err != nil {
			s.line("%v ends: %v", c.Ref, err)
		} else {
			s.line("%v ends: %s", c.Ref, show(answer))
		}
		c.Ref = nil
	}
}

// isIdle reports whether the engine holds only offers and the answers stored for keys.
func (e *Engine) isIdle() bool {
	for _, p := range e.peers {
		if len(p.answers)+len(p.calls) > 0 || p.credit != 0 || p.extra != 0 {
			return false
		}
	}
	for _, s := range e.services {
		if s.waiting.Len() > 0 {
			return false
		}
	}
	for _, o := range e.offers {
		if o.running+len(o.queue)+len(o.answers)+len(o.shares.callers) > 0 || o.shares.answers.Total() != 0 {
			return false
		}
	}
	return e.waitingBytes.Total() == 0 && e.unsentBytes == 0 && e.timers.Len() == len(e.kept)
}

// Effects returns the actions accumulated since its last call.
func (e *Engine) Effects() Effects {
	fx := e.fx
	e.fx = Effects{}
	return fx
}
