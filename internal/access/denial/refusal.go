// Package denial has the form of a refusal by the rules in the protocol of services. Unlike package
// servicerules, it is pure.
package denial

import (
	"errors"
	"strings"
)

// Code is that of a FAIL by which the rules refuse a call.
const Code = 403

// The verbs of services.
const (
	Call  = "call"
	Serve = "serve"
)

// ErrDenied is matched by every refusal, whether it was made locally or by a peer.
var ErrDenied = errors.New("the rules of the roster do not allow it")

// RefusedVerb returns the verb if a FAIL is a refusal by the rules, and otherwise "". A handler
// may use the same code for reasons of its own, so the text decides.
func RefusedVerb(code int, text string) string {
	if code != Code || !strings.HasSuffix(text, `": no rule of the roster allows it`) {
		return ""
	}
	member, rest, _ := strings.Cut(text, " may not ")
	verb, _, _ := strings.Cut(rest, ` "`)
	if strings.Contains(member, " ") || verb != Call && verb != Serve {
		return ""
	}
	return verb
}
