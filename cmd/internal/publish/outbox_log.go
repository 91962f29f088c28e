package publish

import (
	"context"
	"log/slog"
	"strings"
)

// outboxLog is the log handler of an Outbox. It drops two warnings of package letters: a refusal,
// which RunTo returns as its error, and a node ID that differs from the box's, which is harmless
// because an outbox receives no letters.
type outboxLog struct{ slog.Handler }

func (h outboxLog) Handle(ctx context.Context, r slog.Record) error {
	if r.Message == "a letter was refused" || strings.HasPrefix(r.Message, "this node's ID differs") {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

func (h outboxLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return outboxLog{h.Handler.WithAttrs(attrs)}
}

func (h outboxLog) WithGroup(name string) slog.Handler {
	return outboxLog{h.Handler.WithGroup(name)}
}
