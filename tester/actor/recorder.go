package actor

import (
	"context"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/history"
)

// Sink receives the records of a Home in order, one call at a time.
type Sink interface {
	// Record receives a record, whose At is a value of [Now].
	Record(r *history.Record)
	// Time guarantees that no later record is older than at.
	Time(at int64)
	// End signals that there are no more records.
	End()
}

// Recorder timestamps records, and passes them to its sink in timestamp order.
type Recorder struct {
	mu   sync.Mutex
	sink Sink // called with mu held
}

// NewRecorder returns a recorder for one Home.
func NewRecorder(sink Sink) *Recorder { return &Recorder{sink: sink} }

func (r *Recorder) add(rec history.Record) {
	r.mu.Lock()
	defer r.mu.Unlock()
	rec.At = time.Duration(Now())
	r.sink.Record(&rec)
}

// Tick reports the current time to the sink, so that it can advance while there are no records.
func (r *Recorder) Tick() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sink.Time(Now())
}

// tick is the interval at which an idle Home reports the time.
const tick = 100 * time.Millisecond

// KeepTicking calls Tick regularly until ctx ends.
func (r *Recorder) KeepTicking(ctx context.Context) {
	for clock.Sleep(ctx, tick) == nil {
		r.Tick()
	}
}
