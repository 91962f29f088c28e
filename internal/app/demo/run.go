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

// demoTimeout bounds the whole demo, which takes a third of it at the default pace.
const demoTimeout = 30 * time.Second

// Run plays the demo on loopback and narrates it to out, pausing for pace after each scene. It
// returns an error if an expected event does not occur. log may be nil.
func Run(ctx context.Context, out io.Writer, pace time.Duration, log *slog.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, demoTimeout)
	defer cancel()
	d, err := newDemoCast(ctx, out, pace)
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
		{"Three nodes find each other", d.meet},
		{"They form groups", d.group},
		{"A whisper goes to one peer", d.whisper},
		{"A shout goes to a group", d.shout},
		{"A node crashes", d.crash},
		{"It comes back", d.comeBack},
		{"A polite goodbye", d.goodbye},
	}
	d.text.para("This is a Zyre mesh: programs on one network that find each other " +
		"without a server, a name service or any settings. Everything below happens now, " +
		"on the loopback interface of this computer; the times are measured.")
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
	d.text.title("That was it")
	d.text.para(fmt.Sprintf("It took %s. Now try it with people: run \"zyre chat\" in two "+
		"terminals (with \"--interface lo\" to stay on this computer), or on two computers "+
		"of one network.", console.FormatDuration(time.Since(began))))
	return d.text.err
}
