package stream

// Stats counts the streams of a Host. zyre.StreamStats describes the fields.
type Stats struct {
	Open                 int
	Dialed, Accepted     uint64
	FailedDials, Refused uint64
}

// Stats returns the counters, and the number of open streams.
func (h *Host) Stats() Stats {
	h.mu.Lock()
	defer h.mu.Unlock()
	stats := h.counts
	for _, s := range h.slots {
		if s.stage == stageOpen {
			stats.Open++
		}
	}
	return stats
}

// count increments a field of h.counts.
func (h *Host) count(counter *uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	*counter++
}
