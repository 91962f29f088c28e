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

// Run plays the demo on loopback and narrates it to out, pausing for pace after each scene. It
// returns an error if an expected event does not occur. log may be nil.
func Run(ctx context.Context, out io.Writer, pace time.Duration, log *slog.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, demoTimeout)
	defer cancel()
	d, err := newDemo(ctx, out, pace)
	if err != nil {
		return err
	}
	d.log = log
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
		if err := lifecycle.Pause(ctx, d.pace); err != nil {
			return err
		}
	}
	d.text.title("Next steps")
	d.text.para(fmt.Sprintf("The demo took %s. To try a mesh yourself, run \"zyre chat\" on two machines on the same "+
		"network, or \"zyre chat --interface lo\" in two terminals on this one.", console.FormatDuration(time.Since(began))))
	return d.text.err
}
