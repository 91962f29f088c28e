// Package defaultlog provides the logger of a program that has configured none.
package defaultlog

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/loglimit"
)

// burst is how many records with the same message pass before the rate limit applies.
const burst = 10

// Or returns log, unless it is nil. It then returns a logger that passes warnings and errors to
// slog.Default, with "zyre: " before the message.
//
// That logger limits the rate of each message, because peers can cause most of them, and because the
// default handler may cause another one by sending the record through a node.
func Or(log *slog.Logger) *slog.Logger {
	if log != nil {
		return log
	}
	return slog.New(handler{
		target: func() slog.Handler { return slog.Default().Handler() },
		limit:  &limit{rate: loglimit.Limiter[string]{Burst: burst}},
	})
}

type handler struct {
	target func() slog.Handler // called for each record, because slog.SetDefault may be called at any time
	limit  *limit
}

// limit is shared by a handler and those that are derived from it.
type limit struct {
	mu   sync.Mutex
	rate loglimit.Limiter[string] // by message
}

// Enabled does not ask the default handler. A node calls it while holding its lock, whereas Handle
// runs on a goroutine of its own.
func (h handler) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

func (h handler) Handle(ctx context.Context, r slog.Record) error {
	to := h.target()
	if !h.Enabled(ctx, r.Level) || !to.Enabled(ctx, r.Level) {
		return nil
	}
	h.limit.mu.Lock()
	suppressed, ok := h.limit.rate.Allow(r.Message, time.Now())
	h.limit.mu.Unlock()
	if !ok {
		return nil
	}
	r = r.Clone()
	r.Message = "zyre: " + r.Message
	if suppressed > 0 {
		r.AddAttrs(slog.Int("lines_suppressed", suppressed))
	}
	return to.Handle(ctx, r)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	// A handler owns the slice that it is given.
	return handler{func() slog.Handler { return h.target().WithAttrs(slices.Clone(attrs)) }, h.limit}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{func() slog.Handler { return h.target().WithGroup(name) }, h.limit}
}
