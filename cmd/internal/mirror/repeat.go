package mirror

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
)

// retryBackoff is the delay before a standing mirror repeats a round that has left something to do.
var retryBackoff = backoff.Policy{First: 2 * time.Second, Max: AuditInterval}

// Repeat runs the rounds of a standing mirror until ctx is done: immediately, after each signal on changed, and every
// AuditInterval. round reports whether it has left nothing to do.
func Repeat(ctx context.Context, changed <-chan struct{}, round func(isAudit bool) (isComplete bool)) {
	audited, delay := time.Now(), retryBackoff.First
	for ctx.Err() == nil {
		isAudit := time.Since(audited) >= AuditInterval
		if isAudit {
			audited = time.Now()
		}
		isComplete := round(isAudit)
		pause := AuditInterval - time.Since(audited)
		if isComplete {
			delay = retryBackoff.First
		} else {
			pause = min(pause, delay)
		}
		select {
		case <-changed:
		case <-time.After(pause):
			delay = retryBackoff.Next(delay)
		case <-ctx.Done():
		}
	}
}

// Notices keeps a mirror from repeating a warning or a failure in every round. The zero value is ready to use.
type Notices struct{ recent, older map[string]bool }

// IsNew reports whether a text has not come up since the audit before the last one.
func (n *Notices) IsNew(text string) bool {
	const maxRecent = 10_000
	if n.recent == nil || len(n.recent) >= maxRecent {
		n.recent = map[string]bool{}
	}
	isKnown := n.recent[text] || n.older[text]
	n.recent[text] = true
	return !isKnown
}

// BeginAudit must be called before each audit.
func (n *Notices) BeginAudit() { *n = Notices{older: n.recent} }
