package diagnosis

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
)

// slowAnswer is how long an answer may take: a working network needs milliseconds.
const slowAnswer = time.Second

// answerRoundTrips is how many round trips a peer may need to dial back and send HELLO.
const answerRoundTrips = 6

// The states of peers that have not entered.
const (
	StateRefused     = "REFUSED"
	StateUnanswered  = "UNANSWERED"
	StateUnreachable = "UNREACHABLE"
	StateDialing     = "DIALLING"
	StateWaiting     = "WAITING"
)

// StateOf returns the state of a peer that has not entered.
func StateOf(now mono.Time, k *node.Known) string {
	isAnswerOverdue := k.Unanswered > 1 || now.Sub(k.Greeted) >= slowAnswer+answerRoundTrips*k.RTT
	isDialOverdue := k.Attempt.Dialling && now.Sub(k.Attempt.Since) >= slowAnswer
	switch {
	case k.Refused:
		return StateRefused
	case k.Connected && !k.Helloed && isAnswerOverdue:
		return StateUnanswered
	case k.Attempt.Failed != "" || isDialOverdue:
		return StateUnreachable
	case !k.Connected && !k.Helloed && k.Unanswered > 1:
		return StateUnanswered // between two dials
	case k.Attempt.Dialling:
		return StateDialing
	default:
		return StateWaiting
	}
}
