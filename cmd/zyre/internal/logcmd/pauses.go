package logcmd

import (
	"context"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/internal/pause"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/page"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

const (
	// awakeEvery is the time between two looks at the clock.
	awakeEvery = time.Second
	// shortestPause is the least time between two looks that counts as a pause. For a
	// shorter time, reports wait in their connections.
	shortestPause = 20 * time.Second
)

// markStart stores a record about the time between the end of the log and now. It stores
// nothing in an empty log.
func markStart(ctx context.Context, s store.Store, now time.Time, log *slog.Logger) {
	newest, err := s.Query(ctx, store.Filter{})
	if err != nil {
		log.Warn("the start of the collector was not stored", "err", err)
		return
	}
	var last int64
	for i := range newest.Entries {
		last = max(last, newest.Entries[i].Received)
	}
	if last == 0 {
		return
	}
	p := pause.Pause{From: min(collectedUntil(s, last), now.UnixNano()), To: now.UnixNano(), Started: true}
	if err := s.Append(ctx, []zrelog.Record{p.Record()}); err != nil {
		log.Warn("the start of the collector was not stored", "err", err)
	}
}

// watchPauses stores a record whenever the process was frozen or its computer slept. The
// function that it returns ends this. shown may be nil.
func watchPauses(ctx context.Context, s store.Store, shown *page.Page, log *slog.Logger) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(awakeEvery)
		defer tick.Stop()
		for {
			before := time.Now()
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			if err := markSleep(ctx, s, shown, before, time.Now()); err != nil && ctx.Err() == nil {
				log.Warn("a pause of the collector was not stored", "err", err)
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// markSleep stores a record if two looks at the clock are far apart. It compares wall
// clocks, because the monotonic clock stands still while a computer sleeps.
func markSleep(ctx context.Context, s store.Store, shown *page.Page, before, now time.Time) error {
	p := pause.Pause{From: before.UnixNano(), To: now.UnixNano()}
	if p.To-p.From < int64(shortestPause) {
		return nil
	}
	records := []zrelog.Record{p.Record()}
	err := s.Append(ctx, records)
	if err == nil && shown != nil {
		shown.Stored(records)
	}
	return err
}
