package zyre

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/node"
)

// noteBurst is how many notes with the same text are logged in a burst.
const noteBurst = 3

// logLimiter logs the notes of the engine, each text at a limited rate.
type logLimiter struct {
	log *slog.Logger

	mu   sync.Mutex
	rate loglimit.Limiter[string] // by text; guarded by mu
}

func newLogLimiter(log *slog.Logger, id ID, name string) *logLimiter {
	return &logLimiter{log: log.With("node", name, "id", id.String()), rate: loglimit.Limiter[string]{Burst: noteBurst}}
}

// write logs a note unless its text is too frequent: at level WARN if a person has to
// act, otherwise at INFO. It may block, so the caller must hold no lock.
func (l *logLimiter) write(note *node.Note) {
	level := slog.LevelInfo
	switch note.Text {
	case node.NoteDuplicateID, node.NoteOwnID, naming.NoteSharedID, noteFalseName, leaves.StaticIsLeaf, noteReserveFull, noteBlockerLost:
		level = slog.LevelWarn
	}
	l.writeAt(level, note)
}

// writeAt is like write, with another level and optional attributes.
func (l *logLimiter) writeAt(level slog.Level, note *node.Note, attrs ...slog.Attr) {
	ctx := context.Background()
	if !l.log.Enabled(ctx, level) {
		return
	}
	l.mu.Lock()
	suppressed, ok := l.rate.Allow(note.Text, time.Now())
	l.mu.Unlock()
	if !ok {
		return
	}
	if !note.Peer.IsZero() {
		attrs = append(attrs, slog.String("peer", note.Peer.String()))
	}
	if note.Info != "" {
		attrs = append(attrs, slog.String("info", note.Info))
	}
	if diagnosis.IsDuplicateID(note.Text) {
		attrs = append(attrs, slog.String("advice", diagnosis.DuplicateIDAdvice))
	}
	if suppressed > 0 {
		attrs = append(attrs, slog.Int("suppressed", suppressed))
	}
	l.log.LogAttrs(ctx, level, note.Text, attrs...)
}
