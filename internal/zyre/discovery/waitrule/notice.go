package waitrule

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
)

// noticeDelay is how long a wait lasts before it calls Notice.
const noticeDelay = 1500 * time.Millisecond

// await returns the time until the next check of the awaited nodes, or 0 if there are none.
func (w *Wait[N]) await(now time.Time, awaited []hooks.Pending) time.Duration {
	if len(awaited) == 0 {
		return 0
	}
	if w.isNoticeDue(now) {
		labels := make([]string, len(awaited))
		for i := range awaited {
			labels[i] = Label(&awaited[i])
		}
		w.notify(ListNodes(labels))
	}
	return w.pollInterval()
}

// awaitLeaves is like await for the leaves that are on their way.
func (w *Wait[N]) awaitLeaves(now time.Time) time.Duration {
	if status := hooks.Of(w.Node).Leaves(); status.Connected < status.Announced && w.isNoticeDue(now) {
		w.notify(fmt.Sprintf("%d of %d leaves", status.Announced-status.Connected, status.Announced))
	}
	return w.pollInterval()
}

func (w *Wait[N]) isNoticeDue(now time.Time) bool {
	return !w.hasNotified && now.Sub(w.began) >= noticeDelay
}

func (w *Wait[N]) notify(whom string) {
	w.hasNotified = true
	if w.Notice != nil {
		w.Notice(whom, w.hasRecipient())
	}
}
