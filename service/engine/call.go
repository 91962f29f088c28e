package engine

import (
	"container/list"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Request is what a caller asks for.
type Request struct {
	Name       string // service or service.endpoint
	Body       []byte
	Lines      []byte        // of the application, as wire.AppendLine writes them
	Key        string        // makes repetitions one call
	Timeout    time.Duration // told to the instance; 0: none
	To         zre.ID        // the only instance that will do; zero: any
	Idempotent bool          // may run twice: it is sent again after an exit
	NoWait     bool          // fails at once if nobody is there, or all are busy
	Stream     bool          // pieces are taken one by one; otherwise the answer is gathered
}

// Call is a call under way.
type Call struct {
	Ref    any // the driver's
	req    Request
	name   string // of the service
	id     string
	number uint64
	phase  callPhase
	lost   bool // the instance has exited
	stop   bool // STOP is to be sent
	err    error

	at      *instance
	peer    *peer
	sentTo  zre.ID
	busy    []zre.ID // instances that refused it since the last pause
	backoff time.Duration
	service *service      // while it waits for an instance
	element *list.Element // in service.waiting
	timer   timer

	window int64 // credit that is under way at most
	left   int64 // of the credit
	taken  int64 // since the last MORE
	pace   pace
	answer []byte
	pieces []piece
	began  bool // a piece of the answer was taken
}

type piece struct {
	body []byte
	size int64 // of its message
}

type callPhase uint8

const (
	callWaiting callPhase = iota // for an instance, or until busy ones are asked again
	callSent
	callEnded
)

func (*Call) owner() {}

// Instance returns the instance to which the call was sent last; zero if to none.
func (c *Call) Instance() zre.ID { return c.sentTo }

// Call begins a call. The driver pulls its messages with Pull until Result has the end.
func (e *Engine) Call(req Request) (*Call, error) {
	name, _, ok := Split(req.Name)
	switch {
	case !ok:
		return nil, fmt.Errorf("service name %q: want 1 to 64 letters, digits, - and _, and perhaps a dot and an endpoint", req.Name)
	case len(req.Body) > e.cfg.Limits.Message:
		return nil, &Failure{CodeTooLarge, fmt.Sprintf("a request has %d bytes, and at most %d are accepted: send large data as a file", len(req.Body), e.cfg.Limits.Message)}
	case len(req.Lines) > wire.MaxHead/2:
		return nil, fmt.Errorf("the lines of a request have %d bytes: want at most %d", len(req.Lines), wire.MaxHead/2)
	}
	e.calls++
	c := &Call{req: req, name: name, number: e.calls, backoff: firstBackoff}
	c.id = string(strconv.AppendUint(append(make([]byte, 0, maxID), e.idPrefix...), c.number, 10))
	c.timer.owner = c
	e.wait(c)
	return c, nil
}

// wait begins to wait for an instance.
func (e *Engine) wait(c *Call) {
	c.phase, c.lost, c.at, c.peer, c.answer = callWaiting, false, nil, nil, nil
}

// Pull returns the next message of a call, if there is one to be sent now.
func (e *Engine) Pull(now mono.Time, c *Call) (m Message, ok bool) {
	if c.phase == callSent && c.lost {
		e.afterExit(c)
	}
	switch {
	case c.phase == callWaiting:
		return e.choose(now, c)
	case c.stop:
		c.stop = false
		return Message{Peer: c.peer.id, Data: encode("STOP", nil, c.id)}, true
	case c.phase == callSent && c.window > 0 && c.taken >= c.window/2:
		n := e.grant(now, c)
		return Message{Peer: c.peer.id, Data: encode("MORE", nil, c.id, strconv.FormatInt(n, 10))}, true
	}
	return Message{}, false
}

// Unsent tells that a message could not be sent. If it begins a call, another instance may
// have that. If it is a PART, its credit is free again.
func (e *Engine) Unsent(m Message) {
	if c := m.Begins; c != nil && c.phase == callSent && c.peer.id == m.Peer {
		e.refused(c)
	}
	part, err := wire.Parse(Magic, m.Data)
	if p := e.peers[m.Peer]; p != nil && err == nil && string(part.Verb) == "PART" {
		if a := p.answers[string(part.ID())]; a != nil {
			a.credit += int64(len(m.Data))
		}
	}
}

// refused has a call look for another instance.
func (e *Engine) refused(c *Call) {
	e.release(c)
	c.busy = append(c.busy, c.peer.id)
	e.wait(c)
	e.fx.Wake = append(e.fx.Wake, c)
}

// Result returns the answer once the call has ended.
func (c *Call) Result() (answer []byte, err error, ended bool) {
	return c.answer, c.err, c.phase == callEnded
}

// Piece returns the next piece of a streamed answer, if there is one.
func (c *Call) Piece() ([]byte, bool) {
	if len(c.pieces) == 0 {
		return nil, false
	}
	p := c.pieces[0]
	c.pieces[0] = piece{}
	c.pieces = c.pieces[1:]
	c.taken += p.size
	c.began = true
	return p.body, true
}

// GiveUp ends a call whose caller does not wait anymore, and says what is known about
// it. If late is set, its time was up, and other instances are preferred until this one
// answers.
func (e *Engine) GiveUp(c *Call, late bool) (stop Message, send bool, why error) {
	switch {
	case c.phase == callSent:
		why, send = ErrInDoubt, !c.lost
		stop = Message{Peer: c.peer.id, Data: encode("STOP", nil, c.id)}
		c.at.late = c.at.late || late
	case len(c.busy) > 0 || c.backoff > firstBackoff:
		why = ErrBusy
	default:
		why = ErrNoInstance
	}
	e.end(c, why)
	return stop, send, why
}

// expired ends a pause after which busy instances are asked again, or the time in which
// small answers come without credit.
func (c *Call) expired(e *Engine, _ mono.Time) {
	if c.phase == callWaiting {
		c.busy = c.busy[:0]
		e.fx.Wake = append(e.fx.Wake, c)
		return
	}
	c.peer.hungry = append(c.peer.hungry, c)
	e.feed(c.peer)
}

// feed gives credit to calls that wait for it, as far as there is any.
func (e *Engine) feed(p *peer) {
	for len(p.hungry) > 0 && p.credit+e.cfg.Limits.Credit <= e.cfg.Limits.PeerCredit {
		c := p.hungry[0]
		p.hungry = p.hungry[1:]
		p.credit += e.cfg.Limits.Credit
		c.window = e.cfg.Limits.Credit
		c.taken = c.window // Pull makes it a MORE
		e.fx.Wake = append(e.fx.Wake, c)
	}
}

func (e *Engine) leaveWaiting(c *Call) {
	if c.element != nil {
		c.service.waiting.Remove(c.element)
		c.element = nil
		e.forgetService(c.service)
	}
}

// release forgets that a call is under way at its instance.
func (e *Engine) release(c *Call) {
	e.timers.set(&c.timer, mono.Never)
	if c.peer.calls[c.id] != c {
		return
	}
	delete(c.peer.calls, c.id)
	c.at.calls--
	c.peer.credit -= c.window - c.pace.extra
	c.peer.extra -= c.pace.extra
	c.peer.hungry = slices.DeleteFunc(c.peer.hungry, func(other *Call) bool { return other == c })
	e.feed(c.peer)
}

func (e *Engine) end(c *Call, err error) {
	if c.phase == callEnded {
		return
	}
	if c.phase == callSent {
		e.release(c)
	}
	e.timers.set(&c.timer, mono.Never)
	e.leaveWaiting(c)
	c.phase, c.err = callEnded, err
	e.fx.Wake = append(e.fx.Wake, c)
}

// instanceExited notes that no answer will come. Whether the call may have run is known
// when its owner pulls again: perhaps it was never sent.
func (e *Engine) instanceExited(_ mono.Time, c *Call) {
	e.release(c)
	c.lost = true
	e.fx.Wake = append(e.fx.Wake, c)
}

func (e *Engine) afterExit(c *Call) {
	if c.req.Idempotent && !c.began {
		c.pieces = nil
		e.wait(c)
		return
	}
	e.end(c, ErrInDoubt)
}

// answered takes an answer to a call from the instance that has it.
func (e *Engine) answered(now mono.Time, c *Call, verb string, m *wire.Message, size int) {
	c.at.late = false
	switch verb {
	case "BUSY":
		e.refused(c)
	case "FAIL":
		code, err := strconv.Atoi(m.Word(1))
		if err != nil || code < 400 || code > 599 {
			code = CodeFailed
		}
		e.end(c, &Failure{code, string(m.Body[:min(len(m.Body), maxText)])})
	case "PART":
		if c.left <= 0 || size > maxPart+wire.MaxHead {
			c.stop = true
			e.end(c, errOverCredit)
			return
		}
		c.left -= int64(size)
		c.pace.arrived(now)
		e.take(c, m.Body, size)
	case "DONE":
		if e.take(c, m.Body, size) {
			e.end(c, nil)
		}
	}
}

var errOverCredit = errors.New("the instance sent more than it was allowed to")

// take adds a piece to the answer; false if it became too large.
func (e *Engine) take(c *Call, body []byte, size int) bool {
	switch {
	case len(c.answer)+len(body) > e.cfg.Limits.Message:
		c.stop = true
		e.end(c, tooLarge)
		return false
	case c.req.Stream:
		c.pieces = append(c.pieces, piece{body, int64(size)})
		e.fx.Wake = append(e.fx.Wake, c)
		return true
	case c.answer == nil:
		c.answer = body // the whole, usually
	default:
		c.answer = append(c.answer, body...)
	}
	if c.taken += int64(size); c.taken >= c.window/2 {
		e.fx.Wake = append(e.fx.Wake, c)
	}
	return true
}
