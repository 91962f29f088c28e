package service

import (
	"context"
	"errors"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// startTiming returns the start time for countOutgoing, or mono.Never if calls are not being counted.
func (m *Mesh) startTiming() mono.Time {
	if !m.observers.IsActive() {
		return mono.Never
	}
	return m.clock.Now()
}

// countOutgoing reports a call of this node that has ended with err, however many instances it tried.
func (m *Mesh) countOutgoing(name string, began mono.Time, err error) {
	if began == mono.Never {
		return
	}
	if service, isCounted := countedService(name); isCounted {
		m.observers.Report(hooks.Call{Service: service, Outcome: outcomeOf(err), Duration: m.clock.Now().Sub(began)})
	}
}

// countIncoming reports incoming calls that have ended. The caller must hold mu.
func (m *Mesh) countIncoming(calls []engine.Served) {
	if len(calls) == 0 || !m.observers.IsActive() {
		return
	}
	now := m.clock.Now()
	for _, c := range calls {
		service, isCounted := countedService(c.Name)
		if !isCounted {
			continue
		}
		call := hooks.Call{Service: service, IsIncoming: true, Outcome: outcomeOf(c.Err), Duration: -1}
		if c.Arrived != mono.Never {
			call.Duration = now.Sub(c.Arrived)
		} else if m.services[service] == nil {
			call.Service = "" // The peer chose this name.
		}
		m.observers.Report(call)
	}
}

// countedService returns the service of a name, or "" if the name is invalid. Endpoints such as $ping
// are not counted, because tools poll them, which would distort the figures of the service.
func countedService(name string) (service string, isCounted bool) {
	service, endpoint, isValid := engine.Split(name)
	if !isValid {
		return "", true
	}
	return service, !strings.HasPrefix(endpoint, "$")
}

// outcomeOf classifies the error of a call on either side. An error can match several cases, and the
// first one says most: a call that has waited for an instance until its deadline had no instance.
func outcomeOf(err error) hooks.Outcome {
	switch {
	case err == nil:
		return hooks.CallOK
	case errors.Is(err, access.ErrDenied):
		return hooks.CallDenied
	case errors.Is(err, ErrNoInstance):
		return hooks.CallNoInstance
	case errors.Is(err, ErrBusy):
		return hooks.CallBusy
	case errors.Is(err, context.DeadlineExceeded):
		return hooks.CallTimeout
	case errors.Is(err, context.Canceled), errors.Is(err, engine.ErrCanceled), errors.Is(err, zyre.ErrClosed):
		return hooks.CallCanceled
	case errors.Is(err, ErrInDoubt):
		return hooks.CallInDoubt
	case isInvalidRequest(err):
		return hooks.CallRejected
	}
	return hooks.CallFailed
}

// isInvalidRequest reports whether err blames the request rather than the instance.
func isInvalidRequest(err error) bool {
	if failure, ok := errors.AsType[*Failure](err); ok {
		return failure.Code < engine.CodeFailed
	}
	_, hasStarted := errors.AsType[*callError](err) // An invalid name or option fails earlier.
	return !hasStarted || errors.Is(err, zyre.ErrTooLarge)
}
