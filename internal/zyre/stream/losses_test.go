package stream

import (
	"log/slog"
	"strings"
	"testing"
)

// A peer that resets many streams neither floods the log nor displaces the losses of others.
func TestRepeatedLossesCountOnce(t *testing.T) {
	var log strings.Builder
	h := &Host{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil))}}
	h.recordLoss(&slot{peer: Peer{Name: "ann"}, port: 80})
	for range 2 * maxLosses {
		h.recordLoss(&slot{peer: Peer{Name: "bob"}, port: 80})
	}
	if lines := strings.Count(log.String(), "\n"); lines != 2 {
		t.Errorf("%d warnings were logged", lines)
	}
	if err := h.Unconfirmed(); err == nil || !strings.Contains(err.Error(), `"ann" on port 80, "bob" on port 80:`) {
		t.Errorf("the error is %v", err)
	}
}
