package eventqueue

import (
	"context"
	"log/slog"

	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
)

// maxLines is how many lines wait for a Logger that blocks, such as one that writes to
// a stopped terminal or to a pipe without a reader.
const maxLines = 256

// entry is a log line with its handler.
type entry struct {
	to     slog.Handler
	record slog.Record
}

// LogBuffer buffers log lines for Config.Logger, so that the node never blocks on it.
type LogBuffer struct {
	*Callbacks[entry]
	missed uint64 // dropped lines that an attribute has reported
}

// NewLogger returns a logger that passes lines to log without blocking. If log is nil, it uses that of
// package defaultlog.
func NewLogger(log *slog.Logger) (*slog.Logger, *LogBuffer) {
	l := &LogBuffer{}
	l.Callbacks = NewCallbacks(maxLines, l.write)
	return slog.New(handler{defaultlog.Or(log).Handler(), l}), l
}

// write writes a line and the number of lines dropped before it.
func (l *LogBuffer) write(line entry) {
	if missed := l.Dropped(); missed > l.missed {
		line.record.AddAttrs(slog.Uint64("lines_dropped", missed-l.missed))
		l.missed = missed
	}
	_ = line.to.Handle(context.Background(), line.record) // a failed log has no other place to report to
}

// handler passes records to a LogBuffer.
type handler struct {
	slog.Handler
	lines *LogBuffer
}

func (h handler) Handle(_ context.Context, r slog.Record) error {
	h.lines.Put(entry{h.Handler, r.Clone()})
	return nil
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.lines}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.lines}
}
