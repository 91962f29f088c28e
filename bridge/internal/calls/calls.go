package calls

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
)

// maxStops limits the STOPs that are queued while disconnected.
const maxStops = 4096

// Request is a call of this mesh to an imported service.
type Request struct {
	Name    string
	Body    []byte
	Key     string
	Timeout string // the line of the call, in milliseconds; "" without one
	Crossed bool   // It arrived through a bridge.
}

// Call is a request in flight to another site.
type Call struct {
	Ref any // for the driver's use
	Request

	service  *imported
	number   uint64 // number of the latest attempt
	id       string // ID of that attempt, and the subject of its answers
	route    route
	refusals []string // subjects on which the call was refused

	progressAt, checkedAt mono.Time
	checkedUpTo           uint64 // the number of the latest call before the check

	credit   int64
	received int64 // bytes of the answer
	pieces   [][]byte

	ended  bool
	answer []byte
	err    error
}

// Call begins a call. The driver reads its chunks until it has a Result, and is woken for both.
func (e *Engine) Call(now mono.Time, req Request, ref any) *Call {
	service, _, _ := engine.Split(req.Name)
	c := &Call{Ref: ref, Request: req, service: e.imported(service)}
	c.service.running++
	if req.Crossed {
		e.end(now, c, nil, engine.ErrBusy) // This prevents forwarding loops.
	} else {
		e.attempt(now, c)
	}
	return c
}

// Piece returns the next piece of the answer, if there is one. The driver calls Taken when the
// caller has it.
func (c *Call) Piece() ([]byte, bool) {
	if len(c.pieces) == 0 {
		return nil, false
	}
	piece := c.pieces[0]
	c.pieces[0] = nil
	c.pieces = c.pieces[1:]
	return piece, true
}

// Result returns the last piece of the answer once the call has ended. The error is
// engine.ErrBusy if the call has not begun anywhere, and otherwise a *engine.Failure.
func (c *Call) Result() (answer []byte, ended bool, err error) { return c.answer, c.ended, c.err }

// Taken gives the other site credit for a piece of the given size.
func (e *Engine) Taken(now mono.Time, c *Call, size int) {
	if c.ended {
		return
	}
	c.credit += int64(size)
	c.progressAt = now
	e.fx.Publish = append(e.fx.Publish, newMessage(e.controlSubject(c), "MORE", c.id, strconv.Itoa(size)))
}

// Abandon cancels a call whose caller has stopped waiting, with or without a timeout.
func (e *Engine) Abandon(now mono.Time, c *Call, timedOut bool) {
	if !c.ended {
		e.stop(c, timedOut)
		e.end(now, c, nil, inDoubt("the caller canceled the call"))
	}
}

// attempt sends a call that has not begun anywhere.
func (e *Engine) attempt(now mono.Time, c *Call) {
	delete(e.calls, c.number)
	c.route = route{}
	to, found := e.choose(c)
	if !found || !e.wantsImport(c.service) {
		e.end(now, c, nil, engine.ErrBusy)
		return
	}
	e.count++
	c.number = e.count
	c.id = e.replySubject("call", c.service.name, c.number)
	m := newMessage(to.subject, "CALL", c.id, c.Name)
	m.Reply = c.id
	m.setNumber(creditHeader, Credit)
	m.set(siteHeader, e.site)
	if c.Timeout != "" {
		m.set(timeoutHeader, c.Timeout)
	}
	if c.Key != "" {
		m.set(keyHeader, c.Key)
	}
	if room := e.room(&m); len(c.Body) > room {
		e.end(now, c, nil, tooLarge("request", len(c.Body), room))
		return
	}
	m.Data = c.Body
	c.route = to
	c.credit = Credit
	c.progressAt = now
	e.calls[c.number] = c
	e.fx.Publish = append(e.fx.Publish, m)
}

// answer handles a message on the subject of a call. c is nil if the call has ended.
func (e *Engine) answer(now mono.Time, in *imported, c *Call, m *Message) {
	verb, id, _ := m.head()
	switch {
	case c == nil && verb == "CHECK":
		e.fx.Publish = append(e.fx.Publish, newMessage(e.controlSubjectOf(in.name), "STOP", id))
	case c == nil, verb == "CHECK":
	case verb == "BUSY" || m.noResponders():
		e.refused(now, c, m)
	case verb != "PART" && m.reportsFailure():
		e.end(now, c, nil, failureOf(m))
	case !c.continues(m):
		e.failInDoubt(now, c, inDoubt("a chunk of the answer was lost between the sites"))
	case verb != "PART":
		e.end(now, c, m.Data, nil)
	case c.credit <= 0:
		e.failInDoubt(now, c, inDoubt("the other site exceeded its flow control window"))
	case len(m.Data) > 0:
		c.credit -= int64(len(m.Data))
		c.received += int64(len(m.Data))
		c.progressAt = now
		c.pieces = append(c.pieces, m.Data)
		e.fx.Wake = append(e.fx.Wake, c.Ref)
	}
}

// reportsFailure reports whether m has an error code or an error text.
func (m *Message) reportsFailure() bool { return m.get(codeHeader) != "" || m.get(errorHeader) != "" }

// continues reports whether no chunk is missing before m, according to its sender.
func (c *Call) continues(m *Message) bool {
	offset, err := m.number(offsetHeader)
	isNext := err == nil && offset == c.received
	return m.get(offsetHeader) == "" || isNext
}

// refused retries a refused call on another route.
func (e *Engine) refused(now mono.Time, c *Call, m *Message) {
	if c.received > 0 {
		e.failInDoubt(now, c, inDoubt("the other site rejected the call after it had started to respond"))
		return
	}
	if m.noResponders() {
		c.service.missRoute(c.route.subject)
	}
	c.refusals = append(c.refusals, c.route.subject)
	e.attempt(now, c)
}

// failureOf reads a failure, which may come from a NATS program.
func failureOf(m *Message) error {
	code, err := strconv.Atoi(m.get(codeHeader))
	if err != nil || code < 400 || code > 599 {
		code = engine.CodeFailed
	}
	text := m.get(errorHeader)
	if verb, _, _ := m.head(); verb == "FAIL" && len(m.Data) > 0 {
		text = string(m.Data) // Unlike the header, it has the line breaks.
	}
	return &engine.Failure{Code: code, Text: text}
}

// checkCalls probes idle calls. The other bridge answers if it does not have the call, and the
// server answers if that bridge is gone. This avoids having to guess a timeout.
func (e *Engine) checkCalls(now mono.Time) {
	silent := slices.DeleteFunc(inOrder(e.calls), func(c *Call) bool {
		return !c.route.isDirect() || now.Sub(c.progressAt) < pollInterval
	})
	slices.SortStableFunc(silent, func(a, b *Call) int { return cmp.Compare(a.checkedAt, b.checkedAt) })
	for _, c := range silent[:min(len(silent), maxChecks)] {
		c.checkedUpTo = e.count
		c.checkedAt = now
		m := newMessage(c.route.subject, "CHECK", c.id)
		m.Reply = e.replySubject("check", c.service.name, c.number)
		e.fx.Publish = append(e.fx.Publish, m)
	}
}

// checked handles the answer to a check of c.
func (e *Engine) checked(now mono.Time, c *Call, m *Message) {
	if !m.noResponders() {
		e.end(now, c, nil, failureOf(m))
		return
	}
	c.service.missRoute(c.route.subject)
	for _, other := range inOrder(e.calls) {
		// Later calls get their own response from the server.
		if other.route == c.route && other.number <= c.checkedUpTo {
			e.failInDoubt(now, other, inDoubt("the bridge of the other site is gone"))
		}
	}
}

// failInDoubt fails a call whose answer cannot arrive. One with a key continues at the other site,
// because its caller may retry it.
func (e *Engine) failInDoubt(now mono.Time, c *Call, failure error) {
	if c.Key == "" {
		e.stop(c, false)
	}
	e.end(now, c, nil, failure)
}

// timeoutWord follows the ID in the STOP of a caller that has timed out.
const timeoutWord = "timeout"

// stop cancels a call at the other site, now or after reconnecting.
func (e *Engine) stop(c *Call, timedOut bool) {
	m := newMessage(e.controlSubject(c), "STOP", c.id)
	if timedOut {
		m = newMessage(m.Subject, "STOP", c.id, timeoutWord)
	}
	if e.link {
		e.fx.Publish = append(e.fx.Publish, m)
	} else if len(e.stops) < maxStops {
		e.stops = append(e.stops, m)
	}
}

// controlSubject returns the subject for STOP and MORE. On a direct subject, they cannot overtake
// their call.
func (e *Engine) controlSubject(c *Call) string {
	if c.route.isDirect() {
		return c.route.subject
	}
	return e.controlSubjectOf(c.service.name)
}

func (e *Engine) end(now mono.Time, c *Call, answer []byte, err error) {
	if c.Key != "" && c.route.isDirect() {
		e.keySites.add(now, c.Name, c.Key, c.route.site)
	}
	delete(e.calls, c.number)
	c.service.running--
	c.ended = true
	c.answer = answer
	c.err = err
	e.fx.Wake = append(e.fx.Wake, c.Ref)
}
