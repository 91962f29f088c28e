package publish

import (
	"log/slog"
	"strings"
	"testing"
)

func TestOutboxLogKeepsOtherWarnings(t *testing.T) {
	var out strings.Builder
	log := slog.New(outboxLog{slog.NewTextHandler(&out, nil)}).With("file", "box").WithGroup("letter")
	log.Warn("a letter was refused")
	log.Warn("a letter has expired", "key", 1)
	_, got, _ := strings.Cut(out.String(), "msg=")
	if want := "\"a letter has expired\" file=box letter.key=1\n"; got != want {
		t.Errorf("logged %q, want %q", got, want)
	}
}
