package node

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// newScript returns a script for tests that call the engine between its commands.
func newScript() *script {
	return &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Seed: 1}}
}

// play runs one command for each line, and ignores the output.
func (s *script) play(t *testing.T, lines string) {
	t.Helper()
	for line := range strings.Lines(lines) {
		s.do(enginetest.Read(t, strings.TrimSpace(line)))
	}
}
