package topic

const (
	// minRing is the initial capacity of a Queue, in runs.
	minRing = 8
	// maxIdleRing is the largest capacity that an empty Queue keeps.
	maxIdleRing = 2048
	// pauseStep is how many messages a backlog may grow between two pauses, and the credit that one pause costs: see
	// NeedsPause and NeedsPacing.
	pauseStep = 1024
	// creditBytes is the size that earns one credit. A smaller message earns one too.
	creditBytes = 1024
	// readBonus is how many times more credit a message earns when it is read than when it arrives.
	readBonus = 3
)

// A Queue is the bounded queue of one subscription. When it is full, it drops its oldest messages and
// counts them. It stores whole runs, and decodes a message only when it is read. O describes the origin
// of a run.
type Queue[O any] struct {
	MaxMsgs  int
	MaxBytes int // limits the sum of all topics and payloads; the newest message is kept even if it is larger

	ring    []entry[O] // its length is a power of two
	head    int
	runs    int
	msgs    int
	bytes   int
	dropped int // since the last Pop
	counts  Counts
	// pauseAt is the length at which NeedsPause next returns true. It is zero unless the reader has
	// emptied the queue since the last drop.
	pauseAt int
	credit  int // for NeedsPacing; at most MaxMsgs
}

// Counts counts the messages that have left a Queue.
type Counts struct{ Popped, Dropped uint64 }

// TakeCounts returns the counts since its last call.
func (q *Queue[O]) TakeCounts() Counts {
	counts := q.counts
	q.counts = Counts{}
	return counts
}

type entry[O any] struct {
	run       Run
	topicSize int
	origin    O
}

// Len returns the number of queued messages.
func (q *Queue[O]) Len() int { return q.msgs }

// CaughtUp records that a reader has found the queue empty.
func (q *Queue[O]) CaughtUp() {
	q.pauseAt = max(q.MaxMsgs/4, pauseStep)
	q.credit = 0
}

// NeedsPause reports whether the producer should pause for a millisecond, because a reader that has been
// keeping up is falling behind. At ten million messages a second, a reader would otherwise lose messages
// whenever it has to wait a few milliseconds for a CPU. A reader that is really too slow causes one
// pause for each pauseStep messages that fit in the queue, and none after the first drop.
func (q *Queue[O]) NeedsPause() bool {
	if q.pauseAt == 0 || q.msgs < q.pauseAt {
		return false
	}
	q.pauseAt = q.msgs + pauseStep
	return true
}

// NeedsPacing is like NeedsPause for a producer that may wait for as long as a burst lasts. It asks again after
// each pause.
//
// Messages earn the pauses, mostly by being read. The producer therefore slows down to the pace of a reader that
// takes at least 256 messages or KiB per pause. A slower reader only delays its first drop, and causes no
// pauses after that.
func (q *Queue[O]) NeedsPacing() bool {
	if !q.isLagging() || q.credit < pauseStep {
		return false
	}
	q.credit -= pauseStep
	return true
}

// isLagging reports whether a reader that has been keeping up has let a quarter of the queue fill.
func (q *Queue[O]) isLagging() bool {
	return q.pauseAt > 0 && (q.msgs >= max(q.MaxMsgs/4, pauseStep) || q.bytes > max(q.MaxBytes/4, pauseStep*creditBytes))
}

// earn adds credit if the reader is lagging.
func (q *Queue[O]) earn(credit int) {
	if q.isLagging() {
		q.credit = min(q.credit+credit, q.MaxMsgs)
	}
}

// Push appends the messages of a run that is not empty, and whose topic has topicSize bytes. The queue
// keeps the run's memory.
func (q *Queue[O]) Push(run Run, topicSize int, origin O) {
	q.earn(max(run.Count, run.Bytes/creditBytes))
	q.msgs += run.Count
	q.bytes += run.Bytes + run.Count*topicSize
	for q.runs > 0 && q.isOverfull() { // before the ring grows, so that a full queue never does
		q.drop()
	}
	if q.runs == len(q.ring) {
		q.grow()
	}
	q.ring[(q.head+q.runs)&(len(q.ring)-1)] = entry[O]{run, topicSize, origin}
	q.runs++
	for q.msgs > 1 && q.isOverfull() {
		q.drop()
	}
}

func (q *Queue[O]) isOverfull() bool { return q.msgs > q.MaxMsgs || q.bytes > q.MaxBytes }

func (q *Queue[O]) drop() {
	q.removeOldest()
	q.dropped++
	q.counts.Dropped++
	q.pauseAt = 0
}

// Pop removes the oldest message, and returns it with the number of messages that were dropped just
// before it. The queue must not be empty.
func (q *Queue[O]) Pop() (payload []byte, origin O, dropped int) {
	payload, origin = q.removeOldest()
	dropped = q.dropped
	q.dropped = 0
	q.counts.Popped++
	q.earn(readBonus * max(1, len(payload)/creditBytes))
	if q.msgs == 0 && len(q.ring) > maxIdleRing {
		q.Clear()
	}
	if q.msgs == 0 {
		q.CaughtUp()
	}
	return payload, origin, dropped
}

// Clear removes all messages, and frees their memory.
func (q *Queue[O]) Clear() { *q = Queue[O]{MaxMsgs: q.MaxMsgs, MaxBytes: q.MaxBytes, counts: q.counts} }

func (q *Queue[O]) removeOldest() (payload []byte, origin O) {
	e := &q.ring[q.head]
	payload = e.run.Cut()
	origin = e.origin
	q.msgs--
	q.bytes -= e.topicSize + len(payload)
	if e.run.Count == 0 {
		*e = entry[O]{}
		q.head = (q.head + 1) & (len(q.ring) - 1)
		q.runs--
	}
	return payload, origin
}

// grow doubles the ring, which must be full.
func (q *Queue[O]) grow() {
	ring := make([]entry[O], max(minRing, 2*len(q.ring)))
	n := copy(ring, q.ring[q.head:])
	copy(ring[n:], q.ring[:q.head])
	q.ring = ring
	q.head = 0
}
