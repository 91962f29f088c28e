package chat

import (
	"context"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	calls "github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// watchedScreen calls onClose instead of closing.
type watchedScreen struct {
	ui.Screen
	onClose func()
}

func (s watchedScreen) Close() { s.onClose() }

func TestTheTerminalIsRestoredBeforeTheServicesStop(t *testing.T) {
	session, _ := newTestSession(t)
	session.opt.AwaitRoster = func(context.Context, *zyre.Node) {}
	isClosed := false
	session.screen = watchedScreen{session.screen, func() {
		isClosed = true
		unused := func(context.Context, *calls.Request) ([]byte, error) { return nil, nil }
		if _, err := session.talk.Mesh().Serve("probe", unused); err != nil {
			t.Errorf("the services have stopped before the screen was closed: %v", err)
		}
	}}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	check.NoError(t, session.Run(ctx))
	if !isClosed {
		t.Error("the screen is still open")
	}
}
