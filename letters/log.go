package letters

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// logBurst is the number of similar log lines allowed before rate limiting starts.
const logBurst = 10

// answerLost is the message that both sides log when a response exceeds the size limit.
const answerLost = "a letter was handled, but its answer is too long"

// misdated is the message for letters that were dated by a wrong clock.
const misdated = "the timestamps of some letters are far from the current time, so the clock was or is wrong: their lifetime restarts"

// notCompacted is the message for a failure of boxfile.File.Compact.
const notCompacted = "the box could not release its unused disk space, and will try again"

// A logger formats and rate-limits the log messages of a box.
type logger struct {
	*slog.Logger
	failing atomic.Bool // the last line about the file was an error

	mu         sync.Mutex
	limiter    loglimit.Limiter[lineKind]
	fileErrors loglimit.Limiter[string]
}

// lineKind groups similar lines for rate limiting.
type lineKind struct {
	message string
	peer    zyre.ID
	service string
}

func newLogger(log *slog.Logger, path string) *logger {
	return &logger{Logger: log.With("file", path), limiter: loglimit.Limiter[lineKind]{Burst: logBurst}}
}

// line returns a function that logs a line, or nil if the line is disabled or rate-limited.
func (l *logger) line(level slog.Level, kind lineKind, args ...any) func() {
	if !l.Enabled(context.Background(), level) {
		return nil
	}
	l.mu.Lock()
	suppressed, ok := l.limiter.Allow(kind, time.Now())
	l.mu.Unlock()
	if !ok {
		return nil
	}
	if !kind.peer.IsZero() {
		args = append(args, "peer", kind.peer)
	}
	if kind.service != "" {
		args = append(args, "service", kind.service)
	}
	if suppressed > 0 {
		args = append(args, "suppressed", suppressed)
	}
	return func() { l.Log(context.Background(), level, kind.message, args...) }
}

// warn logs a warning, and reports false if it was suppressed.
func (l *logger) warn(kind lineKind, args ...any) bool {
	write := l.line(slog.LevelWarn, kind, args...)
	if write != nil {
		write()
	}
	return write != nil
}

// report is like line for a report of the engine.
func (l *logger) report(r box.Report) func() {
	about := func(message string) lineKind { return lineKind{message, r.Peer, r.Service} }
	switch r.Kind {
	case box.NoReceiver:
		return l.line(slog.LevelInfo, about("a letter is waiting for its receiver to connect and accept letters"), "key", r.Key)
	case box.Held:
		return l.line(slog.LevelWarn, about("a letter is on hold because a peer may have handled it: waiting for that peer to accept letters again or exit"), "key", r.Key)
	case box.Barred:
		return l.line(slog.LevelWarn, about("a letter is waiting for an authorized receiver"), "key", r.Key, "reason", r.Text)
	case box.TryFailed:
		return l.line(slog.LevelWarn, about("a letter was not acknowledged, and will be sent again"), "key", r.Key, "error", r.Text)
	case box.NotReady:
		return l.line(slog.LevelInfo, about("a letter is waiting for its receiver, which is busy or stopping"), "key", r.Key, "reason", r.Text)
	case box.Refused:
		return l.line(slog.LevelWarn, about("a letter was refused"), "key", r.Key, "error", r.Text)
	case box.AnswerLost:
		return l.line(slog.LevelWarn, about(answerLost), "key", r.Key, "error", r.Text)
	case box.OutcomeLost:
		return l.line(slog.LevelWarn, about("the receiver no longer knows the outcome of a letter: this box may have been restored from a backup"), "key", r.Key)
	case box.NewID:
		return l.line(slog.LevelWarn, about("a name now refers to a new ID: pending letters remain addressed to the old ID"),
			"name", r.Text, "old", r.Former)
	}
	return l.line(slog.LevelWarn, about("another node receives letters under a name that is already in use: address it by its ID"),
		"name", r.Text, "holder", r.Former)
}

// expired logs each expired letter, and returns the number of those beyond the rate limit.
func (l *logger) expired(all []boxfile.Ended) (unnamed int) {
	for _, letter := range all {
		if !l.warn(lineKind{"a letter has expired", letter.To, letter.Service}, "key", letter.Key, "reason", letter.Reason) {
			unnamed++
		}
	}
	return unnamed
}

func (l *logger) handlerFailed(r *service.Request, err error) {
	message := "a letter handler failed"
	if box.Refusal(err) != nil {
		message = "a letter handler refused a letter"
	}
	l.warn(lineKind{message, r.Caller, r.Name}, "key", r.Key, "error", err)
}

// panicked logs a handler's panic with the current stack, and returns it as an error.
func (l *logger) panicked(p any) error {
	l.Error("a letter handler panicked", "panic", p, "stack", string(debug.Stack()))
	return fmt.Errorf("the handler panicked: %v", p)
}

// fileError logs an error of the file, unless it is nil.
func (l *logger) fileError(err error) {
	if err == nil {
		return
	}
	l.mu.Lock()
	_, ok := l.fileErrors.Allow(err.Error(), time.Now())
	l.mu.Unlock()
	if ok {
		l.failing.Store(true)
		l.Error("the letter box cannot be read or written", "error", err)
	}
}

// fileResult logs a failed transaction, and the first success after a failure.
func (l *logger) fileResult(err error) {
	l.fileError(err)
	if err == nil && l.failing.Load() && l.failing.Swap(false) {
		l.Info("the letter box is writable again")
	}
}
