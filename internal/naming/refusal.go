package naming

import (
	"errors"
	"strings"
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
// may still be running. Released peers recognize its text.
var ErrServiceEnded = errors.New("the service has ended")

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
