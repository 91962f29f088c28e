package service

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/service/engine"
)

func TestAnOutboxIsHeldUntilItsBatchIsFull(t *testing.T) {
	for ready, want := range map[uint64]int{0: 1, 1: minFullBatch, 48: minFullBatch, 400: 100} {
		b := batching{readied: 7 + ready, resumed: 7}
		o := &outbox{batched: make([]engine.Message, 1)}
		for b.hold(o) && len(o.batched) < maxBatched {
			o.batched = append(o.batched, engine.Message{})
		}
		if len(o.batched) != want {
			t.Errorf("with %d goroutines ready, the batch has %d messages, want %d", ready, len(o.batched), want)
		}
		if len(b.held) > 0 {
			t.Errorf("with %d goroutines ready, the released outbox would be flushed twice", ready)
		}
	}
}
