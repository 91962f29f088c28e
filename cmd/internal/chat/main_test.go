package chat

import (
	"context"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// newTestSession returns a session of ann that is not running, and its output. Ann has one guest, Mia.
func newTestSession(t *testing.T) (*Session, *strings.Builder) {
	t.Helper()
	return newTestSessionWith(t, talk.Options{})
}

func newTestSessionWith(t *testing.T, opt talk.Options) (*Session, *strings.Builder) {
	t.Helper()
	core, err := talk.Start(t.Context(), zyre.Config{Name: "ann", Interface: "lo", BeaconPort: -1}, opt)
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, core.Close(context.Background())) })
	_, err = core.Admit(strings.Repeat("a", 32), "Mia")
	check.NoError(t, err)
	out := &strings.Builder{}
	screen, err := ui.OpenScreen(strings.NewReader(""), out, out, false)
	check.NoError(t, err)
	return NewSession(core, newInput(screen), Options{Stdout: out, Stderr: out}), out
}
