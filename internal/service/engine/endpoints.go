package engine

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Instances announce services, not endpoints, so a call can reach an instance that lacks its
// endpoint, for example during a rolling upgrade. The call then moves on, but only when it is
// certain that no handler ran: a handler can return the same 404, typically from a nested call.

const (
	noEndpointText = "no such endpoint"
	// notRunWord follows the code of a FAIL 404 that the engine sends without running a handler.
	notRunWord = "not-run"
	// probeKey is too short to be valid. An instance checks the endpoint first and the key second, so a CALL
	// with this key reveals whether the endpoint exists, and never runs. Only third-party instances omit notRunWord.
	probeKey = "probe"

	// endpointTimeout is how long a call keeps trying while all instances lack its endpoint. It
	// covers a program that is starting, and offers its endpoints one after the other.
	endpointTimeout = 600 * time.Millisecond
	endpointRetry   = 100 * time.Millisecond
	// missingTTL is how long other calls avoid an instance that lacked their endpoint.
	missingTTL = 5 * time.Second
	// maxMissing limits the names that are remembered for one instance.
	maxMissing = 64
)

func noEndpoint() *Failure { return &Failure{CodeNoEndpoint, noEndpointText} }

func isNoEndpoint(err error) bool {
	f, ok := errors.AsType[*Failure](err)
	return ok && *f == *noEndpoint()
}

// refuseMissing refuses a call of an endpoint that this node's instance lacks, and returns the reason.
func (e *Engine) refuseMissing(from zre.ID, id, key string) error {
	e.reply(from, "FAIL", noEndpointText, refusalWords(nil, key, id, strconv.Itoa(CodeNoEndpoint), notRunWord)...)
	return noEndpoint()
}

// reportsNoEndpoint reports whether an answer claims that the endpoint does not exist.
func reportsNoEndpoint(verb string, m *wire.Message) bool {
	return verb == "FAIL" && m.Word(1) == strconv.Itoa(CodeNoEndpoint) && string(m.Body) == noEndpointText
}

// missedEndpoint handles an answer reporting that the endpoint is missing, and the answer to a
// probe. It reports false for any other answer.
func (e *Engine) missedEndpoint(now mono.Time, c *Call, verb string, m *wire.Message) bool {
	missing := reportsNoEndpoint(verb, m)
	canMove := c.req.To.IsZero() && !c.pace.parts
	switch {
	case c.probing && !missing: // The endpoint exists, so the 404 came from its handler.
		e.failAttempt(c, noEndpoint())
	case !missing || !canMove:
		return false
	case c.probing || m.Word(2) == notRunWord:
		e.skipInstance(now, c)
	default:
		e.probeEndpoint(c)
	}
	return true
}

// probeEndpoint asks the instance whether it has the endpoint. The probe needs a new ID, because
// the instance ignores the old one until it has finished sending its answer.
func (e *Engine) probeEndpoint(c *Call) {
	delete(c.peer.calls, c.id)
	c.id = e.newID()
	c.peer.calls[c.id] = c
	c.probing = true
	head := wire.AppendLine(wire.AppendFirst(nil, Magic, "CALL", c.id, c.req.Name), "key", probeKey)
	e.fx.Replies = append(e.fx.Replies, Message{Peer: c.peer.id, Data: wire.AppendBody(head, nil)})
}

// skipInstance makes a call look for another instance.
func (e *Engine) skipInstance(now mono.Time, c *Call) {
	if c.searchDeadline == 0 {
		c.searchDeadline = c.sentAt.Add(endpointTimeout)
	}
	c.instance.noteMissing(now, c.req.Name)
	c.lacking = append(c.lacking, c.peer.id)
	e.retry(c)
}

// awaitEndpoint fails or delays a call after every instance has reported its endpoint missing.
func (e *Engine) awaitEndpoint(now mono.Time, c *Call) {
	switch {
	case c.req.NoWait || e.stopped || now >= c.searchDeadline:
		e.end(c, noEndpoint())
	case !c.timer.isSet():
		e.timers.set(&c.timer, c.searchDeadline.Min(now.Add(endpointRetry)))
	}
}

// hasTried reports whether an instance has rejected the call since its last pause, or cannot
// receive it at all.
func (c *Call) hasTried(in *instance) bool { return slices.Contains(c.busy, in.id) || c.rulesOut(in) }

// rulesOut reports whether a free slot at an instance would be of no use to the call.
func (c *Call) rulesOut(in *instance) bool {
	return c.earlierAt(in.id) != nil || slices.Contains(c.lacking, in.id) || slices.Contains(c.tooSmall, in.id)
}

func (in *instance) noteMissing(now mono.Time, name string) {
	if in.missing == nil || len(in.missing) >= maxMissing {
		in.missing = map[string]mono.Time{} // Forgetting only costs a round trip.
	}
	in.missing[name] = now.Add(missingTTL)
}

// lacks reports whether the instance recently lacked an endpoint.
func (in *instance) lacks(now mono.Time, name string) bool { return now < in.missing[name] }
