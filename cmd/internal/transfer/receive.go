package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Receiver implements "zyre receive". Set the exported fields, and then call Run once.
type Receiver struct {
	Dir      string           // the inbox
	Deadline Deadline         // when to stop
	Count    int              // stop after this many files; 0 means no limit
	Asker    *Asker           // if not nil, its open question is redrawn after each line of output
	Command  *rollout.Command // runs for each file; may be nil
	Drain    execute.Drain    // how long a running Command may take after Run is canceled
	// VersionFile, if not empty, contains the version that the device is running.
	VersionFile string
	// Adopt lists the top directories that go to the first mirror with half of their paths. OnAdopt, which is then
	// needed, reports that sender.
	Adopt   []string
	OnAdopt func(name, sender string)
	// Exact is that of tree.Policy.
	Exact bool
	// Embedded, if not nil, is called whenever the inbox is ready. The caller then consumes the events
	// of the node itself.
	Embedded func()

	results  *rollout.Receiver // records the results for the open inbox
	outcomes chan rollout.Outcome
	senders  senders
	seen     int // delivered files; with a Command, its completed runs
	failures int // failed runs of the Command
}

// Run receives and prints files until a limit is reached or ctx is done. If the inbox is moved or
// replaced, it continues in a directory of the same name. With Count, it returns an error if the
// Command has failed for a file. The end of ctx counts as that of the Deadline or, without one, is an
// error before Count is reached. Run consumes the events of the node.
func (r *Receiver) Run(ctx context.Context, m *service.Mesh, opt content.Options, out *Printer) error {
	if r.Embedded == nil {
		defer lifecycle.DropEvents(m.Node())()
	}
	if r.Deadline.Limit > 0 {
		defer m.Node().Observe(zyre.Observer{Event: r.senders.notePeer})()
	}
	err := r.receive(ctx, m, opt, out)
	// With a time limit, Count is only a maximum.
	if err == nil && r.Deadline.Limit == 0 && r.seen < r.Count {
		err = fmt.Errorf("stopped after %d of %s; run the command again to resume", r.seen, console.Count(r.Count, "file"))
	}
	return errors.Join(err, r.failure())
}

// receive receives until a limit is reached, and reopens the inbox if it is moved or replaced.
func (r *Receiver) receive(ctx context.Context, m *service.Mesh, opt content.Options, out *Printer) error {
	tick := hooks.Of(m.Node()).NewPulse(r.Dir)
	for {
		opened, err := os.Stat(r.Dir)
		if err != nil {
			return fmt.Errorf("inbox: %w", err)
		}
		isMoved := func() bool {
			present, err := os.Stat(r.Dir)
			return err != nil || !os.SameFile(opened, present)
		}
		here, moved := UntilMoved(ctx, tick, isMoved)
		err = r.receiveOnce(here, m, opt, out, isMoved)
		if !moved() || r.hasEnough() {
			return err
		}
		if opt.Logger != nil {
			opt.Logger.Warn("the inbox was moved or replaced; reopening it", "folder", r.Dir)
		}
		if err != nil && opt.Logger != nil {
			opt.Logger.Warn("the previous inbox was not closed cleanly", "error", err)
		}
		if err := MakeInbox(r.Dir); err != nil {
			return err
		}
	}
}

// receiveOnce opens the inbox, and receives files into it.
func (r *Receiver) receiveOnce(ctx context.Context, m *service.Mesh, opt content.Options, out *Printer, isMoved func() bool) error {
	rollout.Prepare(&opt)
	queue := NewQueue()
	err := withContent(ctx, m.Node(), opt, queue, func(ctx context.Context, c *content.Content, events <-chan content.Event) error {
		if isFirstInbox := r.results == nil; isFirstInbox { // The flag is not meant for one that replaces it.
			if err := hooks.Of(c).Inbox.Adopt(r.Adopt, r.OnAdopt); err != nil {
				return err
			}
		}
		return r.withResults(ctx, m, c, &opt, events, out, isMoved)
	})
	// The publishers of these files were told that they have arrived.
	for _, ev := range queue.Rest() {
		if ev.Kind != content.Progress && !r.hasEnough() {
			ev.Reason += rollout.Advice(ev.Err)
			printErr := r.print(&ev, out)
			err = cmp.Or(err, printErr)
		}
	}
	return err
}

func (r *Receiver) hasEnough() bool { return r.Count > 0 && r.seen >= r.Count }

// print counts and prints an event.
func (r *Receiver) print(ev *content.Event, out *Printer) error {
	if ev.Kind == content.Delivered && r.Command == nil {
		r.seen++
	}
	return out.PrintEvent(ev)
}

// run prints the events until one of the limits is reached.
func (r *Receiver) run(ctx context.Context, node *zyre.Node, events <-chan content.Event, out *Printer) (err error) {
	defer out.Batch(events)(&err)
	limited, cancel := lifecycle.WithOptionalTimeout(ctx, r.Deadline.Remaining())
	defer cancel()
	unfinished := Unfinished{}
	for !r.hasEnough() {
		select {
		case o := <-r.outcomes:
			if err := r.outcome(o, out); err != nil {
				return err
			}
		case ev := <-events:
			ev.Reason += rollout.Advice(ev.Err)
			r.results.Note(&ev)
			unfinished.note(&ev)
			if r.Deadline.Limit > 0 {
				r.senders.noteFile(&ev)
			}
			r.Asker.hide()
			if err := r.print(&ev, out); err != nil {
				return err
			}
			r.Asker.show()
		case <-limited.Done():
			out.Clear()
			if r.Deadline.Limit == 0 {
				return nil
			}
			for range len(events) { // The output may be slow.
				ev := <-events
				r.results.Note(&ev)
				unfinished.note(&ev)
				_ = out.PrintEvent(&ev) // Flush reports the error.
			}
			return errors.Join(out.Flush(), cmp.Or(unfinished.Err(), r.senders.err(node.Peers())), r.checkQueue())
		}
	}
	return nil
}

// checkQueue returns an error if files are still waiting for the Command.
func (r *Receiver) checkQueue() error {
	if n := r.results.Queued(); n > 0 {
		return fmt.Errorf("stopped before the command had run for %s; it runs when zyre receive starts again", console.Count(n, "file"))
	}
	return nil
}
