// Package chat has the command chat.
package chat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/files"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/filecopy"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// chatGroup is where a chat starts.
const chatGroup = "CHAT"

// New returns the command "chat".
func New() *cobra.Command {
	var flags cli.MeshFlags
	var wait time.Duration
	var lines bool
	var inbox string
	var bounds files.InboxFlags
	cmd := &cobra.Command{
		Use:   "chat",
		Short: "Chat in the terminal",
		Long: `Chat with everybody on the mesh. What you type goes to the current group, CHAT
at first or the first --group; lines that start with a slash are commands, which
/help lists. Ctrl-C or /quit leaves.

/file sends a file to the current group, as it is at that moment: what you do
with it later changes nothing there. With --inbox, you receive the files of
others: those for the group CHAT are in the folder @CHAT of the inbox.

On a terminal, a list beside the messages shows groups and people, and marks
unread ones. PgUp and PgDn scroll, the up and down arrows bring back what you
typed, and Tab completes commands, names and groups.

When standard input is no terminal, its lines are handled as if they were typed,
after waiting --wait for a peer. The chat ends with the input, once
its files have arrived. The exit code is 1 if a line or a file was not sent.`,
		Example: `  zyre chat --name alice
  zyre chat --interface lo            # among the terminals of this computer
  zyre chat --group TEA --group WORK  # /join WORK makes it the current one`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 {
				return cli.Usagef("--wait %v: must not be negative", wait)
			}
			if len(flags.Groups) == 0 {
				flags.Groups = []string{chatGroup}
			}
			opt := content.Options{Inbox: inbox, Quiet: -1}
			filecopy.TakeAttachments(&opt)
			if err := bounds.Apply(&opt); err != nil {
				return err
			}
			return runChat(cmd, &flags, wait, lines, opt)
		},
	}
	cmd.Flags().BoolVar(&lines, "lines", false, "do not take the whole terminal: lines and a prompt")
	cli.PathVar(cmd.Flags(), &inbox, "inbox", "receive files in this `folder`, made if there is none\n(default: none are received)")
	cli.DurationVar(cmd.Flags(), &wait, "wait", 3*time.Second, "`time` to wait for a peer before piped lines are sent")
	bounds.Add(cmd.Flags())
	flags.Add(cmd)
	return cmd
}

func runChat(cmd *cobra.Command, flags *cli.MeshFlags, wait time.Duration, lines bool, opt content.Options) error {
	ctx := cmd.Context()
	scr, err := openScreen(cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr(), lines || flags.JSON)
	if err != nil {
		return err
	}
	defer scr.close()
	cfg, err := flags.Config(scr.logs())
	if err != nil {
		return err
	}
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	c := &chat{
		node: node, screen: scr, group: flags.Groups[0], open: flags.IsOpen(),
		present: map[zyre.ID]*chatPeer{}, unread: map[string]int{}, whispersFrom: map[zyre.ID]int{},
		out: cli.NewPrinter(cmd.OutOrStdout(), flags.JSON), errs: cmd.ErrOrStderr(),
	}
	c.out.TrackKeys(node)
	c.files = chatFiles{node: node, inbox: opt.Inbox, events: files.NewTransferEvents(), options: opt, arrived: map[string]bool{}}
	c.files.options.Logger, c.files.options.Notify = cfg.Logger, c.files.events.Notify
	if t, ok := scr.(interface{ completeWith(completer) }); ok {
		t.completeWith(c.complete)
		wait = 0 // people see for themselves who is there
	}
	report := zrelog.Attach(node, flags.Reports())
	defer report.Close()
	defer flags.ExplainSolitude(node, scr.logs())()
	if opt.Inbox != "" {
		err = c.files.attach()
	}
	if err == nil {
		err = c.run(ctx, wait)
	}
	return errors.Join(err, c.files.close(), cli.Deliver(cmd, node))
}

// chat is one user's conversation. Its methods are called by one goroutine,
// except complete.
type chat struct {
	node    *zyre.Node
	screen  screen
	out     *cli.Printer // for events, where JSON is wanted
	errs    io.Writer    // for notes, where JSON is wanted
	group   string       // what plain lines go to; "" for none
	present map[zyre.ID]*chatPeer
	files   chatFiles

	unread       map[string]int  // shouts in groups that are not the current one
	whispersFrom map[zyre.ID]int // whispers since the user wrote last
	open         bool            // strangers on the network can take part
	unsent       int             // messages that were not sent
}

// chatPeer is a peer that has entered.
type chatPeer struct {
	name   string
	groups []string // of ours, that the user was told of
	sends  bool     // files, as the user was told
	brief  string   // the name of a command that only sends or looks: the chat does not announce it
}

func (v *chatPeer) forget(group string) {
	v.groups = slices.DeleteFunc(v.groups, func(g string) bool { return g == group })
}

// run runs the chat until the user or ctx ends it. wait is how long to wait for a member
// of the group before the first line is read.
func (c *chat) run(ctx context.Context, wait time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	var events sync.WaitGroup
	defer events.Wait()
	defer cancel()

	heard := make(chan zyre.Event)
	events.Go(func() { c.readEvents(ctx, heard) })
	c.welcome()

	beat := time.NewTicker(sideInterval)
	defer beat.Stop()
	lines := make(chan input)
	group := c.group
	// Nothing interrupts a read of standard input: the reader ends with the
	// next line, or with the process.
	events.Go(func() {
		if awaitListeners(ctx, c.node, group, wait) == nil {
			go c.readLines(ctx, lines)
		}
	})
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-beat.C:
			c.updateSide()
		case ev := <-heard:
			c.handleEvent(&ev)
		case ev := <-c.files.events.Events:
			c.seeFile(&ev)
		case in := <-lines:
			switch {
			case errors.Is(in.err, io.EOF):
				return errors.Join(c.awaitFiles(ctx, heard, wait), c.inputEnded())
			case in.err != nil:
				return in.err
			case !c.runLine(ctx, in.line):
				return c.awaitFiles(ctx, heard, wait)
			}
		}
	}
}

// awaitListeners waits for the first member of a group, and then for others that may come.
func awaitListeners(ctx context.Context, node *zyre.Node, group string, wait time.Duration) error {
	isHere := func() bool { return len(node.PeersByGroup(group)) > 0 }
	if err := cli.AwaitFirst(ctx, node, wait, isHere); err != nil || !isHere() {
		return errors.Join(err, ctx.Err())
	}
	cli.AwaitOthers(ctx, node, wait)
	return cli.Pause(ctx, min(wait, cli.QuietTime))
}

// inputEnded returns an error if a line of a script was not sent. A person has seen it on
// the screen.
func (c *chat) inputEnded() error {
	if _, piped := c.screen.(*plainScreen); piped && c.unsent > 0 {
		return fmt.Errorf("lines that were not sent: %d", c.unsent)
	}
	return nil
}

// input is a line of the user, or the error that ended the input.
type input struct {
	line string
	err  error
}

// readEvents passes the node's events to the chat.
func (c *chat) readEvents(ctx context.Context, heard chan<- zyre.Event) {
	for ev, err := range c.node.Events(ctx) {
		if err != nil {
			return
		}
		select {
		case heard <- ev:
		case <-ctx.Done():
			return
		}
	}
}

// readLines passes the user's lines to the chat, and then the error that ended them.
func (c *chat) readLines(ctx context.Context, lines chan<- input) {
	for {
		line, err := c.screen.readLine()
		select {
		case lines <- input{line, err}:
		case <-ctx.Done():
			return
		}
		if err != nil {
			return
		}
	}
}

// hasGroup tells whether the user joined group.
func (c *chat) hasGroup(group string) bool {
	return slices.Contains(cli.TalkGroups(c.node.Groups()), group)
}
