package meshcmd

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// hookedOutput calls onFirst during its first write.
type hookedOutput struct {
	strings.Builder
	onFirst func()
}

func (o *hookedOutput) Write(b []byte) (int, error) {
	if o.Len() == 0 {
		o.onFirst()
	}
	return o.Builder.Write(b)
}

func TestSubPrintsTheMessagesThatArrivedBeforeItsEnd(t *testing.T) {
	const messages = 100
	node := zyretest.Start(t, zyre.Config{Discard: true})
	ctx, end := context.WithCancel(t.Context())
	defer end()
	// The reader is so slow that the time is over while it reads the READY line.
	stdout := &hookedOutput{onFirst: func() {
		for range messages {
			if err := node.Publish(ctx, "a", []byte("text")); err != nil {
				t.Error(err)
			}
		}
		end()
	}}
	s := subscriber{filters: []string{"a"}, shutdown: new(lifecycle.Shutdown)}
	err := s.run(s.shutdown.Begin(ctx), node, console.NewPrinter(stdout, false))
	if err := errors.Join(err, s.shutdown.Finish(func() error { return lifecycle.Quit(node) })); err != nil {
		t.Error(err)
	}
	if got := strings.Count(stdout.String(), " MESSAGE "); got != messages {
		t.Errorf("printed %d of %d messages", got, messages)
	}
}
