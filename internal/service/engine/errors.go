package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/naming"
)

var (
	// ErrNoInstance means that no peer offers the service.
	ErrNoInstance = errors.New("no peer offers this service")
	// ErrBusy means that every instance is at capacity. The call did not run.
	ErrBusy = errors.New("all instances are busy")
	// ErrDeclined is the ErrBusy of a call with a key and NoWait that a handler has refused, as that of a standby does.
	ErrDeclined = fmt.Errorf("%w", ErrBusy)
	// ErrInDoubt means that the call was sent and its answer is unknown: it may have run.
	ErrInDoubt = errors.New("no answer: the call may have run")
	// ErrCanceled means that the caller no longer waits for the answer.
	ErrCanceled = errors.New("the caller disconnected or canceled the call")
)

// Failure is an answer reporting that a call failed.
type Failure struct {
	Code int    // 400 to 599
	Text string // human-readable reason, at most 1024 bytes
}

func (f *Failure) Error() string { return fmt.Sprintf("%s (%d)", f.Text, f.Code) }

// Is makes the failure of a call that timed out match context.DeadlineExceeded. That failure, and
// one that reports a lost answer, also match ErrInDoubt. A refusal by the rules of a roster matches
// roster.ErrDenied, and also ErrNoInstance if the instance may not serve.
func (f *Failure) Is(err error) bool {
	switch err {
	case ErrInDoubt:
		return f.Code == CodeTimeout || f.Code == codeNoAnswer
	case naming.ErrDenied:
		return naming.RefusedVerb(f.Code, f.Text) != ""
	case naming.ErrServiceEnded:
		return f.Text == serviceEnded.Text
	case ErrNoInstance:
		return naming.RefusedVerb(f.Code, f.Text) == naming.ServeVerb
	}
	return f.Code == CodeTimeout && err == context.DeadlineExceeded
}

// isRefusal reports whether err is a refusal by the rules.
func isRefusal(err error) bool {
	f, ok := errors.AsType[*Failure](err)
	return ok && naming.RefusedVerb(f.Code, f.Text) != ""
}

// Busy is the result of a handler that refuses a call before it has begun.
var Busy = &Failure{Text: "busy"}

// busyTooLate replaces Busy once part of the answer has been sent.
var busyTooLate = &Failure{CodeFailed, "the handler reported that it is busy after it had begun to answer"}

// Failure codes that the protocol itself uses.
const (
	CodeNoName     = 400
	CodeNoEndpoint = 404
	CodeTimeout    = 408
	CodeKeyReused  = 409
	CodeTooLarge   = 413
	CodeFailed     = 500
	codeNoAnswer   = 502
)
