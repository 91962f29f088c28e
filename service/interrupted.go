package service

import (
	"context"
	"errors"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zyre"
)

// failureCause is what the error of a handler says about a shutdown, or about its slots.
type failureCause uint8

const (
	ownFailure   failureCause = iota // nothing
	cutShort                         // a context or a nested call has ended early
	layerClosed                      // something that the handler uses is closed
	programEnded                     // the handler reports the interruption itself
	noSlot                           // the handler is full, which is not a failure
)

// causeOf classifies the error of a handler, which has been converted to f.
func causeOf(err error, f *Failure) failureCause {
	_, isNested := errors.AsType[*callError](err)
	_, hasCode := errors.AsType[*Failure](err)
	isInterrupted := errors.Is(err, naming.ErrInterrupted)
	switch {
	case f == engine.Busy && errors.Is(err, naming.ErrNoSlot):
		return noSlot
	case f.Code < engine.CodeFailed:
		return ownFailure
	case isInterrupted && isNested:
		return cutShort
	case isInterrupted:
		return programEnded
	case hasCode:
		return ownFailure
	case errors.Is(err, zyre.ErrClosed), errors.Is(err, syscall.ECONNREFUSED):
		return layerClosed
	case errors.Is(err, context.Canceled):
		return cutShort
	}
	return ownFailure
}

// noteInterruption decides whether a handler has failed because of a shutdown. The caller must hold mu.
func (x *execution) noteInterruption(cause failureCause) {
	m := x.mesh
	s := x.service
	x.engineRun.WasInterrupted = cause == programEnded || s.isClosing || m.isStopping

	// Until Shutdown has passed the endpoint, it has closed only what was opened later.
	wasOpenedLater := cause == layerClosed && m.isStopping && s.isOffered()
	if !wasOpenedLater || !s.isApplication() {
		return
	}
	s.seal(x.endedAt) // Further calls would fail too, whereas after a crash they would wait for the next instance.
	if !m.hasExplainedOrder {
		m.hasExplainedOrder = true
		m.mu.Unlock()
		defer m.mu.Lock()
		m.log.Load().Warn("a handler has failed during Shutdown because something that it uses is closed: if that is on this node, open it before calling Serve", "service", s.name)
	}
}
