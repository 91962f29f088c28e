package eventqueue

// The memory that queued messages use besides their content, in bytes, on a 64-bit system.
const (
	eventOverhead = 256 // an Event, and the smallest buffer that a read allocates
	runOverhead   = 512 // a chunk, and the link.Batch of its run
	frameOverhead = 32  // the slice of a content frame or its entry in a batch, with spare capacity
	indexOverhead = 64  // the other entries of a message in a batch, whose capacity may be four times its length
	runMsgSize    = 8

	// A run also holds the buffer of its read.
	headSize        = 16       // a header frame as it arrived, without the group
	frameHeaderSize = 8        // the flags and length of a content frame, roughly
	readBufferSize  = 64 << 10 // the buffer of a batch, however little the read has put into it
)

// overhead returns the memory that the run uses besides its content, which has size bytes.
func (r *messageRun) overhead(size int) int {
	_, frames := r.bounds(r.len() - 1)
	longestGroup := 0
	for _, group := range r.groups {
		longestGroup = max(longestGroup, len(group))
	}
	buffer := r.len()*(headSize+longestGroup) + frames*frameHeaderSize
	if r.batch != nil {
		buffer = max(buffer, readBufferSize-size)
	}
	if r.isSeries() {
		return runOverhead + buffer // it has no index
	}
	return runOverhead + buffer + cap(r.msgs)*runMsgSize + r.len()*indexOverhead + frames*frameOverhead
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
