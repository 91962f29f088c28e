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

// subscribeToBurst runs "sub" with a queue of that length, while 100 messages arrive.
func subscribeToBurst(t *testing.T, queue, count int) (printed int, err error) {
	node := zyretest.Start(t, zyre.Config{Discard: true, Limits: zyre.Limits{SubscriptionMsgs: queue}})
	ctx, end := context.WithCancel(t.Context())
	defer end()
	// The reader is so slow that the time is over while it reads the READY line.
	stdout := &hookedOutput{onFirst: func() {
		for range 100 {
			if err := node.Publish(ctx, "a", []byte("text")); err != nil {
				t.Error(err)
			}
		}
		end()
	}}
	var stderr strings.Builder
	s := subscriber{filters: []string{"a"}, count: count, stderr: &stderr, shutdown: new(lifecycle.Shutdown)}
	err = s.run(s.shutdown.Begin(ctx), node, console.NewPrinter(stdout, false))
	err = errors.Join(err, s.shutdown.Finish(func() error { return lifecycle.Quit(node) }))
	if hasWarned := strings.Contains(stderr.String(), "zyre: dropped"); hasWarned != (err != nil) {
		t.Errorf("the error is %v, and standard error has %q", err, &stderr)
	}
	return strings.Count(stdout.String(), " MESSAGE "), err
}

func TestSubPrintsTheMessagesThatArrivedBeforeItsEnd(t *testing.T) {
	if printed, err := subscribeToBurst(t, 0, 0); printed != 100 || err != nil {
		t.Errorf("printed %d of 100 messages: %v", printed, err)
	}
}

func TestSubFailsIfItHasDroppedMessages(t *testing.T) {
	if printed, err := subscribeToBurst(t, 30, 0); printed != 30 || err == nil || !strings.Contains(err.Error(), "70 messages") {
		t.Errorf("printed %d messages: %v", printed, err)
	}
	if printed, err := subscribeToBurst(t, 0, 1); printed != 1 || err != nil {
		t.Errorf("with --count 1, printed %d messages: %v", printed, err)
	}
}
