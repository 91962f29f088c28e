package member

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// These helpers serve tests that set up a member with script commands, and then check what
// scripts do not print.

const second = mono.Time(time.Second)

var self, ann, bob = enginetest.ID("SELF"), enginetest.ID("ANN"), enginetest.ID("BOB")

func newScript(t *testing.T) *script {
	s := &script{t: t, calls: map[string]*Call{}, heard: map[zre.ID]mono.Time{}}
	s.m = New(Config{ID: self, Key: keyOfNode(self), Seed: 1, Wall: epoch})
	return s
}

// play returns a member that has run commands, which are separated by " | ".
func play(t *testing.T, commands string) *script {
	s := newScript(t)
	s.run(commands)
	return s
}

// opened is like play for a member that has first opened its map alone, which takes two seconds.
func opened(t *testing.T, commands string) *script { return play(t, "start | wait 2s | "+commands) }

// run runs commands, and returns their output without times, with " | " between the lines.
func (s *script) run(commands string) string {
	var lines []string
	for command := range strings.SplitSeq(commands, " | ") {
		for line := range strings.Lines(s.do(command)) {
			_, text, _ := strings.Cut(strings.TrimSpace(line), " ")
			lines = append(lines, text)
		}
	}
	return strings.Join(lines, " | ")
}

func (s *script) want(commands, output string) {
	s.t.Helper()
	check.Equal(s.t, commands, s.run(commands), output)
}

// entry returns an entry of ANN in the notation of scripts.
func entry(t *testing.T, text string) *engine.Entry {
	return newScript(t).holding(ann, text).Shared()[0]
}
