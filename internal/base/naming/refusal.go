package naming

import (
	"errors"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// DeniedCode is the code of the FAIL response to a denied call.
const DeniedCode = 403

// The verbs that apply to services.
const (
	CallVerb  = "call"
	ServeVerb = "serve"
)

// ErrDenied is matched by every refusal, whether it was made locally or by a peer.
var ErrDenied = errors.New("the rules of the roster do not allow it")

// ErrServiceEnded is matched by the failure of a call whose handler was canceled by its closing service, and
// may still be running.
var ErrServiceEnded = errors.New("the service has ended")

// ErrInterrupted is matched by the failure of a call that has no result because its instance was stopping. A
// handler returns an error that matches it if only the handler knows that.
var ErrInterrupted = errors.New("the call was interrupted")

// ErrNoSlot is matched, together with service.ErrBusy, by the error of a handler that limits its own concurrency,
// and is full.
var ErrNoSlot = errors.New("the handler has no free slot")

// RefusedVerb returns the denied verb if a FAIL response was caused by the rules, and "" otherwise. It
// checks the text, because a handler may use the same code for its own reasons.
func RefusedVerb(code int, text string) string {
	if code != DeniedCode || !strings.HasSuffix(text, `": no rule of the roster allows it`) {
		return ""
	}
	member, rest, _ := strings.Cut(text, " may not ")
	verb, _, _ := strings.Cut(rest, ` "`)
	isKnownVerb := verb == CallVerb || verb == ServeVerb
	if strings.Contains(member, " ") || !isKnownVerb {
		return ""
	}
	return verb
}

// Interrupted returns an error with the text of err that matches both err and ErrInterrupted.
func Interrupted(err error) error { return errtext.New(err.Error(), err, ErrInterrupted) }
