package page

import (
	"sync"

	"github.com/zyremesh/go-zyre/internal/zrelog/story"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

const (
	// maxBacklogBytes limits a backlog. Beyond it, the next request reads the store again.
	maxBacklogBytes = 64 << 20
	// arrivalBytes estimates the memory of an arrival without its text.
	arrivalBytes = 512
)

// A recordID identifies a stored record.
type recordID struct {
	run
	seq            uint64
	time, received int64
	peer           zre.ID
	event          zrelog.Event
}

func idOf(r *zrelog.Record) recordID {
	return recordID{run{r.Node, r.Run}, r.Seq, r.Time, r.Received, r.Peer, r.Event}
}

// An arrival is the change of a newly stored record.
type arrival struct {
	id     recordID
	change story.Change
	delay  int64 // how long it has waited on its way; see clocks
}

// A backlog holds new changes until the next request, so that storing never waits for a story.
type backlog struct {
	mu         sync.Mutex
	isComplete bool // it has every change since the last take; otherwise it collects nothing
	arrivals   []arrival
	bytes      int
}

func (b *backlog) add(records []zrelog.Record) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := 0; i < len(records) && b.isComplete; i++ {
		if c, ok := story.ChangeOf(&records[i]); ok {
			b.arrivals = append(b.arrivals, arrival{id: idOf(&records[i]), change: c})
			b.bytes += arrivalBytes + len(records[i].Text)
		}
		if b.bytes > maxBacklogBytes {
			b.arrivals = nil
			b.isComplete = false
		}
	}
}

// take returns the changes since the last call, and starts collecting again.
func (b *backlog) take() (arrivals []arrival, isComplete bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	arrivals = b.arrivals
	isComplete = b.isComplete
	b.arrivals = nil
	b.bytes = 0
	b.isComplete = true
	return arrivals, isComplete
}
