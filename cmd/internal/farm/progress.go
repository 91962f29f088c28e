package farm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

const (
	// reminderInterval is how often a run lists what it is waiting for, with Config.Remind.
	reminderInterval = 30 * time.Second
	// maxReminded limits the entries of that list.
	maxReminded = 10
)

// Status is the state of a run.
type Status struct {
	Read      int  // jobs read from the input so far
	InputDone bool // the whole input was read, so Read is final
	Running   int
	Workers   int   // nodes that are ready for jobs
	SettingUp int   // nodes that are running Options.Setup
	Sending   int   // nodes that are receiving files
	Sent      int64 // bytes sent to those nodes
}

func (d *dispatcher) status() Status {
	inputDone := d.input.reachedEOF.Load() // Load this first, so that the count is final if it is true.
	s := Status{Read: int(d.input.count.Load()), InputDone: inputDone, Running: len(d.running) - len(d.settling)}
	for _, w := range d.workers {
		switch {
		case d.isUsable(w):
			s.Workers++
		case w.isSettingUp.Load():
			s.SettingUp++
		case w.isSending.Load():
			s.Sending++
			s.Sent += w.sent.Load()
		}
	}
	return s
}

// remind lists the running jobs, oldest first, if a reminder is due. In a CI log, this identifies
// a job that hangs.
func (d *dispatcher) remind() {
	if !d.cfg.Remind || time.Since(d.remindedAt) < reminderInterval {
		return
	}
	d.remindedAt = time.Now()
	var items []string
	oldestFirst := func(a, b *attempt) int { return cmp.Or(a.Began.Compare(b.Began), a.Number-b.Number) }
	for _, a := range slices.SortedFunc(maps.Keys(d.running), oldestFirst) {
		items = append(items, fmt.Sprintf("%.80s (on %s, %v)", a.Input, a.worker.label(), time.Since(a.Began).Round(time.Second)))
	}
	for _, w := range d.workers {
		if w.isSettingUp.Load() {
			items = append(items, "--setup on "+w.label())
		} else if w.isSending.Load() {
			items = append(items, fmt.Sprintf("the upload to %s (%s so far)", w.label(), usertext.Size(w.sent.Load())))
		}
	}
	if more := len(items) - maxReminded; more > 0 {
		items = append(items[:maxReminded], fmt.Sprintf("and %d more", more))
	}
	if len(items) > 0 {
		d.observer.Notice("still running: " + strings.Join(items, ", "))
	} else if len(d.queue) > 0 {
		d.observer.Notice("still waiting for a free worker")
	}
}
