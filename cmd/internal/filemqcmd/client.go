package filemqcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/idlewatch"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// filemqClient holds the flags of "zyre filemq client".
type filemqClient struct {
	connect   string
	subscribe []string
	inbox     []string
	keys      filemqKeys
	limit     time.Duration
	idle      time.Duration
	json      bool
	logLevel  slog.Level

	changing atomic.Pointer[[]string] // the first files that the server holds back
}

func newFilemqClient() *cobra.Command {
	var f filemqClient
	cmd := &cobra.Command{
		Use:   "client",
		Short: "Mirror directories from a FILEMQ server",
		Long: `Connect to a FILEMQ server and mirror the files under a path into a local
directory, including later changes and deletions. Files that are already in the
directory are not sent again, and interrupted transfers resume. The server
replaces and deletes only unmodified copies that this command has received. A
file that you have created or modified is kept: if the server has another file
of that name, yours is renamed to NAME.changed-1.

The command runs until interrupted, and reconnects automatically. With --for or
--idle, it exits with code 1 if a file has failed or is incomplete at the end,
or if the server is holding one back because it keeps changing.
It also asks the server to confirm that nothing is left, and exits with code 1
if there is no answer: within 3 s and four round trips after --for, or within
30 s after --idle, which lets it wait through an outage or a restart. Ctrl-C
or SIGTERM then counts as the end of --for.

With --json, copying waits for a slow reader, so that it misses no event.`,
		Example: `  zyre filemq client --connect tcp://server:5670 --subscribe / --inbox in
  zyre filemq client --connect tcp://server:5670 --subscribe /photos \
    --inbox photos --idle 2s                          # fetch, then exit
  zyre filemq client --connect 'tcp://server:5670|<key>' --subscribe / \
    --inbox in --cert me                              # encrypted`,
		RunE: f.run,
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringVar(&f.connect, "connect", "", "the server's `endpoint`: tcp://host:port; to encrypt, append | and the server's public key")
	fs.StringArrayVar(&f.subscribe, "subscribe", nil, "receive the files under this `path`; may be repeated, with one --inbox each")
	fs.StringArrayVar(&f.inbox, "inbox", nil, "`directory` in which to store the files from --subscribe")
	f.keys.addCert(fs, "encrypt with the key pair in this certificate `file`, as created by zyre keygen (default: a new key pair)")
	cli.DurationVar(fs, &f.idle, "idle", 0, "exit when the server has had nothing to send for this `time`")
	cli.DurationVar(fs, &f.limit, "for", 0, "stop after this `time`")
	cli.JSONVar(fs, &f.json)
	cli.LogLevelVar(fs, &f.logLevel, "info")
	cli.BindVariables(cmd, "cert")
	return cmd
}

// config validates the flags and converts them to a client configuration.
func (f *filemqClient) config(cmd *cobra.Command) (filemq.ClientConfig, error) {
	var cfg filemq.ClientConfig
	at, key, hasKey := strings.Cut(f.connect, "|")
	if err := console.CheckValue("--connect", zyre.Config{Peers: []string{at}}); err != nil {
		return cfg, err
	}
	switch {
	case hasKey && key == "":
		return cfg, console.Usagef("--connect: the key after | is empty: pass the server's public key, or remove the | to use no encryption")
	case len(f.subscribe) == 0:
		return cfg, console.Usagef("--subscribe PATH and --inbox DIR are required")
	case len(f.subscribe) != len(f.inbox):
		return cfg, console.Usagef("got %d --subscribe and %d --inbox flags: each path needs its own --inbox", len(f.subscribe), len(f.inbox))
	}
	var err error
	cfg.Endpoint = at
	cfg.Curve, cfg.PeerKey, err = f.keys.client(key)
	if err != nil {
		return cfg, err
	}
	cfg.Logger = cli.NewLogger(cmd.ErrOrStderr(), f.logLevel)
	return cfg, nil
}

func (f *filemqClient) run(cmd *cobra.Command, _ []string) error {
	cfg, err := f.config(cmd)
	if err != nil {
		return err
	}
	feed := newFileFeed()
	cfg.Notify = feed.Notify
	hooks.Of(&cfg).Results.OnChanging = func(paths []string) { f.changing.Store(&paths) }
	c, err := filemq.Connect(cfg)
	if err != nil {
		return err
	}
	open := storeSet{log: cfg.Logger, inboxes: map[string]*clientInbox{}}
	out := newFilePrinter(cmd.OutOrStdout(), f.json, false)
	err = f.subscribeAll(c, &open)
	if err == nil {
		err = f.follow(cmd, c, feed, out)
	} else {
		feed.end()
	}
	err = errors.Join(err, lifecycle.CloseInTime(c), open.close())
	for _, ev := range feed.Rest() { // The next run does not report these files.
		if isFileResult(ev) {
			printErr := out.file(&ev)
			err = cmp.Or(err, printErr)
		}
	}
	return err
}

func (f *filemqClient) subscribeAll(c *filemq.Client, open *storeSet) error {
	for i, path := range f.subscribe {
		inbox, err := open.inbox(console.ExpandHome(f.inbox[i]))
		if err != nil {
			return fmt.Errorf("--inbox %s: %w", f.inbox[i], err)
		}
		if err := c.Subscribe(path, inbox); err != nil {
			return console.Usagef("--subscribe %q: %w", path, err)
		}
	}
	return nil
}

// follow prints the events. With --for or --idle, it fails if the server was never reached, a file
// is incomplete, or the server has not confirmed that it is idle.
func (f *filemqClient) follow(cmd *cobra.Command, c *filemq.Client, feed *fileFeed, out *filePrinter) error {
	if f.idle == 0 {
		transfer.DeclareMirrorOutput(cmd.Context(), f.json)
	}
	if err := out.started(f.connect, "filemq client of "+f.connect); err != nil {
		feed.end()
		return err
	}
	ctx, cancel := context.WithCancel(context.Background()) // A signal ends awaitEnd, which needs the events to be read.
	defer cancel()
	var result idlewatch.Result
	var heldBack error
	var watching sync.WaitGroup
	watching.Go(func() {
		result = f.awaitEnd(cmd.Context(), c)
		heldBack = f.changingError()
		cancel()
	})
	subscribed, why := false, "no answer"
	unfinished := transfer.Unfinished{}
	err := feed.follow(ctx, func(ev *filemq.Event) error {
		switch ev.Kind {
		case filemq.Subscribed:
			subscribed = true
			why = "no answer"
		case filemq.Disconnected, filemq.Refused:
			if ev.Path == "" { // not a refused file
				why = ev.Reason
			}
		case filemq.Progress, filemq.Failed:
			unfinished.Add(ev.Path)
		case filemq.Delivered, filemq.Deleted:
			unfinished.Remove(ev.Path)
		}
		return out.file(ev)
	})
	watching.Wait() // A failed write cancels the command's context.
	out.Clear()
	err = errors.Join(err, out.Flush())
	if err != nil || f.isDaemon() {
		return err
	}
	if !subscribed {
		return fmt.Errorf("could not subscribe at %s: %s", f.connect, why)
	}
	return errors.Join(f.idleError(result, why), unfinished.Err(), heldBack)
}

// changingError names the files that the server holds back, if there are any.
func (f *filemqClient) changingError() error {
	paths := f.changing.Load()
	if paths == nil || len(*paths) == 0 {
		return nil
	}
	return fmt.Errorf("the server holds back files that keep changing, including %s: run the command again when they are complete",
		console.Escape(strings.Join(*paths, ", ")))
}

const (
	// confirmTimeout is how long the server has after --for to confirm that it has sent everything, in
	// addition to a few round trips.
	confirmTimeout = 3 * time.Second
	// confirmIdle is how long it must then have nothing to send.
	confirmIdle = 20 * time.Millisecond
)

// isDaemon reports whether the command runs until it is stopped, and so promises no complete copy.
func (f *filemqClient) isDaemon() bool { return f.limit == 0 && f.idle == 0 }

// awaitEnd waits until --idle or --for is over, or ctx is done. It returns whether files may be missing.
func (f *filemqClient) awaitEnd(ctx context.Context, c *filemq.Client) idlewatch.Result {
	limited, cancel := lifecycle.WithOptionalTimeout(ctx, f.limit)
	defer cancel()
	if f.idle > 0 {
		return hooks.Of(c).AwaitIdle(limited, f.idle, 0)
	}
	<-limited.Done()
	if f.isDaemon() {
		return idlewatch.Unconfirmed
	}
	// An outage looks like a server without news.
	return hooks.Of(c).AwaitIdle(context.WithoutCancel(ctx), confirmIdle, confirmTimeout)
}

// idleError explains a result other than Complete. why is the last failure of the connection.
func (f *filemqClient) idleError(result idlewatch.Result, why string) error {
	switch result {
	case idlewatch.Complete:
		return nil
	case idlewatch.Interrupted:
		return fmt.Errorf("files may be missing: the connection to %s was interrupted, and a C server does not resend "+
			"what a client has missed; publish those files again or, with a zyre server, run the command again", f.connect)
	}
	return fmt.Errorf("files may be missing: %s has not confirmed that it has sent everything (%s); "+
		"check the server and the network, and run the command again to resume", f.connect, why)
}
