package zrelog

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// Close would wait for either collector, but Shutdown has a deadline.
func TestShutdownLimitsTheWaitForACollector(t *testing.T) {
	for name, subscribes := range map[string]bool{"does not subscribe": false, "does not read": true} {
		t.Run(name, func(t *testing.T) {
			cfg := mesh(t)
			var prefixes []string
			if subscribes {
				prefixes = []string{""}
			}
			s := listen(t, prefixes...)
			s.block = make(chan struct{})
			defer close(s.block)
			start(t, collects(cfg, s.endpoint()), "collector")
			n := start(t, cfg, "reporter")
			r := attach(t, n, Options{})
			check.Eventually(t, "the collector is connected", func() bool {
				stats := r.Stats()
				return stats.Collectors == 1 && (stats.Connected == 1) == subscribes
			})
			r.Log(Info, "last words", nil)

			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			defer cancel()
			const want = "closing log reporter: the last records may not have reached a collector"
			if err := n.Shutdown(ctx); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), want) {
				t.Errorf("Shutdown returned %v, want %q", err, want)
			}
		})
	}
}
