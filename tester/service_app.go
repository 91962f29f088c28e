package tester

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// serviceApp offers and calls services, alongside its node's other traffic. It checks the guarantees of the
// service protocol.
type serviceApp struct {
	*app
	e      *engine.Engine
	rng    *rand.Rand
	made   int
	tickAt mono.Time
	ahead  time.Duration       // clock skew, which differs for every node
	runs   map[string]*simRun  // by the token in the request, until the handler returns
	tokens map[string]string   // the tokens of incoming calls, by caller and id
	over   map[string]bool     // incoming calls that have ended, so nothing more may be sent for them
	own    map[string]*simCall // by id
	unsent map[zre.ID][][]byte // messages for peers whose queue is full
}

// simRun is a running handler.
type simRun struct {
	run      *engine.Run
	canceled bool
	parts    int
}

// simCall is the caller's state of a call.
type simCall struct {
	token      string
	idempotent bool
	stream     bool
	probe      bool // the call must succeed
	ended      bool
	unread     []int // sizes of the PARTs that the application has not read
	read       int   // bytes of the answer that it has read
	repeated   int   // how many of those the current attempt has yet to repeat
}

// The services of a simulation. Their concurrency limit and credit are small, so that both get
// exhausted.
const (
	workService  = "work"
	probeService = "probe"
	simCredit    = 2000
	simPart      = 700
	maxWait      = 6 * time.Second // the longest that a call may wait
)

// servicesSeen is what the services of all hosts have done.
type servicesSeen struct {
	begun map[string]int // handlers that a request has reached
	calls int
	ended int
}

func newServiceApp(a *app) *serviceApp {
	s := &serviceApp{
		app: a, rng: rand.New(rand.NewPCG(a.sc.Seed+2, uint64(a.spec.N)<<32|uint64(a.run))), tickAt: mono.Never,
		runs: map[string]*simRun{}, tokens: map[string]string{}, over: map[string]bool{}, own: map[string]*simCall{}, unsent: map[zre.ID][][]byte{},
	}
	s.ahead = between(s.rng, 0, 1000*time.Hour)
	s.e = engine.New(engine.Config{ID: a.id, Run: s.rng.Uint64(), Seed: s.rng.Uint64(), Limits: engine.Limits{
		Parallel: 2, Waiting: 4, Credit: simCredit, PeerCredit: 2 * simCredit,
	}})
	s.soon(0, func() {
		if s.rng.IntN(3) > 0 {
			s.offer(workService, 2, 4)
		}
		s.offer(probeService, 100, 100)
		s.act()
	})
	return s
}

// ownTime is the time by the clock of this node.
func (s *serviceApp) ownTime() mono.Time { return s.now.Add(s.ahead) }

// soon schedules do as a separate event, which is dropped if the process has exited by then.
func (s *serviceApp) soon(after time.Duration, do func()) { s.at(s.now.Add(after), s.host, do) }

func (s *serviceApp) offer(name string, parallel, waiting int) {
	s.e.Serve(name, parallel, waiting)
	service, _, _ := engine.Split(name)
	s.e.Joined(s.id, service)
	if s.do(&node.JoinGroup{Group: engine.Group(service)}) == nil {
		s.joined(engine.Group(service), true)
	}
	s.settle()
}

// event handles the events that concern services.
func (s *serviceApp) event(ev *node.Event) {
	name, service := engine.ServiceOf(ev.Group)
	switch {
	case ev.Kind == node.Join && service:
		s.e.Joined(ev.Peer, name)
	case ev.Kind == node.Leave && service:
		s.e.Left(ev.Peer, name)
	case ev.Kind == node.Exit:
		var over []string
		for key := range s.tokens { // in any order
			if strings.HasPrefix(key, ev.Peer.String()) {
				over = append(over, key)
			}
		}
		slices.Sort(over)
		for _, key := range over {
			s.callEnds(key)
		}
		s.e.Exited(s.ownTime(), ev.Peer)
	case ev.Kind == node.Whisper && isLayer(ev.Frames):
		s.receive(ev.Peer, bytes.Clone(ev.Frames[0]))
	default:
		return
	}
	s.soon(0, s.settle)
}

// isLayer reports whether a message belongs to services.
func isLayer(frames [][]byte) bool {
	return len(frames) > 1 && bytes.HasPrefix(frames[0], []byte(engine.Magic+" "))
}

func (s *serviceApp) receive(from zre.ID, data []byte) {
	m, err := wire.Parse(engine.Magic, data)
	if err != nil {
		s.fail("service-form", s.host, "%q: %v", data, err)
		return
	}
	key := from.String() + m.Word(0)
	switch string(m.Verb) {
	case "CALL":
		s.tokens[key] = string(m.Body)
		delete(s.over, key) // an idempotent call may come back after an exit
	case "STOP":
		defer s.callEnds(key)
	case "PART":
		s.checkCredit(s.own[m.Word(0)], len(data), len(m.Body))
	}
	s.e.Receive(s.ownTime(), from, data)
}

// checkCredit checks that a caller buffers no more than its credit plus one PART. size is that of a PART
// which has arrived, and body that of its content.
func (s *serviceApp) checkCredit(c *simCall, size, body int) {
	if c == nil || c.ended || !c.stream {
		return
	}
	if body <= c.repeated { // the engine discards what the application has read in an earlier attempt
		c.repeated -= body
		return
	}
	c.repeated = 0
	c.unread = append(c.unread, size)
	sum := 0
	for _, n := range c.unread {
		sum += n
	}
	if sum > simCredit+size {
		s.fail("service-credit", s.host, "%d bytes of the answer to %s are buffered at the caller", sum, c.token)
	}
}

// callEnds records that a call has ended. Its handler must end too.
func (s *serviceApp) callEnds(key string) {
	token := s.tokens[key]
	delete(s.tokens, key)
	s.over[key] = true
	s.soon(time.Microsecond, func() {
		if r := s.runs[token]; r != nil && !r.canceled {
			s.fail("service-stop", s.host, "the handler of %s still runs although its call has ended", token)
		}
	})
}

// act makes a call, and another one later.
func (s *serviceApp) act() {
	if s.quiet {
		return
	}
	s.call(engine.Request{Name: workService, Idempotent: s.rng.IntN(2) == 0, Stream: s.rng.IntN(3) == 0, NoWait: s.rng.IntN(4) == 0},
		between(s.rng, 50*time.Millisecond, maxWait), false)
	s.soon(between(s.rng, 20*time.Millisecond, 800*time.Millisecond), s.act)
}

func (s *serviceApp) call(req engine.Request, wait time.Duration, probe bool) {
	s.made++
	c := &simCall{token: fmt.Sprintf("%d/%d/%d", s.n, s.run, s.made), idempotent: req.Idempotent, stream: req.Stream, probe: probe}
	req.Body = []byte(c.token)
	if !req.Idempotent {
		req.Body = append(req.Body, " once"...)
	}
	s.start(req, c, wait)
}

// start begins a call, and cancels it after a timeout.
func (s *serviceApp) start(req engine.Request, c *simCall, wait time.Duration) {
	req.Timeout = wait
	call, err := s.e.Call(req)
	if err != nil {
		s.fail("service-call", s.host, "%v", err)
		return
	}
	call.Ref = c
	s.services.calls++
	s.advance(call)
	s.settle()
	s.soon(wait, func() {
		if !c.ended {
			if stop, send, _ := s.e.GiveUp(call, true); send {
				s.sendOrQueue(stop)
			}
			s.advance(call)
			s.settle()
		}
	})
}

// advance sends a call's pending messages, and consumes the available part of its response.
func (s *serviceApp) advance(call *engine.Call) {
	c := call.Ref.(*simCall)
	for !c.ended {
		if m, ok := s.e.Pull(s.ownTime(), call); ok {
			if head, err := wire.Parse(engine.Magic, m.Data); err == nil {
				s.own[head.Word(0)] = c
			}
			if m.Begins != nil {
				c.unread = nil // the engine has dropped the pieces of an earlier attempt
				c.repeated = c.read
			}
			if !s.sendOrQueue(m) {
				s.e.Unsent(m)
			}
			continue
		}
		if len(c.unread) > 0 && s.rng.IntN(3) > 0 { // the application is slow
			s.soon(between(s.rng, 0, 50*time.Millisecond), func() { s.advance(call) })
			return
		}
		if piece, ok := call.Piece(); ok {
			c.read += len(piece)
			c.unread = c.unread[min(1, len(c.unread)):]
			continue
		}
		answer, err, ended := call.Result()
		if !ended {
			return
		}
		c.ended = true
		s.services.ended++
		switch {
		case err == nil && len(answer) > 0 && !bytes.HasPrefix(answer, []byte("re "+c.token)):
			s.fail("service-answer", s.host, "the answer to %s is wrong: %q", c.token, answer)
		case err != nil && c.probe:
			s.fail("service-reach", s.host, "a call failed after the end of the faults: %v", err)
		}
	}
}

// settle performs the actions that the engine requests.
func (s *serviceApp) settle() {
	for s.failure == nil {
		fx := s.e.Effects()
		if len(fx.Begin)+len(fx.Cancel)+len(fx.Answers)+len(fx.Wake)+len(fx.Replies) == 0 {
			break
		}
		for _, r := range fx.Begin {
			s.begin(r)
		}
		for _, r := range fx.Cancel {
			r.Ref.(*simRun).canceled = true
		}
		for _, m := range fx.Replies {
			s.sendOrQueue(m)
		}
		for _, a := range fx.Answers {
			s.answer(a)
		}
		for _, o := range fx.Wake {
			switch o := o.(type) {
			case *engine.Call:
				s.advance(o)
			case *engine.Answer:
				s.answer(o)
			}
		}
	}
	if next := s.e.Next(); next < s.tickAt {
		s.tickAt = next
		s.soon(next.Sub(s.ownTime()), func() {
			s.tickAt = mono.Never
			s.e.Tick(s.ownTime())
			s.settle()
		})
	}
}

// begin starts a handler, which takes a while and sends some pieces first.
func (s *serviceApp) begin(r *engine.Run) {
	token, once := strings.CutSuffix(string(r.Body), " once")
	x := &simRun{run: r, parts: s.rng.IntN(6)}
	r.Ref = x
	s.runs[string(r.Body)] = x
	if s.services.begun[token]++; once && s.services.begun[token] > 1 {
		s.fail("service-once", s.host, "call %s runs twice, but is not idempotent", token)
	}
	running := 0
	for _, other := range s.runs { // in any order
		if other.run.Name == r.Name {
			running++
		}
	}
	if r.Name == workService && running > 2 {
		s.fail("service-limit", s.host, "%d handlers are running, expected at most 2", running)
	}
	body := string(r.Body)
	s.soon(between(s.rng, 0, 300*time.Millisecond), func() { s.work(x, token, body) })
}

func (s *serviceApp) work(x *simRun, token, body string) {
	if x.parts > 0 && !x.canceled && x.run.Name == workService {
		x.parts--
		if a, err := s.e.Part(x.run, []byte("re "+token+strings.Repeat(".", simPart))); a != nil && err == nil {
			s.answer(a)
			if a.Pending() {
				x.parts++
			}
		}
		s.settle()
		s.soon(between(s.rng, 0, 50*time.Millisecond), func() { s.work(x, token, body) })
		return
	}
	delete(s.runs, body)
	for _, a := range s.e.Finish(s.ownTime(), x.run, []byte("re "+token), nil) {
		s.answer(a)
	}
	s.settle()
}

// probeServices makes every host call a service that all hosts offer and that has free capacity.
func (w *World) probeServices() {
	if !w.sc.Services {
		return
	}
	for _, h := range w.hosts {
		if h.alive && h.talkerApp.layer != nil {
			h.talkerApp.layer.call(engine.Request{Name: probeService}, 3*node.DefaultInterval, true)
		}
	}
	w.run(w.now.Add(3 * node.DefaultInterval))
}

// checkServicesIdle checks, when all is quiet, that no table has an entry.
func (w *World) checkServicesIdle() {
	if !w.sc.Services {
		return
	}
	w.run(w.now.Add(2 * maxWait)) // calls made before the idle phase must finish too
	for _, h := range w.hosts {
		if h.alive && h.talkerApp.layer != nil && !h.talkerApp.layer.e.Idle() {
			w.fail("service-idle", h, "all calls have ended, but the engine still holds state")
		}
	}
}

// sendOrQueue sends a message, after any that are queued for the same peer. It reports whether the peer is connected.
func (s *serviceApp) sendOrQueue(m engine.Message) bool {
	if m.Peer == s.id {
		s.soon(0, func() {
			s.receive(s.id, m.Data)
			s.settle()
		})
		return true
	}
	if s.isLeaving {
		return false
	}
	if len(s.unsent[m.Peer]) > 0 {
		s.unsent[m.Peer] = append(s.unsent[m.Peer], m.Data)
		return true
	}
	err := s.whisperWith(m.Peer, m.Data)
	if err == node.ErrSlowPeer {
		s.unsent[m.Peer] = [][]byte{m.Data}
		s.soon(20*time.Millisecond, func() { s.flushQueued(m.Peer) })
	}
	return err != node.ErrUnknownPeer
}

// flushQueued sends the messages that were held back because a peer's queue was full.
func (s *serviceApp) flushQueued(peer zre.ID) {
	waiting := s.unsent[peer]
	delete(s.unsent, peer)
	for _, data := range waiting {
		s.sendOrQueue(engine.Message{Peer: peer, Data: data})
	}
}

// whisperWith whispers a layer's message, followed by the sequence number that the message checkers need.
func (a *app) whisperWith(to zre.ID, data []byte) error {
	m := history.Message{Life: a.life, N: a.sent + 1, Seq: a.toPeer[to] + 1, To: to}
	err := a.do(&node.WhisperTo{Peer: to, Content: [][]byte{data, m.Append(nil)}})
	if err == nil {
		a.sent = m.N
		a.toPeer[to] = m.Seq
		a.record(&history.Record{Kind: history.Whispered, Node: a.id, Life: a.life, Peer: to, N: m.N, Seq: m.Seq})
	}
	return err
}

// answer sends the pending parts of a response.
func (s *serviceApp) answer(a *engine.Answer) {
	for {
		msg, last, over := a.Next()
		if msg == nil || over {
			return
		}
		m, _ := wire.Parse(engine.Magic, msg)
		if s.over[a.Peer().String()+m.Word(0)] {
			s.fail("service-stop", s.host, "%s is sent for a call that has ended", m.Verb)
		}
		s.sendOrQueue(engine.Message{Peer: a.Peer(), Data: msg})
		if last {
			s.e.Sent(a)
			return
		}
	}
}
