package zyre

import (
	"context"
	"log/slog"
)

// maxLogLines is how many lines wait for a Logger that blocks, such as one that writes to
// a stopped terminal or to a pipe without a reader.
const maxLogLines = 256

// asyncRecord is a log line with its handler.
type asyncRecord struct {
	to     slog.Handler
	record slog.Record
}

// asyncLog buffers log lines for Config.Logger, so that the node never blocks on it.
type asyncLog struct {
	*droppingQueue[asyncRecord]
	missed uint64 // dropped lines that an attribute has reported
}

// newAsyncLogger returns a logger that passes lines to log without blocking. It is nil if
// log is nil.
func newAsyncLogger(log *slog.Logger) (*slog.Logger, *asyncLog) {
	l := &asyncLog{}
	l.droppingQueue = newDroppingQueue(maxLogLines, l.write)
	if log == nil {
		return nil, l
	}
	return slog.New(asyncHandler{log.Handler(), l}), l
}

// write writes a line and the number of lines dropped before it.
func (l *asyncLog) write(line asyncRecord) {
	if missed := l.dropped(); missed > l.missed {
		line.record.AddAttrs(slog.Uint64("lines_dropped", missed-l.missed))
		l.missed = missed
	}
	_ = line.to.Handle(context.Background(), line.record) // a failed log has no other place to report to
}

// asyncHandler passes records to an asyncLog.
type asyncHandler struct {
	slog.Handler
	lines *asyncLog
}

func (h asyncHandler) Handle(_ context.Context, r slog.Record) error {
	h.lines.put(asyncRecord{h.Handler, r.Clone()})
	return nil
}

func (h asyncHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return asyncHandler{h.Handler.WithAttrs(attrs), h.lines}
}

func (h asyncHandler) WithGroup(name string) slog.Handler {
	return asyncHandler{h.Handler.WithGroup(name), h.lines}
}
