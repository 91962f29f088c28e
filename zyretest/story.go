package zyretest

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
)

// faultLog is the log of faults that is printed when a test fails.
type faultLog struct {
	began time.Time

	mu    sync.Mutex
	lines []string
}

// now returns the virtual time since the beginning.
func (s *faultLog) now() string { return fmt.Sprintf("%.3f s", time.Since(s.began).Seconds()) }

func (s *faultLog) add(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = append(s.lines, fmt.Sprintf("%12s  %s", s.now(), text))
}

// report returns the faults, and the command that repeats the test with the given name.
func (s *faultLog) report(seed uint64, test string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	const shown = 60
	lines := s.lines
	if hidden := len(lines) - shown; hidden > 0 && !testing.Verbose() {
		lines = append([]string{fmt.Sprintf("(%d earlier events: -v shows all)", hidden)}, lines[hidden:]...)
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
	pattern = strings.ReplaceAll(pattern, "'", `\x27`)
	return fmt.Sprintf("the simulation failed with seed %d, after these events:\n%s\n"+
		"to repeat it, pass seed %[1]d to Simulate, and run: go test -cpu 1 -run '%[3]s'",
		seed, strings.Join(lines, "\n"), pattern)
}
