package calls

import (
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/engine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// lossNoticeInterval is the time between two notices of lost shouts. Losses are summed meanwhile.
const lossNoticeInterval = 10 * time.Second

// Level is the importance of a notice. The values are those of log/slog.
type Level int

// The levels of notices.
const (
	Info  Level = 0
	Warn  Level = 4
	Error Level = 8
)

// Notice is a log line.
type Notice struct {
	Level Level
	Text  string
	Args  []any // keys and values
	Vital bool  // It must not be dropped; the engine rate-limits it.
}

func (e *Engine) notice(level Level, text string, args ...any) {
	e.fx.Notices = append(e.fx.Notices, Notice{Level: level, Text: text, Args: args})
}

// losses counts lost shouts.
type losses struct {
	unlogged []engine.Loss
	total    uint64
	due      mono.Time // when the next notice may be given
}

func (ls *losses) add(loss engine.Loss) {
	for i := range ls.unlogged {
		if l := &ls.unlogged[i]; l.Site == loss.Site && l.Reason == loss.Reason {
			l.Count += loss.Count
			return
		}
	}
	ls.unlogged = append(ls.unlogged, loss)
}

func (e *Engine) logLosses(now mono.Time) {
	ls := &e.losses
	if len(ls.unlogged) == 0 || now < ls.due {
		return
	}
	for _, l := range ls.unlogged {
		ls.total += l.Count
		args := []any{"from", l.Site, "count", l.Count, "total", ls.total, "why", l.Reason}
		e.fx.Notices = append(e.fx.Notices, Notice{Level: Error, Text: "shouts are lost", Args: args, Vital: true})
	}
	ls.unlogged = nil
	ls.due = now.Add(lossNoticeInterval)
}
