package demo

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
)

// demoTimeout limits the duration of the whole demo, with ample room for the longest --pace.
const demoTimeout = 30 * time.Second

// The default and the longest pause after each scene.
const (
	DefaultPace = 700 * time.Millisecond
	MaxPace     = 3 * time.Second
)

// Options configures Run.
type Options struct {
	Pace    time.Duration // the pause after each scene
	Logger  *slog.Logger  // receives the logs of the nodes; may be nil
	Command []string      // the arguments that precede CarolFlag when the demo starts its own executable
}

// CheckPace returns a usage error if pace is not a valid value for --pace.
func CheckPace(pace time.Duration) error {
	if pace < 0 || pace > MaxPace {
		return console.Usagef("--pace %v: must be between 0s and %v", pace, MaxPace)
	}
	return nil
}

// Run plays the demo on loopback and narrates it to out. It returns an error if an expected event
// does not occur.
func Run(ctx context.Context, out io.Writer, opt Options) error {
	ctx, cancel := context.WithTimeout(ctx, demoTimeout)
	defer cancel()
	d, err := newDemo(ctx, out, opt)
	if err != nil {
		return err
	}
	defer d.end()
	return d.play(ctx)
}

// play runs the scenes in order; the first that fails ends the demo.
func (d *demo) play(ctx context.Context) error {
	scenes := []struct {
		title string
		act   func(context.Context) error
	}{
		{"Discovery", d.meet},
		{"Groups", d.group},
		{"Whisper: a message to one peer", d.whisper},
		{"Shout: a message to a group", d.shout},
		{"Crash detection", d.crash},
		{"Reconnection", d.restartCarol},
		{"Clean shutdown", d.goodbye},
	}
	d.text.para("In a Zyre mesh, programs on the same network discover each other without a server, a name service or " +
		"any configuration. This demo runs a real mesh on your loopback interface. All times are measured live.")
	began := time.Now()
	for i, scene := range scenes {
		d.text.title(fmt.Sprintf("%d. %s", i+1, scene.title))
		if err := scene.act(ctx); err != nil {
			return fmt.Errorf("demo, step %d (%s): %w", i+1, scene.title, err)
		}
		if err := lifecycle.Pause(ctx, d.opt.Pace); err != nil {
			return err
		}
	}
	d.text.title("Next steps")
	d.text.para(fmt.Sprintf("The demo took %s. To try a mesh yourself, run \"zyre sub 'home/#'\" in one terminal, and "+
		"\"zyre pub home/temperature 21.5\" in another terminal or on another machine. In a clone of the repository, "+
		"\"go install ./cmd/zyre\" installs that command.", console.FormatDuration(time.Since(began))))
	return d.text.err
}
