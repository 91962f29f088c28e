package member

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
)

// holdsBatch reports whether the queued entries wait for the end of the batch. They never wait if
// a writer is waiting for them, if the map is opening or closing, or if a failed write is retried.
func (m *Machine) holdsBatch(now mono.Time) bool {
	d := m.disk
	isAwaited := slices.ContainsFunc(d.waits, func(w *Wait) bool { return w.upTo > d.written })
	return m.phase == Open && d.err == nil && !isAwaited && now < d.batchEnd
}

// timeBatch starts a batch when the first entry is queued.
func (d *disk) timeBatch(now mono.Time) {
	if len(d.queue) == 0 {
		d.batchEnd = mono.Never
	} else if d.batchEnd == mono.Never {
		d.batchEnd = now.Add(d.batchTime)
	}
}

// batch returns the entries to append. With batching, that is only the last one of each key.
func (d *disk) batch() []*engine.Entry {
	if d.batchTime <= 0 {
		return d.queue
	}
	seen := map[string]bool{}
	var latest []*engine.Entry
	for _, e := range slices.Backward(d.queue) {
		if !seen[e.Key] {
			seen[e.Key] = true
			latest = append(latest, e)
		}
	}
	slices.Reverse(latest)
	return latest
}
