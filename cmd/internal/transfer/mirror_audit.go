package transfer

import (
	"context"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// Events make a mirror fast, and audits make it right: they compare the source with the copies, and repair what the
// events have missed.

const (
	// idleAuditInterval is the time between two audits while nothing changes.
	idleAuditInterval = 4 * time.Minute
	// An audit follows a change after auditPauseFactor times the duration of the last one, within these limits.
	auditPauseFactor = 100
	minAuditPause    = 5 * time.Second
	maxAuditPause    = 2 * time.Minute
)

// RunAudits calls audit a while after each signal on due, and now and then without one, until ctx is done.
func RunAudits(ctx context.Context, due <-chan struct{}, audit func()) {
	for pause := minAuditPause; ; {
		select {
		case <-due:
		case <-time.After(idleAuditInterval - pause):
		case <-ctx.Done():
		}
		if clock.Sleep(ctx, pause) != nil {
			return
		}
		select {
		case <-due: // This audit covers it.
		default:
		}
		began := time.Now()
		audit()
		pause = min(max(minAuditPause, auditPauseFactor*time.Since(began)), maxAuditPause)
	}
}

// Repairing is what a mirror logs, at the level info, when an audit begins a repair.
const Repairing = "repairing a copy that has missed a change"

// DescribeRepairs returns the warning for the entries that an audit has repaired.
func DescribeRepairs(names []string) string {
	return "a comparison with the source has repaired " + console.Escape(ShortList(names)) + ", which had missed a change"
}

type lossKey struct{}

// WithLoss returns a context in which a mirror does not send the changes for which isLost returns true, although it
// counts them as delivered. Only an audit can repair them. It is for tests.
func WithLoss(ctx context.Context, isLost func() bool) context.Context {
	return context.WithValue(ctx, lossKey{}, isLost)
}

// IsLost asks the function of WithLoss, if there is one, about the next change.
func IsLost(ctx context.Context) bool {
	isLost, _ := ctx.Value(lossKey{}).(func() bool)
	return isLost != nil && isLost()
}
