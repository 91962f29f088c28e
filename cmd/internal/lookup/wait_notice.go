package lookup

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// noticeDelay is how long a wait lasts before a terminal is told whom it is for.
const noticeDelay = 1500 * time.Millisecond

// await returns the time until the next check of the awaited nodes, or 0 if there are none.
func (w *Wait) await(now time.Time, awaited []hooks.Pending) time.Duration {
	if len(awaited) == 0 {
		return 0
	}
	if w.isNoticeDue(now) {
		labels := make([]string, len(awaited))
		for i := range awaited {
			labels[i] = label(&awaited[i])
		}
		w.notify(ListNodes(labels))
	}
	return w.pollInterval()
}

// awaitLeaves is like await for the leaves that are on their way.
func (w *Wait) awaitLeaves(now time.Time) time.Duration {
	if status := hooks.Of(w.Node).Leaves(); status.Connected < status.Announced && w.isNoticeDue(now) {
		w.notify(fmt.Sprintf("%d of %d leaves", status.Announced-status.Connected, status.Announced))
	}
	return w.pollInterval()
}

func (w *Wait) isNoticeDue(now time.Time) bool {
	return !w.hasNotified && now.Sub(w.began) >= noticeDelay
}

func (w *Wait) notify(whom string) {
	w.hasNotified = true
	if !console.IsAnyTerminal(w.Stderr) {
		return
	}
	text := "zyre: waiting for " + whom
	if w.hasRecipient() {
		text = "zyre: also waiting for " + whom
	}
	if console.IsTerminal(w.Stderr) {
		text = "\r\x1b[K" + text // It replaces a progress bar.
	}
	_, _ = fmt.Fprintln(w.Stderr, text)
}
