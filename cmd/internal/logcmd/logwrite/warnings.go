package logwrite

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
)

// warnings tells the user about the problems of a delivery, once for each occurrence.
type warnings struct {
	stderr io.Writer

	isLossy    bool   // the reporter has dropped lines that only a tail has received
	isInOutage bool   // lines are waiting for a collector
	blockedAt  uint64 // the last line when the input was last reported as blocked
}

func (w *warnings) warnf(format string, args ...any) {
	lookup.Warn(w.stderr, fmt.Sprintf(format, args...))
}

// noteLoss sets isLossy if lines up to dropped were not stored. It warns if the lines were being stored until now.
func (w *warnings) noteLoss(stored, dropped uint64) {
	if w.isLossy || stored >= dropped {
		return
	}
	w.isLossy = true
	if stored > 0 {
		w.warnf("no collector is storing the lines, and the oldest are being dropped; use --require-store to wait for one")
	}
}

// noteDecision reports the collectors that are left out, and why lines are waiting.
func (w *warnings) noteDecision(s *situation, d *decision) {
	for _, r := range d.timedOut {
		if r.IsTail {
			w.warnf("%s is not reading, and is skipped: it may miss lines until it has caught up", r.name)
		} else {
			w.warnf("%v; it may miss lines", r.timeoutError())
		}
	}
	isAbsent := len(d.awaited) == 0 && d.delivered < s.last
	if isAbsent && s.input == inputOpen && !w.isInOutage {
		w.isInOutage = true
		w.warnf("no collector is connected: buffering up to %d MiB of lines", maxUnsent>>20)
	}
	w.isInOutage = w.isInOutage && isAbsent
	if s.isBlockedTooLong() && w.blockedAt != s.last {
		w.noteBlocked(s, d.awaited)
	}
}

func (w *warnings) noteBlocked(s *situation, awaited []*recipient) {
	var behind []string
	for _, r := range awaited {
		if r.Confirmed < s.last {
			behind = append(behind, r.name)
		}
	}
	if len(s.recipients) == 0 {
		behind = []string{"a collector to connect"}
	}
	if len(behind) > 0 {
		w.blockedAt = s.last
		w.warnf("the input has been blocked for %v: waiting for %s", s.unread.Truncate(time.Second), strings.Join(behind, " and "))
	}
}
