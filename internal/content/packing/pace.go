package packing

import "time"

// A sender that compresses cannot see how fast its link is. If the encoder uses much of its time,
// the sender therefore tries uncompressed messages, and keeps using them while they are faster.

const (
	// roundBytes is how many bytes of plain data one measurement covers.
	roundBytes = 2 << 20
	// busyRatio is the fraction of time spent in the encoder above which uncompressed messages are tried.
	busyRatio = 3
	// maxPause is the maximum number of rounds between two such trials.
	maxPause = 64
	// maxLead limits, in rounds, how much of the time saved by uncompressed messages can offset a later delay.
	// That way, a brief pause of either program does not turn compression back on.
	maxLead = 8
)

// pace decides whether the link of a connection is slower than the encoder. It reads no clock. The zero value
// assumes that it is slower.
type pace struct {
	plain bool          // messages are not packed in this round
	began time.Duration // when the round began
	bytes int64         // plain bytes of the round
	busy  time.Duration // how long the encoder has delayed them

	// perByte is the least time that the encoder has needed for a byte, in nanoseconds. Longer
	// times may include those in which other programs ran.
	perByte    float64
	packedTime time.Duration // how long roundBytes took when they were last packed
	lead       time.Duration // how much time plain messages have saved since
	pause      int           // rounds between the last trial and the next
	left       int           // what is left of that pause
}

// next counts a message that is about to be sent, and reports whether to pack it.
func (p *pace) next(now time.Duration, size int64) bool {
	elapsed := now - p.began
	switch {
	case p.plain && elapsed > p.packedTime+p.lead:
		p.lead = 0
		p.pause = min(2*p.pause+1, maxPause)
		p.left = p.pause
		p.beginRound(now, false)
	case p.bytes < roundBytes:
	case p.plain:
		p.lead = min(p.lead+p.packedTime-elapsed, maxLead*p.packedTime)
		p.pause = 0
		p.beginRound(now, true)
	default:
		p.packedTime = time.Duration(float64(elapsed) * roundBytes / float64(p.bytes))
		isTrialDue := p.left == 0 && p.busy*busyRatio > elapsed
		p.left = max(p.left-1, 0)
		p.beginRound(now, isTrialDue)
	}
	p.bytes += size
	return !p.plain
}

func (p *pace) beginRound(now time.Duration, plain bool) {
	p.plain = plain
	p.began = now
	p.bytes = 0
	p.busy = 0
}

// packed records how long a message waited for the encoder, and how long encoding took.
func (p *pace) packed(size int64, waited, worked time.Duration) {
	perByte := float64(worked) / float64(size)
	if p.busy == 0 || perByte < p.perByte { // each round measures again, as the data may change
		p.perByte = perByte
	}
	p.busy += waited + time.Duration(p.perByte*float64(size))
}
