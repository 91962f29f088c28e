package web

import (
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// maxNotices limits the notices that wait in the host's window. The terminal or standard output has
// all of them.
const maxNotices = 3

// A noticeLog holds the notices that the host has not dismissed, oldest first.
type noticeLog struct {
	mu      sync.Mutex
	texts   []string
	routine string // the latest routine notice, which is kept apart so that it displaces no warning
}

func (l *noticeLog) list() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	texts := slices.Clone(l.texts)
	if l.routine != "" {
		texts = append(texts, l.routine)
	}
	return texts
}

func (l *noticeLog) setRoutine(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.routine = text
}

func (l *noticeLog) add(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.texts, text) {
		l.texts = append(l.texts[max(0, len(l.texts)+1-maxNotices):], text)
	}
}

func (l *noticeLog) remove(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.texts = slices.DeleteFunc(l.texts, func(other string) bool { return other == text })
	if l.routine == text {
		l.routine = ""
	}
}

// Notify shows a notice in the window until the host dismisses it.
func (w *Window) Notify(text string) {
	w.notices.add(usertext.Line(text))
	w.Refresh()
}

// NotifyRoutine is like Notify, but replaces the previous routine notice, and no other.
func (w *Window) NotifyRoutine(text string) {
	w.notices.setRoutine(usertext.Line(text))
	w.Refresh()
}

// Refresh updates the open tabs after a change to the guest page.
func (w *Window) Refresh() { w.owner.seat.Refresh() }
