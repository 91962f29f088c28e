package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/service"
)

// withResults answers the queries of publishers and runs the command while files are received.
func (r *Receiver) withResults(ctx context.Context, m *service.Mesh, c *content.Content, opt *content.Options,
	events <-chan content.Event, out *Printer, isMoved func() bool,
) error {
	if r.Command != nil {
		r.Command.Supervisor = execute.NewSupervisor()
		defer r.Command.Supervisor.Close()
	}
	how := rollout.Receiving{From: opt.From, VersionFile: r.VersionFile}
	results, err := rollout.NewReceiver(m, c, r.Command, cmp.Or(opt.Logger, slog.New(slog.DiscardHandler)), how)
	if err != nil {
		return fmt.Errorf("inbox: %w", err)
	}
	r.results = results
	endMirrors, err := r.acceptMirrors(m, c, opt, results) // first, so that no receiver seems to lack it
	var endOffers func()
	if err == nil {
		defer endMirrors()
		endOffers, err = AcceptOffers(m, c, &OfferHooks{IsMoved: isMoved, Answered: results.NoteOffer})
	}
	if err == nil {
		defer endOffers()
		out.Linef("%s %-9s %s is receiving into %s", out.Clock(), "READY", console.NameWithID(m.Node().Name(), m.Node().ID()), r.Dir)
		err = out.Flush()
		if r.Embedded != nil {
			r.Embedded()
		}
	}
	running, stop := context.WithCancel(ctx)
	outcomes := make(chan rollout.Outcome, 1)
	out.LabelOf = results.LabelOf
	r.outcomes = outcomes
	left := r.Count - r.seen // never reaches 0 without --count
	go results.Run(running, func(o rollout.Outcome) bool {
		outcomes <- o
		left--
		return left != 0
	})
	if err == nil {
		err = r.run(ctx, m.Node(), events, out)
	}
	stop()
	if r.Command == nil && errors.Is(err, lifecycle.ErrOutput) {
		// The canceled context keeps Close from waiting for publishers, whose files could not be printed.
		return errors.Join(err, results.Close(running))
	}
	if r.Command == nil {
		return errors.Join(err, results.Close(context.Background()))
	}
	finished := make(chan error, 1)
	go func() { finished <- r.Drain.Finish(r.Command.Supervisor, results.Close) }()
	for {
		select {
		case o := <-outcomes:
			printErr := r.outcome(o, out)
			err = cmp.Or(err, printErr)
		case drainErr := <-finished:
			if len(outcomes) > 0 {
				printErr := r.outcome(<-outcomes, out)
				err = cmp.Or(err, printErr)
			}
			return errors.Join(err, drainErr)
		}
	}
}

// jsonOutcome is the end of a command as --json prints it.
type jsonOutcome struct {
	Type   string `json:"type"`
	Group  string `json:"group,omitempty"`
	File   string `json:"file"`
	SHA256 string `json:"sha256"`
	Label  string `json:"label,omitempty"`
	OK     bool   `json:"ok"`
	Exit   int    `json:"exit,omitempty"`
	Reason string `json:"reason,omitempty"`
}

// outcome counts and prints the result of the command.
func (r *Receiver) outcome(o rollout.Outcome, out *Printer) error {
	r.seen++
	if o.Reason != "" {
		r.failures++
	}
	r.Asker.hide()
	defer r.Asker.show()
	out.Clear()
	out.Object(jsonOutcome{"COMMAND", o.File.Group, o.File.Name, o.File.SHA256, o.Label, o.Reason == "", o.Exit, o.Reason})
	out.Linef("%s %-9s %s: %s", out.Clock(), "COMMAND", console.Escape(o.File.Name), console.Escape(cmp.Or(o.Reason, "ok")))
	return out.Flush()
}

// failure returns an error if the command has failed for one of the files of --count.
func (r *Receiver) failure() error {
	if r.Count == 0 || r.failures == 0 {
		return nil
	}
	return fmt.Errorf("the command failed for %s", console.Count(r.failures, "file"))
}
