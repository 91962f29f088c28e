package eventqueue

// The memory that a queued message uses besides its content, in bytes, on a 64-bit system.
const (
	eventOverhead  = 256 // an Event, and the smallest buffer that a read allocates
	runOverhead    = 512 // a chunk, and the batch or buffer of its run
	runMsgOverhead = 48  // a message in a run: its header frame without the group, and its entries in the indexes
	frameOverhead  = 32  // a content frame: its length as it arrived, and its slice
)

// overhead returns the memory that the run uses besides its content.
func (r *messageRun) overhead() int {
	_, frames := r.bounds(r.len() - 1)
	longestGroup := 0
	for _, group := range r.groups {
		longestGroup = max(longestGroup, len(group))
	}
	return runOverhead + r.len()*(runMsgOverhead+longestGroup) + frames*frameOverhead
}

// FitsBytes reports whether the memory of the queue, with more messages, would stay within the configured limit
// on bytes. Small messages use several times the size of their content, which only the limit on their number
// otherwise accounts for.
func (q *Queue) FitsBytes(msgs, bytes int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	_, maxBytes := q.configuredLimits()
	return bytes+msgs*(eventOverhead+frameOverhead) <= maxBytes-q.bytes-q.overhead
}
