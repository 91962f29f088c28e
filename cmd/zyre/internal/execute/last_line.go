package execute

import (
	"io"
	"strings"
	"sync"
)

// EnvironmentText makes a peer's text valid for an environment variable, which cannot
// hold a zero byte.
func EnvironmentText(s string) string { return strings.ReplaceAll(s, "\x00", "") }

// SharedWriter lets several commands write to one place.
type SharedWriter struct {
	mu sync.Mutex
	W  io.Writer
}

// Write writes b as a whole.
func (s *SharedWriter) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.W.Write(b)
}
