package pipe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/logwrite"
)

type logParams struct {
	Text  string         `json:"text" required:"true"`
	Level string         `json:"level"`
	Attrs map[string]any `json:"attrs"`
}

// log never blocks: the reporter buffers the newest records for collectors that connect later.
func (s *session) log(p logParams) (task, error) {
	level, err := logwrite.ParseLevel(cmp.Or(p.Level, "info"))
	if err != nil {
		return task{}, errorf(codeParams, "level %v", err)
	}
	if !s.reporter.On() {
		return task{}, errorf(codeFailed, "--report=false prevents log lines from reaching the collectors: remove that flag")
	}
	convertAttrs(p.Attrs)
	return task{lane: "log", run: func(context.Context) (any, error) {
		s.hasLogged.Store(true)
		s.reporter.Log(level, p.Text, p.Attrs)
		return map[string]int{"collectors": s.reporter.Stats().Connected}, nil
	}}, nil
}

// flushLog sends the client's remaining log records to the collectors before the node closes.
func (s *session) flushLog(ctx context.Context) {
	if !s.hasLogged.Load() {
		return
	}
	err := logwrite.Flush(ctx, s.node, s.reporter, s.began, defaultWait, s.rawStderr)
	if errors.Is(err, logwrite.ErrNoCollector) {
		warn(s.stderr, "no collector was found, so the last log lines may be lost")
	} else if err != nil {
		warn(s.stderr, "cannot deliver the last log lines: %s", console.Message(err))
	}
}

// convertAttrs converts JSON values in place to the types that a log record supports. An array
// becomes its JSON text.
func convertAttrs(attrs map[string]any) {
	for key, value := range attrs {
		switch value := value.(type) {
		case map[string]any:
			convertAttrs(value)
		case []any:
			line := console.JSONLine(value)
			attrs[key] = string(line[:len(line)-1])
		case json.Number:
			attrs[key] = parseNumber(value)
		}
	}
}

func parseNumber(text json.Number) any {
	if whole, err := text.Int64(); err == nil {
		return whole
	}
	if fraction, err := text.Float64(); err == nil {
		return fraction
	}
	return text.String()
}
