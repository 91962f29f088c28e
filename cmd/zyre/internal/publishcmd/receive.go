package publishcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/rollout"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
)

// receiveOptions says when to stop receiving; zero fields mean never.
type receiveOptions struct {
	dir   string
	limit time.Duration
	count int
	asker *asker // asks about each file; nil: all are received

	command  *rollout.Command // nil if there is none
	drain    execute.Drain
	results  *rollout.Receiver // of the open inbox; nil for zyre track
	outcomes chan rollout.Outcome

	ends     time.Time // when limit is over; zero before the first READY
	seen     int       // how many files were delivered; with a command, how often that has ended
	failures int       // how often the command has failed
}

const receiveHelp = `Receive what is published on the mesh (zyre publish, and programs with package
content) in a folder, which is created if missing. A file appears under its name
when it is complete and verified. Files for a group that --group joins go to the
folder @GROUP in it. A file that its publisher takes back is deleted.

A name belongs to the peer that used it first; with a roster, to all members
that may publish it. Your own files in the folder, and received ones that you
have changed, are never replaced or deleted. With --overwrite, changes to
received files are lost instead, which suits a device that nobody attends.

An interrupted transfer resumes when you start the command again. If DIR is
moved, removed or replaced, the command continues in a folder of that name.

COMMAND runs for each verified file, one after the other, and has the file on
standard input. ZYRE_FILE is its path; ZYRE_FILE_NAME, ZYRE_FILE_GROUP and
ZYRE_FILE_SHA256 describe it. ZYRE_PEER and ZYRE_PEER_NAME are the publisher.
What that has proved is in ZYRE_PEER_KEY, ZYRE_PEER_MEMBER and ZYRE_PEER_ROLES.

zyre publish waits for COMMAND, and gets its exit code and last line of standard
error. After a failure, publishing the file again repeats COMMAND; after a
success, it does not. If COMMAND is interrupted, as by a reboot, it runs again
at the next start, and ZYRE_ATTEMPT counts up from 1. At Ctrl-C or SIGTERM, zyre
waits for it. With --count, a failure of COMMAND gives exit code 1.`

// NewReceive returns the command "receive".
func NewReceive() *cobra.Command {
	var flags cli.MeshFlags
	var r receiveOptions
	var bounds InboxFlags
	var ask, overwrite bool
	cmd := &cobra.Command{
		Use:   "receive DIR [-- COMMAND...]",
		Short: "Receive the files that peers publish",
		Long:  receiveHelp,
		Example: `  zyre receive inbox
  zyre receive inbox --group DEPLOY --count 1   # wait for one file
  zyre receive inbox --ask                      # decide about each file
  zyre receive inbox -- sh -c './install "$ZYRE_FILE"'`,
		Args: checkReceiveArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if r.limit < 0 || r.count < 0 {
				return console.Usagef("--for and --count must not be negative")
			}
			log, err := cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
			if err != nil {
				return err
			}
			r.dir = args[0]
			part, err := r.prepareCommand(cmd, args[1:], flags.JSON)
			if err != nil {
				return err
			}
			flags.ExtraHeaders = map[string]string{rollout.Header: part}
			if len(bounds.from) > 0 {
				flags.ExtraHeaders[selectiveHeader] = "1"
			}
			opt := content.Options{Inbox: r.dir, Overwrite: overwrite, Logger: log}
			if err := bounds.Apply(&opt); err != nil {
				return err
			}
			if ask {
				if r.asker, err = newAsker(cmd.InOrStdin(), cmd.ErrOrStderr(), cmd.Context().Done()); err != nil {
					return err
				}
				opt.Ask = r.asker.ask
			}
			if err := MakeInbox(r.dir); err != nil {
				return err
			}
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				flags.WarnOpen(cmd.ErrOrStderr())
				if r.command != nil {
					cli.WarnOpenCommand(cmd, m.Node(), args[1])
				}
				err := r.receive(ctx, m, opt, newTransferPrinter(out, cmd.OutOrStdout()))
				return errors.Join(err, r.failure())
			})
		},
	}
	cli.DurationVar(cmd.Flags(), &r.limit, "for", 0, "stop after this `time` (default: never)")
	cmd.Flags().IntVar(&r.count, "count", 0, "stop after `N` files (default: never)")
	cmd.Flags().BoolVar(&ask, "ask", false, "ask about each file before it is received")
	cmd.Flags().BoolVar(&overwrite, "overwrite", false, "let publishers replace and delete received files that\nwere changed here")
	cli.DrainVar(cmd.Flags(), &r.drain.Limit)
	bounds.Add(cmd.Flags())
	flags.Add(cmd)
	return cmd
}

// receive receives until a limit is reached, in whichever folder has the name of the inbox.
func (r *receiveOptions) receive(ctx context.Context, m *service.Mesh, opt content.Options, out *transferPrinter) error {
	tick := hooks.Of(m.Node()).NewPulse()
	for {
		opened, err := os.Stat(r.dir)
		if err != nil {
			return fmt.Errorf("inbox: %w", err)
		}
		here, moved := untilMoved(ctx, tick, func() bool {
			present, err := os.Stat(r.dir)
			return err != nil || !os.SameFile(opened, present)
		})
		err = r.receiveOnce(here, m, opt, out)
		hasEnough := r.count > 0 && r.seen >= r.count
		if !moved() || hasEnough {
			return err
		}
		if opt.Logger != nil {
			opt.Logger.Warn("the inbox was moved or replaced, and is opened again", "folder", r.dir)
		}
		if err != nil && opt.Logger != nil {
			opt.Logger.Warn("the former inbox was not closed cleanly", "error", err)
		}
		if err := MakeInbox(r.dir); err != nil {
			return err
		}
	}
}

// receiveOnce opens the inbox, and receives in it.
func (r *receiveOptions) receiveOnce(ctx context.Context, m *service.Mesh, opt content.Options, out *transferPrinter) error {
	return withContent(ctx, m.Node(), opt, func(ctx context.Context, c *content.Content, events <-chan content.Event) error {
		end, err := TakeOffers(m, c)
		if err != nil {
			return err
		}
		defer end()
		return r.withResults(ctx, m, c, opt.Logger, events, out)
	})
}

// answerTime is how long the end of a command waits to tell senders that their files have
// arrived.
const answerTime = time.Second

// TakeOffers receives the files that peers send to this node alone: see zyre publish --to.
func TakeOffers(m *service.Mesh, c *content.Content) (end func(), err error) {
	offers, err := m.Serve(content.OfferService, func(ctx context.Context, r *service.Request) ([]byte, error) {
		err := c.Take(ctx, r.Caller, r.Body)
		refusal, isRefused := errors.AsType[*access.Refusal](err)
		switch {
		case isRefused:
			return nil, service.Fail(403, refusal.Error())
		case errors.Is(err, filemq.ErrDeclined):
			return nil, service.Fail(409, "declined")
		case errors.Is(err, content.ErrNotTaken):
			return nil, service.Fail(409, rollout.WithAdvice(strings.TrimPrefix(err.Error(), content.ErrNotTaken.Error()+": ")))
		}
		return nil, err
	})
	if err != nil {
		return nil, err
	}
	return func() {
		last, cancel := context.WithTimeout(context.Background(), answerTime)
		defer cancel()
		_ = offers.Close(last) // a sender without an answer asks again
	}, nil
}

// MakeInbox creates a folder if it does not exist.
func MakeInbox(dir string) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return fmt.Errorf("inbox: %w", err)
	}
	return nil
}

// rest returns what is left of the time limit, which begins at the first call, or 0 for none.
func (r *receiveOptions) rest() time.Duration {
	if r.limit == 0 {
		return 0
	}
	if r.ends.IsZero() {
		r.ends = time.Now().Add(r.limit)
	}
	return max(time.Until(r.ends), 1)
}

// run prints the events until one of the limits is reached.
func (r *receiveOptions) run(ctx context.Context, events <-chan content.Event, out *transferPrinter) error {
	ctx, cancel := lifecycle.ForAtMost(ctx, r.rest())
	defer cancel()
	for r.count == 0 || r.seen < r.count {
		select {
		case o := <-r.outcomes:
			if err := r.outcome(o, out); err != nil {
				return err
			}
		case ev := <-events:
			if r.results != nil {
				ev.Reason = rollout.WithAdvice(ev.Reason)
				r.results.Note(&ev)
			}
			r.asker.hide()
			if err := out.event(&ev); err != nil {
				return err
			}
			r.asker.show()
			if ev.Kind == content.Delivered && r.command == nil {
				r.seen++
			}
		case <-ctx.Done():
			out.clear()
			return nil
		}
	}
	return nil
}
