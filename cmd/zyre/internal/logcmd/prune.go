package logcmd

import (
	"context"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// pruneEvery is the longest time between two removals of old records.
const pruneEvery = time.Minute

// prunedStore keeps a store within a size and an age. Only one goroutine at a time may
// call Append.
type prunedStore struct {
	store.Store
	bytes int64         // 0: no limit
	age   time.Duration // 0: no limit

	grown   chan struct{} // wakes run
	added   int64         // bytes since it was last woken
	encoder zrelog.Encoder
	frame   []byte
}

func newPrunedStore(s store.Store, bytes int64, age time.Duration) *prunedStore {
	return &prunedStore{Store: s, bytes: bytes, age: age, grown: make(chan struct{}, 1)}
}

// Append wakes run after each tenth of the size limit: a talkative node can report many
// times the limit within pruneEvery.
func (s *prunedStore) Append(ctx context.Context, records []zrelog.Record) error {
	if err := s.Store.Append(ctx, records); err != nil || s.bytes == 0 {
		return err
	}
	for i := range records {
		s.frame = s.encoder.Append(s.frame[:0], &records[i])
		s.added += int64(len(s.frame))
	}
	if s.added >= s.bytes/10 {
		s.added = 0
		select {
		case s.grown <- struct{}{}:
		default:
		}
	}
	return nil
}

// run removes old records until ctx ends. It logs a failure and tries again, because the
// collector must continue to store records.
func (s *prunedStore) run(ctx context.Context, log *slog.Logger) {
	if s.age == 0 && s.bytes == 0 {
		<-ctx.Done()
		return
	}
	every := time.NewTicker(pruneEvery)
	defer every.Stop()
	for {
		n, err := s.Prune(ctx, store.Retention{Bytes: s.bytes, Keep: s.age, Now: time.Now()})
		switch {
		case err != nil && ctx.Err() == nil:
			log.Warn("old records were not removed", "err", err)
		case n > 0:
			log.Info("removed old records", "records", n)
		}
		select {
		case <-every.C:
		case <-s.grown:
		case <-ctx.Done():
			return
		}
	}
}
