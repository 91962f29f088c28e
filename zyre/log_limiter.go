package zyre

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/diagnosis"
	"github.com/zyremesh/go-zyre/internal/discovery/leaves"
	"github.com/zyremesh/go-zyre/internal/loglimit"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/node"
)

// noteBurst is how many notes with the same text are logged in a burst.
const noteBurst = 3

// logLimiter logs the notes of the engine, each text at a limited rate.
type logLimiter struct {
	log          *slog.Logger
	isConfigured bool // the application has set Config.Logger
	nodeName     string

	mu              sync.Mutex
	rate            loglimit.Limiter[string] // by text; guarded by mu
	warnedByDefault []string                 // the texts that warnOnceByDefault has logged; guarded by mu
}

func newLogLimiter(log *slog.Logger, id ID, name string) *logLimiter {
	return &logLimiter{
		log:          cmp.Or(log, slog.New(slog.DiscardHandler)).With("node", name, "id", id.String()),
		isConfigured: log != nil,
		nodeName:     name,
		rate:         loglimit.Limiter[string]{Burst: noteBurst},
	}
}

// write logs a note unless its text is too frequent: at level WARN if a person has to
// act, otherwise at INFO. It may block, so the caller must hold no lock.
func (l *logLimiter) write(note *node.Note) {
	level := slog.LevelInfo
	switch note.Text {
	case node.NoteDuplicateID, node.NoteOwnID, naming.NoteSharedID, diagnosis.NoteStuck, noteFalseName, leaves.StaticIsLeaf:
		level = slog.LevelWarn
	case noteReserveFull, noteBlockerLost:
		level = slog.LevelWarn
		l.warnOnceByDefault(note)
	}
	l.writeAt(level, note)
}

// writeAt is like write, with another level.
func (l *logLimiter) writeAt(level slog.Level, note *node.Note) {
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
	attrs := make([]slog.Attr, 0, 3)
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

// warnOnceByDefault passes a warning to slog.Default if the application has set no Config.Logger.
// It does so once for each text in the life of the node, and never blocks.
func (l *logLimiter) warnOnceByDefault(note *node.Note) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isConfigured || slices.Contains(l.warnedByDefault, note.Text) {
		return
	}
	l.warnedByDefault = append(l.warnedByDefault, note.Text)
	args := []any{"node", l.nodeName, "info", note.Info}
	if !note.Peer.IsZero() {
		args = append(args, "peer", note.Peer.String())
	}
	go slog.Warn("zyre: "+note.Text, args...)
}
