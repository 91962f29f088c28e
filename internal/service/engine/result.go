package engine

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
)

var (
	errOverCredit  = errors.New("the instance exceeded its flow control window")
	errOtherAnswer = fmt.Errorf("%w; the call was retried, and the new answer differs from the part already received", ErrInDoubt)
)

// answered handles an answer to a call from the instance that has it.
func (e *Engine) answered(now mono.Time, c *Call, verb string, m *wire.Message, size int) {
	if verb != "BUSY" && e.dropDeniedInstance(c) {
		return
	}
	if isTimeout(verb, m) {
		c.instance.penalty.timedOut(now)
	} else if verb != "BUSY" { // An instance whose handlers hang is busy too.
		c.instance.penalty = penalty{}
	}
	if e.missedKey(c, m) || e.missedEndpoint(now, c, verb, m) {
		return
	}
	switch verb {
	case "BUSY":
		if c.pace.parts {
			e.failAttempt(c, busyTooLate)
		} else {
			e.refused(c)
		}
	case "FAIL":
		code, err := strconv.Atoi(m.Word(1))
		if err != nil || code < 400 || code > 599 {
			code = CodeFailed
		}
		f := &Failure{code, string(m.Body[:min(len(m.Body), maxText)])}
		if f.Is(ErrNoInstance) && e.hasAlternative(c) { // The instance has newer rules.
			e.refused(c)
			return
		}
		e.passSlot(c)
		if code >= CodeFailed && code != codeNoAnswer {
			e.affinities.forget(c.affinityKey())
		}
		if m.Word(2) == closingWord {
			e.interrupted(c, f)
			return
		}
		e.failAttempt(c, f)
	case "PART":
		if c.creditLeft <= 0 || size > maxPart+wire.MaxHead {
			e.reject(c, errOverCredit)
			return
		}
		if c.req.Stream {
			c = e.commit(c)
		}
		c.creditLeft -= int64(size)
		c.pace.arrived(now, c.sentAt)
		e.take(c, m.Body, size)
	case "DONE":
		c = e.commit(c)
		e.passSlot(c)
		e.take(c, m.Body, size)
		if c.output.repeating() {
			e.end(c, errOtherAnswer)
			return
		}
		e.end(c, nil)
	}
}

func isTimeout(verb string, m *wire.Message) bool {
	return verb == "FAIL" && m.Word(1) == strconv.Itoa(CodeTimeout)
}

// reject fails an attempt whose answer is unusable, and notifies its instance.
func (e *Engine) reject(c *Call, err error) {
	c.stop = true
	e.failAttempt(c, err)
}

// take adds a piece to the answer, or rejects the call. size is that of the whole message.
func (e *Engine) take(c *Call, body []byte, size int) {
	if c.output.repeating() {
		rest, same := c.output.skip(body)
		if !same {
			e.reject(c, errOtherAnswer)
			return
		}
		if len(rest) == 0 {
			e.consume(c, size)
			return
		}
		body = rest
	}
	switch {
	case len(c.answer)+len(body) > e.answerLimit(c):
		e.reject(c, tooLarge)
	case c.req.Stream:
		c.pieces = append(c.pieces, piece{body, int64(size)})
		e.fx.Wake = append(e.fx.Wake, c)
	case c.answer == nil:
		c.answer = body // This is usually the whole answer.
		e.consume(c, size)
	default:
		c.answer = append(c.answer, body...)
		e.consume(c, size)
	}
}

// answerLimit returns the maximum size of an answer that is buffered. Any member can offer the
// endpoints that describe a service, and programs decode the answers of all instances.
func (e *Engine) answerLimit(c *Call) int {
	switch c.req.Name[len(c.name):] {
	case ".$ping", ".$info", ".$stats":
		return min(e.cfg.Limits.Message, maxDescription)
	}
	return e.cfg.Limits.Message
}

// consume frees the credit of a message that the application need not take.
func (e *Engine) consume(c *Call, size int) {
	c.taken += int64(size)
	if c.taken >= c.window/2 {
		e.wake(c)
	}
}
