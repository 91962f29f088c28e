package publishcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/link"
)

// trackOptions are the folders and flags of "track".
type trackOptions struct {
	src, dst string
	readOnly bool
	limit    time.Duration
	json     bool
	logLevel string
}

// NewTrack returns the command "track".
func NewTrack() *cobra.Command {
	var t trackOptions
	cmd := &cobra.Command{
		Use:   "track SRC DST",
		Short: "Keep a copy of a folder up to date",
		Long: `Copy the folder SRC to the folder DST, which is created if missing, and then
every change and deletion as it happens. A file appears in DST under its name
when it is complete and verified. Other files in DST stay. So does a copy that
you have changed: if SRC replaces it, it gets the name NAME.changed-1.

Hidden files are copied too. A file that is written to all the time, such as a
log, is copied as far as it has got, again and again.

It runs until interrupted. Started again, it copies what has changed meanwhile,
deletes what was deleted, and resumes a file that was interrupted. For that it
keeps a journal in the folder .filemq of both; with --read-only, not in SRC. If
SRC or DST is moved or replaced, or a disk is mounted there, it continues with
the folder that is there now. Copies of files that this SRC never had stay.
A copy that you delete comes back at its next change or the next start.

At the end of --for, the exit code is 1 if files could not be copied.

The two are a server and a client of FILEMQ on this computer, encrypted, which
talk to nobody else.`,
		Example: `  zyre track photos /mnt/backup/photos
  zyre track --read-only /srv/reports reports --for 1h`,
		Args: cli.Paths(2, 2, "SRC DST"),
		RunE: func(cmd *cobra.Command, args []string) error {
			t.src, t.dst = args[0], args[1]
			return t.run(cmd)
		},
	}
	fs := cmd.Flags()
	fs.BoolVar(&t.readOnly, "read-only", false, "write nothing to SRC: what is deleted while\nnobody tracks stays in DST")
	cli.DurationVar(fs, &t.limit, "for", 0, "stop after this `time` (default: never)")
	fs.StringVar(&t.logLevel, "log-level", "warn", "`level` of the log on standard error: debug, info,\nwarn, error or off")
	fs.BoolVarP(&t.json, "json", "j", false, "print one JSON object per line")
	return cmd
}

// check checks the folders, and creates DST.
func (t *trackOptions) check() error {
	if t.limit < 0 {
		return console.Usagef("--for %v: must not be negative", t.limit)
	}
	info, err := os.Stat(t.src)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return fmt.Errorf("%s is not a folder", t.src)
	}
	if err := os.MkdirAll(t.dst, 0o777); err != nil {
		return err
	}
	src, err := realPath(t.src)
	if err != nil {
		return err
	}
	dst, err := realPath(t.dst)
	if err != nil {
		return err
	}
	if contains(src, dst) || contains(dst, src) {
		return console.Usagef("%s and %s must not be inside each other", t.src, t.dst)
	}
	return nil
}

// realPath returns the path of a folder without symbolic links.
func realPath(dir string) (string, error) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return "", err
	}
	return filepath.Abs(dir)
}

// contains reports whether inner is outer, or a folder in it.
func contains(outer, inner string) bool {
	rel, err := filepath.Rel(outer, inner)
	return err == nil && rel != ".." && !strings.HasPrefix(rel, ".."+string(filepath.Separator))
}

func (t *trackOptions) run(cmd *cobra.Command) error {
	log, err := cli.NewLogger(cmd.ErrOrStderr(), t.logLevel)
	if err != nil {
		return err
	}
	log = cmp.Or(log, slog.New(slog.DiscardHandler))
	if err := t.check(); err != nil {
		return err
	}
	out := console.NewPrinter(cmd.OutOrStdout(), t.json)
	show := newTransferPrinter(out, cmd.OutOrStdout())
	ctx := cmd.Context()
	r := receiveOptions{limit: t.limit}
	for {
		moved, err := t.track(ctx, log, func(ctx context.Context, events <-chan content.Event) error {
			out.Object(map[string]string{"type": "READY", "source": t.src, "path": t.dst})
			out.Linef("%s %-9s %s follows %s", out.Clock(), "READY", t.dst, t.src)
			if err := out.Flush(); err != nil {
				return err
			}
			return r.run(ctx, events, show)
		})
		if !moved {
			return err
		}
		if err != nil {
			log.Warn("a folder was moved or replaced", "error", err)
		}
		waiting, cancel := lifecycle.ForAtMost(ctx, r.rest())
		err = t.await(waiting, log)
		over := waiting.Err() != nil
		if cancel(); err != nil || over {
			return err
		}
	}
}

// checkInterval is the time between two looks at whether SRC and DST are still the folders
// that were opened.
const checkInterval = time.Second

// await waits until SRC exists, and creates DST if it is gone.
func (t *trackOptions) await(ctx context.Context, log *slog.Logger) error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	for told := false; ; told = true {
		err := t.check()
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if !told {
			log.Warn("nothing is copied until the folder is back", "error", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// untilMoved returns a context that ends when isMoved, which it calls at each tick, finds that a
// folder is not where it was. moved, which ends it too, reports whether that has happened.
func untilMoved[Tick any](ctx context.Context, tick <-chan Tick, isMoved func() bool) (_ context.Context, moved func() bool) {
	ctx, cancel := context.WithCancel(ctx)
	done, found := make(chan struct{}), false
	go func() {
		defer close(done)
		for !found {
			select {
			case <-ctx.Done():
				return
			case <-tick:
			}
			found = isMoved()
		}
		cancel()
	}()
	return ctx, func() bool {
		cancel()
		<-done
		return found
	}
}

// trackTimeout bounds how long SRC and DST are read before the first copy. Files that
// have not been read by then may be copied again.
const trackTimeout = time.Minute

// snapshotInterval is how long a file of SRC can change before it is copied although it
// still changes.
const snapshotInterval = 10 * time.Second

// track keeps DST equal to SRC while work runs. If one of the folders is replaced by
// another, it ends work and returns true.
func (t *trackOptions) track(ctx context.Context, log *slog.Logger, work func(context.Context, <-chan content.Event) error) (moved bool, err error) {
	goodbye := context.Background() // writes that have begun are completed
	src, err := dirstore.Open(dirstore.Config{Dir: t.src, AllNames: true, Snapshot: snapshotInterval, ReadOnly: t.readOnly, Logger: log})
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, src.Close()) }()
	dst, err := openCopy(t.dst, log)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, dst.Close()) }()

	keys, err := curve.Generate()
	if err != nil {
		return false, err
	}
	server, err := filemq.Serve(ctx, filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: src}}, Curve: allowOnly(keys), Logger: log,
	})
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, server.Close(goodbye)) }()
	// The client recognizes files that DST already has when it subscribes.
	settle, cancel := context.WithTimeout(ctx, trackTimeout)
	if err = src.Settle(settle); err == nil {
		err = dst.Settle(settle)
	}
	if cancel(); err != nil && settle.Err() == nil {
		return false, err
	}
	if err := dst.adopt(ctx, src, t.src); err != nil && ctx.Err() == nil {
		return false, err
	}
	events := NewTransferEvents()
	var failed failedCopies
	client, err := filemq.Connect(filemq.ClientConfig{
		Endpoint: "tcp://" + server.Addr().String(), Curve: &link.Curve{Cert: keys}, PeerKey: keys.PublicKey(), Links: true, Logger: log,
		Notify: func(ev filemq.Event) {
			failed.note(&ev)
			t.notify(events, &ev)
		},
	})
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, client.Close(goodbye)) }()
	defer close(events.Ended)
	if err := client.Subscribe("/", dst); err != nil {
		return false, err
	}
	here, movedNow := untilMoved(ctx, time.Tick(checkInterval), func() bool { return src.Moved() != nil || dst.Moved() != nil })
	err = work(here, events.Events)
	moved = movedNow()
	if isTimeOver := err == nil && !moved && ctx.Err() == nil; isTimeOver {
		err = t.missing(ctx, &failed, src, dst)
	}
	return moved, err
}

// allowOnly admits only the owner of the keys: this program.
func allowOnly(keys *curve.Cert) *link.Curve {
	return &link.Curve{Cert: keys, Authorize: func(c link.Candidate) error {
		if c.Key != keys.PublicKey() {
			return errors.New("somebody else")
		}
		return nil
	}}
}

// notify passes on the events of files.
func (t *trackOptions) notify(to *TransferEvents, ev *filemq.Event) {
	kinds := map[filemq.EventKind]content.Kind{
		filemq.Progress: content.Progress, filemq.Delivered: content.Delivered, filemq.Deleted: content.Retracted,
		filemq.Failed: content.Failed, filemq.Refused: content.Failed,
	}
	kind, ok := kinds[ev.Kind]
	if !ok {
		return
	}
	out := content.Event{Kind: kind, File: ev.Entry, Offset: ev.Offset, Reason: ev.Reason}
	if kind == content.Delivered {
		out.Path = filepath.Join(t.dst, filepath.FromSlash(ev.Entry.Path))
	}
	to.Notify(out)
}
