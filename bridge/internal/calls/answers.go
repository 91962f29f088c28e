package calls

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
)

const (
	partSize   = 512 << 10            // larger pieces are split
	lingerTime = 2 * time.Millisecond // a piece waits this long for the end of the answer, which saves a message

	codeInDoubt = 502
	codeBusy    = 503
)

// ErrBridgeClosed is the failure of a call that was in progress when this bridge closed.
var ErrBridgeClosed = naming.Interrupted(inDoubt("the bridge was closed"))

// inDoubt returns the failure of a call whose outcome is unknown.
func inDoubt(why string) error {
	return &engine.Failure{Code: codeInDoubt, Text: why + ": the call may have run"}
}

func deadlinePassed() error {
	return &engine.Failure{Code: engine.CodeTimeout, Text: "the deadline has passed"}
}

func tooLarge(what string, size, most int) error {
	text := fmt.Sprintf("the %s is %d bytes, but the max_payload of the NATS server leaves room for only %d", what, size, max(most, 0))
	return &engine.Failure{Code: engine.CodeTooLarge, Text: text}
}

// Full reports whether the driver has to wait for Effects.Wake before it calls Output again.
func (r *Run) Full() bool { return len(r.pieces) > 1 }

// Output accepts a chunk of the answer. A run that does not stream has only one.
func (e *Engine) Output(now mono.Time, r *Run, piece []byte) {
	if r.finished {
		return
	}
	r.produced = true
	r.progressAt = now
	if len(piece) == 0 {
		return
	}
	r.pieces = append(r.pieces, piece)
	if !r.Streams {
		return
	}
	e.stopLingering(r)
	r.linger = now.Add(lingerTime)
	e.runs.lingering = append(e.runs.lingering, r)
	e.pump(now, r)
}

func (e *Engine) stopLingering(r *Run) {
	e.runs.lingering = slices.DeleteFunc(e.runs.lingering, func(other *Run) bool { return other == r })
}

func (e *Engine) endLingering(now mono.Time) {
	for len(e.runs.lingering) > 0 && e.runs.lingering[0].linger <= now {
		r := e.runs.lingering[0]
		e.stopLingering(r)
		e.pump(now, r)
	}
}

// Finish accepts the result of the call in this mesh.
func (e *Engine) Finish(now mono.Time, r *Run, err error) {
	if r.finished {
		return
	}
	result := verdict(err, r.produced)
	// The key stays with an instance that is only full, because other bridges would send a retry there.
	isUnwanted := errors.Is(err, engine.ErrNoInstance) || errors.Is(err, engine.ErrDeclined)
	if r.Key != "" && isUnwanted {
		r.refusedBy = append(r.refusedBy, r.To)
		r.To = e.instanceOfKey(r)
		if errors.Is(result, engine.ErrBusy) && !r.To.IsZero() {
			e.fx.Begin = append(e.fx.Begin, r)
			return
		}
	}
	e.stopLingering(r)
	r.finished = true
	r.progressAt = now
	r.err = result
	r.endpoint.Time += now.Sub(r.began)
	e.pump(now, r)
}

// verdict converts an error to the response for the other site. The response is BUSY only if the
// call has not started.
func verdict(err error, produced bool) error {
	var failure *engine.Failure
	refused := errors.Is(err, engine.ErrNoInstance) || errors.Is(err, engine.ErrBusy)
	switch {
	case err == nil:
		return nil
	case errors.As(err, &failure):
		return failure
	case refused && !produced && !errors.Is(err, engine.ErrInDoubt):
		return engine.ErrBusy
	case errors.Is(err, context.DeadlineExceeded):
		return deadlinePassed()
	}
	return inDoubt("the instance was lost")
}

// abort replaces the rest of an answer by a failure.
func (e *Engine) abort(now mono.Time, r *Run, failure error) {
	if !r.finished {
		e.fx.Cancel = append(e.fx.Cancel, r)
	}
	r.finished = true
	r.pieces = nil
	r.err = failure
	e.pump(now, r)
}

// pump sends as much of an answer as the link and the credit allow.
func (e *Engine) pump(now mono.Time, r *Run) {
	if !e.link || e.runs.all[r.number] == nil {
		return
	}
	wasFull := r.Full()
	for r.Streams && r.credit > 0 && len(r.pieces) > 0 {
		m := r.message("PART")
		room := min(e.room(&m), partSize)
		mayBeLast := len(r.pieces) == 1 && len(r.pieces[0]) <= room
		hasSucceeded := r.finished && r.err == nil
		isLingering := !r.finished && now < r.linger
		mayGoWithDone := hasSucceeded || isLingering
		if mayBeLast && mayGoWithDone {
			break
		}
		if room <= 0 {
			e.abort(now, r, tooLarge("answer", len(r.pieces[0]), room))
			return
		}
		m.Data = r.take(room)
		r.progressAt = now
		e.publishAnswer(r, m)
	}
	if wasFull && !r.Full() {
		e.fx.Wake = append(e.fx.Wake, r.Ref)
	}
	if r.finished {
		e.sendEnd(r)
	}
}

// take removes at most n bytes of the first piece, and counts them as sent.
func (r *Run) take(n int) []byte {
	part := r.pieces[0][:min(n, len(r.pieces[0]))]
	r.pieces[0] = r.pieces[0][len(part):]
	if len(r.pieces[0]) == 0 {
		r.pieces = slices.Delete(r.pieces, 0, 1)
	}
	r.credit -= int64(len(part))
	r.sent += int64(len(part))
	return part
}

// sendEnd sends the last message of a finished run, unless pieces before it wait for credit.
func (e *Engine) sendEnd(r *Run) {
	m := r.message("DONE")
	if len(r.pieces) > 0 {
		size := len(r.pieces[0])
		fits := size <= e.room(&m)
		needsParts := len(r.pieces) > 1 || r.err != nil || !fits || size > partSize
		switch {
		case r.Streams && needsParts:
			return
		case fits:
			m.Data = r.pieces[0]
		default:
			r.err = tooLarge("answer", size, e.room(&m))
		}
	}
	if r.err != nil {
		m = e.failureMessage(r, r.err)
		r.endpoint.Errors++
		r.endpoint.LastError = r.err.Error()
	}
	e.publishAnswer(r, m)
	e.removeRun(r)
}

// message returns the next message of an answer, without data. Its offset lets the caller notice
// a missing piece.
func (r *Run) message(verb string) Message {
	if r.id == "" {
		return Message{Subject: r.reply}
	}
	m := newMessage(r.reply, verb, r.id)
	m.setNumber(offsetHeader, r.sent)
	return m
}

// failureMessage returns the answer for services.ErrBusy or a *services.Failure. Its text is
// truncated to the size that the server accepts.
func (e *Engine) failureMessage(r *Run, err error) Message {
	failure := &engine.Failure{Code: codeBusy, Text: "no instance is free"}
	head := []string{"BUSY", r.id}
	if errors.As(err, &failure) {
		head = []string{"FAIL", r.id, strconv.Itoa(failure.Code)}
	}
	if r.id == "" {
		head = nil
	}
	m := newMessage(r.reply, head...)
	m.set(codeHeader, strconv.Itoa(failure.Code))
	m.set(errorHeader, "failed")
	text := failure.Text
	if most := max(e.room(&m)/2, 0); len(text) > most {
		text = strings.ToValidUTF8(text[:most], "")
	}
	m.Data = []byte(text)
	m.set(errorHeader, cmp.Or(strings.Join(strings.Fields(text), " "), "failed"))
	return m
}

// publishAnswer sends a message to the caller, if it expects an answer.
func (e *Engine) publishAnswer(r *Run, m Message) {
	if r.reply != "" {
		e.fx.Publish = append(e.fx.Publish, m)
	}
}
