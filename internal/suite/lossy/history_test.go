package lossy

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"
)

// history records what happens in a simulation. It is safe for concurrent use.
type history struct {
	began time.Time

	mu      sync.Mutex
	lines   []string
	failure string // the first one, from which the others usually follow
}

// age returns the time since the start of the simulation.
func (h *history) age() time.Duration { return time.Since(h.began) }

func (h *history) note(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lines = append(h.lines, fmt.Sprintf("%10.6f %s", h.age().Seconds(), fmt.Sprintf(format, args...)))
}

// Write notes a line of a log.
func (h *history) Write(line []byte) (int, error) {
	h.note("%s", strings.TrimSpace(string(line)))
	return len(line), nil
}

func (h *history) fail(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	h.note("FAILURE: %s", text)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.failure == "" {
		h.failure = text
	}
}

func (h *history) hasFailed() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.failure != ""
}

// report fails the test if the simulation has failed so far.
func (h *history) report(t *testing.T) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.failure != "" {
		t.Error(h.failure)
	}
	if h.failure != "" || *verbose {
		t.Logf("history, in seconds:\n%s", strings.Join(h.lines, "\n"))
	}
}
