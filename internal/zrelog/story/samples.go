package story

import (
	"math"
	"slices"
	"time"
)

// Step is the length of a Sample. It is about the time between two Status records of a
// node.
const Step = 10 * time.Second

// maxSamples is the number of samples kept: one day.
const maxSamples = int(24 * time.Hour / Step)

// maxRTTs limits the round trips in the median of a Sample, which is computed again for each.
const maxRTTs = 2 * MaxNodes

// Sample combines the Status records of all nodes in one Step.
type Sample struct {
	At       int64 // ns: its beginning
	RTT      int64 // median of the typical round trips of the nodes, in µs; 0 if unknown
	RTTMax   int64 // µs
	Messages int64 // sent and received
	Lost     int64
	Counted  bool // Messages is known: a node has reported its counters twice
}

// samples is the time series of statistics.
type samples struct {
	list []Sample
	rtts []int64 // the round-trip times reported for the last sample, in µs, sorted
}

func (s *samples) latest(now int64) *Sample {
	at := now - now%int64(Step)
	if k := len(s.list); k == 0 || s.list[k-1].At < at {
		s.list = append(s.list, Sample{At: at})
		s.rtts = s.rtts[:0]
		if len(s.list) > maxSamples+maxSamples/8 {
			s.list = slices.Delete(s.list, 0, maxSamples/8)
		}
	}
	return &s.list[len(s.list)-1]
}

func (s *samples) add(now int64, before, c *Change) {
	p := s.latest(now)
	if c.RTT > 0 && len(s.rtts) < maxRTTs {
		s.rtts = append(s.rtts, c.RTT)
		slices.Sort(s.rtts)
		p.RTT = s.rtts[len(s.rtts)/2]
	}
	p.RTTMax = max(p.RTTMax, c.RTTMax)
	if before.Run == c.Run && before.At > 0 {
		messages := max(c.Messages-before.Messages, 0)
		if steps := (now - before.At) / int64(Step); steps > 1 {
			messages /= steps // only this part belongs to one Step
		}
		p.Messages += messages
		p.Counted = true
	}
}

func (s *samples) lose(now, lost int64) {
	if lost > 0 {
		s.latest(now).Lost += min(lost, math.MaxInt32) // A reporter must not overflow the sum.
	}
}
