package demo

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/clock"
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
	Logger  *slog.Logger  // receives the logs of the nodes; if nil, they are discarded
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
	opt.Logger = cmp.Or(opt.Logger, slog.New(slog.DiscardHandler))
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
		{"Discovery", d.discover},
		{"Topics", d.retain},
		{"Calls", d.call},
		{"HTTP between peers", d.fetchPage},
		{"A broken connection loses nothing", d.breakConnection},
		{"Groups and raw messages", d.talk},
		{"A crash", d.crash},
	}
	d.text.para("This is a real mesh on your loopback interface, with no server and no configuration. All numbers are measured live.")
	for i, scene := range scenes {
		d.text.title(fmt.Sprintf("%d. %s", i+1, scene.title))
		if err := scene.act(ctx); err != nil {
			return fmt.Errorf("demo, step %d (%s): %w", i+1, scene.title, err)
		}
		if err := clock.Sleep(ctx, d.opt.Pace); err != nil {
			return err
		}
	}
	d.text.title("Next steps")
	d.text.para(`Install the command with "go install ./cmd/zyre" in a clone. Then run these in two terminals, or on two machines:`)
	d.text.command("zyre pub home/temperature 21.5 --stay")
	d.text.command("zyre sub 'home/#'")
	return d.text.err
}
