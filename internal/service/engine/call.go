package engine

import (
	"container/list"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Request describes a call to make.
type Request struct {
	Name       string // service or service.endpoint
	Body       []byte
	Lines      []byte        // the application's lines, as wire.AppendLine writes them
	Key        string        // idempotency key, which deduplicates retries
	Timeout    time.Duration // sent to the instance; 0: none
	To         zre.ID        // the instance that must receive the call; zero for any
	ToKey      curve.Key     // the key that the instance must authenticate with; zero for any
	Idempotent bool          // the call may run twice, so it is retried if its instance exits or falls silent
	NoWait     bool          // fail immediately if there is no instance, or if all are busy
	Stream     bool          // the response is read piece by piece instead of being buffered
	IsNested   bool          // a handler or a closing layer of this node makes the call
}

// Call is a call in progress.
type Call struct {
	Ref      any // for the driver's use
	req      Request
	name     string // name of the service
	number   uint64
	phase    callPhase
	inDoubt  bool // an instance that has exited may have run it
	stop     bool // STOP is to be sent
	timedOut bool // its caller has given up because of req.Timeout
	err      error

	isKeyUnknown bool // a former instance has reported that it does not know the key
	isDeclined   bool // a handler has refused it, and its instance does not know the key

	attempt // the current or last one
	hedging
	queuing
	holding

	busy           []zre.ID // instances that refused it since the last pause
	tooSmall       []zre.ID // instances whose message size limit the request exceeds
	backoff        time.Duration
	denial         *Failure      // why the connected instances are not allowed to serve it
	denialDeadline mono.Time     // when it fails for that reason
	service        *service      // while it waits for an instance
	element        *list.Element // its place in service.waiting
	timer          timer
	deadline       mono.Time // end of req.Timeout, counted from the first Pull

	lacking        []zre.ID  // instances that lacked the endpoint since the last pause
	searchDeadline mono.Time // when it fails if all instances lack the endpoint; 0 until one does

	pieces []piece
	output *output // nil unless the call is streamed and idempotent
}

// attempt is the state of a call at one instance.
type attempt struct {
	id       string
	instance *instance
	peer     *peer
	sentTo   zre.ID
	sentAt   mono.Time // when the CALL was sent
	lost     bool      // the instance has exited
	probing  bool      // the answer in flight is that of probeEndpoint

	window     int64 // maximum outstanding credit
	share      int64 // the part of the window that counts against Limits.PeerCredit
	creditLeft int64 // credit that the instance has left
	taken      int64 // bytes taken since the last MORE
	pace       pace
	answer     []byte
}

type piece struct {
	body []byte
	size int64 // bytes of its message
}

type callPhase uint8

const (
	callWaiting callPhase = iota // it waits for an instance, or until busy ones are asked again
	callSent
	callEnded
)

func (*Call) owner() {}

// Instance returns the instance to which the call was last sent, or zero if it was never sent.
func (c *Call) Instance() zre.ID { return c.sentTo }

// Call starts a call. The driver fetches its messages with Pull until Result reports that it has
// finished.
func (e *Engine) Call(req Request) (*Call, error) {
	name, _, ok := Split(req.Name)
	switch {
	case !ok:
		return nil, fmt.Errorf("service name %q: expected 1 to 64 letters, digits, - and _, optionally followed by a dot and an endpoint name", req.Name)
	case len(req.Body) > e.cfg.Limits.Message:
		const form = "the request is %d bytes, and the limit is %d: send large data as a file"
		return nil, &Failure{CodeTooLarge, fmt.Sprintf(form, len(req.Body), e.cfg.Limits.Message)}
	case len(req.Lines) > wire.MaxHead/2:
		return nil, fmt.Errorf("the header lines of the request total %d bytes, and the limit is %d", len(req.Lines), wire.MaxHead/2)
	}
	c := takeSpare(&e.spare.calls)
	c.req = req
	c.name = name
	c.backoff = busyBackoff.First
	c.id = e.newID()
	if naming.IsUpkeepCall(req.Name, req.Body) {
		c.id = naming.UpkeepID + c.id
	}
	c.number = e.calls
	c.timer.owner = c
	if req.Stream && req.Idempotent {
		c.output = newOutput()
	}
	return c, nil
}

// newID returns an ID that no call has used.
func (e *Engine) newID() string {
	e.calls++
	return string(strconv.AppendUint(append(make([]byte, 0, maxID), e.idPrefix...), e.calls, 10))
}

// wait begins to wait for an instance.
func (e *Engine) wait(c *Call) {
	c.phase = callWaiting
	c.lost = false
	c.probing = false
	c.instance = nil
	c.peer = nil
	c.answer = nil
}

// Pull returns the next message of a call, if there is one to be sent now.
func (e *Engine) Pull(now mono.Time, c *Call) (m Message, ok bool) {
	e.now = now
	if c.deadline == 0 {
		c.deadline = now.Add(c.req.Timeout)
	}
	if c.phase == callSent && c.lost {
		e.afterExit(c)
	}
	switch {
	case c.phase == callWaiting && c.isHedged() && !e.settleHedge(c):
		e.leaveLines(c, nil)
	case c.phase == callWaiting:
		return e.choose(now, c)
	case c.stop:
		c.stop = false
		return NewMessage(c.peer.id, c.id, encode("STOP", nil, c.id)), true
	case c.phase == callSent && c.owesCredit():
		return e.more(now, c), true
	}
	for _, a := range c.earlier {
		if a.owesCredit() {
			return e.more(now, a), true
		}
	}
	return Message{}, false
}

func (c *Call) owesCredit() bool { return c.taken >= max(1, c.window/2) }

// more returns the MORE for an attempt.
func (e *Engine) more(now mono.Time, c *Call) Message {
	return NewMessage(c.peer.id, c.id, encode("MORE", nil, c.id, strconv.FormatInt(e.grant(now, c), 10)))
}

// attemptOf returns the attempt that m begins, or nil if it is no longer in flight.
func attemptOf(m Message) *Call {
	c := m.Begins
	switch {
	case c == nil:
		return nil
	case c.phase == callSent && c.peer.id == m.Peer:
		return c
	}
	return c.earlierAt(m.Peer)
}

// Unsent reports that a message could not be sent. If it was the first message of a call, the call
// may go to another instance. If it was a PART, its credit is returned.
func (e *Engine) Unsent(m Message) {
	head, err := wire.Parse(Magic, m.Data)
	if c := attemptOf(m); c != nil {
		// After Recycle, m.Begins can be another call, which must not be sent twice.
		isOtherCall := err == nil && string(head.ID()) != c.id
		if !isOtherCall {
			e.refused(c)
		}
	}
	if p := e.peers[m.Peer]; p != nil && err == nil && string(head.Verb) == "PART" {
		if a := p.answers[string(head.ID())]; a != nil {
			a.credit += int64(len(m.Data))
		}
	}
}

// refused makes a rejected call try another instance.
func (e *Engine) refused(c *Call) {
	c.busy = append(c.busy, c.peer.id)
	c.searchDeadline = 0 // A busy instance may have the endpoint.
	if c.parent == nil {
		e.queueRefused(c.instance, c)
	}
	e.retry(c)
}

// retry undoes an attempt that has not run.
func (e *Engine) retry(c *Call) {
	if c.parent != nil {
		e.dropEarlier(c)
		return
	}
	e.release(c)
	e.affinities.refused(c)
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
	if c.output != nil {
		c.output.add(p.body)
	}
	return p.body, true
}

// Waits returns why the call is waiting for an instance: ErrBusy, a Failure with CodeNoEndpoint, or
// an error that matches ErrNoInstance. It returns nil if the call has been sent to an instance, or
// has finished.
func (c *Call) Waits() error {
	switch {
	case c.phase != callWaiting || c.isHedged():
		return nil
	case c.isHeld():
		return ErrBusy
	case c.denial != nil:
		return c.denial
	case !c.waitsForSlot() && len(c.lacking) > 0:
		return noEndpoint()
	case c.waitsForSlot() || c.backoff > busyBackoff.First:
		return ErrBusy
	}
	return ErrNoInstance
}

// GiveUp cancels a call whose caller has stopped waiting, and reports what is known about its
// outcome. If late is set, the call timed out, and its instance gets only occasional calls until it answers
// one. Call Tick first, because that penalty starts at the latest time that the engine knows.
func (e *Engine) GiveUp(c *Call, late bool) (stop Message, send bool, why error) {
	why = c.Waits()
	switch {
	case c.failure != nil:
		why = fmt.Errorf("%w; another attempt has failed: %v", ErrInDoubt, c.failure)
	case c.phase == callSent || c.isHedged():
		why = ErrInDoubt
	}
	c.timedOut = late && c.req.Timeout > 0
	if c.phase == callSent {
		send = !c.lost
		stop = NewMessage(c.peer.id, c.id, encode("STOP", nil, c.stopWords()...))
		if late {
			c.instance.penalty.timedOut(e.now)
		}
		e.passSlot(c)
	}
	e.end(c, why)
	return stop, send, c.err
}

// stopWords returns the arguments of the STOP for an attempt.
func (c *Call) stopWords() []string {
	if c.root().timedOut {
		return []string{c.id, timeoutWord}
	}
	return []string{c.id}
}

// expired ends the backoff, after which busy instances are retried.
func (c *Call) expired(e *Engine, _ mono.Time) {
	c.busy = c.busy[:0]
	c.lacking = c.lacking[:0]
	e.retryLines(c)
	e.fx.Wake = append(e.fx.Wake, c)
}

func (e *Engine) leaveWaiting(c *Call) {
	e.leaveLines(c, nil)
	if c.element != nil {
		c.service.waiting.Remove(c.element)
		c.element = nil
		e.forgetService(c.service)
	}
}

// release removes a call from its instance's count of calls in progress.
func (e *Engine) release(c *Call) {
	e.timers.set(&c.timer, mono.Never)
	if c.peer.calls[c.id] != c {
		return
	}
	delete(c.peer.calls, c.id)
	c.instance.calls--
	c.peer.credit -= c.share
	c.peer.extra -= c.pace.extra
}

// end finishes a call. If an earlier attempt may have run, the error does not claim that the call has not run.
func (e *Engine) end(c *Call, err error) {
	if c.phase == callEnded {
		return
	}
	mayHaveRun := c.inDoubt || len(c.earlier) > 0
	e.cancelEarlier(c)
	if mayHaveRun && deniesRun(err) {
		err = fmt.Errorf("%w; the call was not retried: %v", ErrInDoubt, err)
	}
	if c.phase == callSent {
		e.release(c)
	}
	e.timers.set(&c.timer, mono.Never)
	e.leaveWaiting(c)
	e.leaveBurst(c)
	c.phase = callEnded
	c.err = err
	e.fx.Wake = append(e.fx.Wake, c)
}

// deniesRun reports whether err guarantees that the call has not run.
func deniesRun(err error) bool {
	return errors.Is(err, ErrBusy) || err == ErrNoInstance || isRefusal(err) || isNoEndpoint(err)
}

// instanceExited records that no answer will come. Whether the call may have run is decided at the
// next Pull, because it may never have been sent.
func (e *Engine) instanceExited(c *Call) {
	if c.parent != nil {
		c.parent.inDoubt = true
		e.dropEarlier(c)
		return
	}
	e.release(c)
	c.lost = true
	e.fx.Wake = append(e.fx.Wake, c)
}

// afterExit retries an idempotent call whose instance has exited, and fails any other call.
func (e *Engine) afterExit(c *Call) {
	if !c.req.Idempotent {
		e.end(c, ErrInDoubt)
		return
	}
	c.inDoubt = true
	c.pieces = nil
	if c.output != nil {
		c.output.repeat()
	}
	e.wait(c)
}
