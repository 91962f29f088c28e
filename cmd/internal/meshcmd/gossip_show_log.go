package meshcmd

import (
	"context"
	"log/slog"
	"sync"
)

// lastLogRecord is a log handler that remembers the details of the last record, which explain why a
// hub is unreachable.
type lastLogRecord struct {
	mu   sync.Mutex
	info string
}

func (l *lastLogRecord) Enabled(context.Context, slog.Level) bool { return true }
func (l *lastLogRecord) WithAttrs([]slog.Attr) slog.Handler       { return l }
func (l *lastLogRecord) WithGroup(string) slog.Handler            { return l }

func (l *lastLogRecord) Handle(_ context.Context, r slog.Record) error {
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "info" {
			l.mu.Lock()
			l.info = a.Value.String()
			l.mu.Unlock()
		}
		return true
	})
	return nil
}

// reasonSuffix returns the last reason, preceded by a colon, or "".
func (l *lastLogRecord) reasonSuffix() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.info == "" {
		return ""
	}
	return ": " + l.info
}
