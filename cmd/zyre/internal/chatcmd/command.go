// Package chatcmd provides the flags and help of zyre chat. The application is in internal/app/chat.
package chatcmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/publishcmd"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/chat"
	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/chat/ui"
	"github.com/zyremesh/go-zyre/internal/app/chat/web"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/transfer"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const longHelp = `Chat with everybody on the mesh. What you type goes to the current room, CHAT at
first or the first --group. Lines that start with a slash are commands, which
/help lists. Ctrl-C or /quit leaves.

Rooms have history: %d days, and up to %d messages of each person. You get
what was said while you were away, and a whisper waits until its receiver is
back. /file and /send offer a file, and /get takes it. With --inbox, the files
for the room CHAT arrive by themselves, in the folder @CHAT of the inbox.

✓ann is a name that a roster or keyring proves, and ~ann one that is only
claimed. » marks history that somebody other than its author has passed on.

--web prints a link and a QR code, by which guests take part in a browser.

When standard input is no terminal, its lines are handled as if they were typed,
after waiting --wait for a peer. The chat ends with the input, once its whispers
and files have arrived; with --web it runs on. The exit code is 1 if a line or a
file was not sent. Such a chat, and one with --json, stores and replays nothing
unless it has --state.`

// settings are the flags of the command.
type settings struct {
	mesh      cli.MeshFlags
	wait      time.Duration
	lines     bool
	state     string
	noHistory bool
	web       web.Options
	content   content.Options
	bounds    publishcmd.InboxFlags
}

// New returns the command "chat".
func New() *cobra.Command {
	var s settings
	cmd := &cobra.Command{
		Use:   "chat",
		Short: "Chat in the terminal",
		Long:  fmt.Sprintf(longHelp, talk.Days, talk.PerPerson),
		Example: `  zyre chat
  zyre chat --web :8080               # with guests on phones
  zyre chat --interface lo            # among the terminals of this computer
  zyre chat --group TEA --group WORK  # /join WORK makes it the current one`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := s.check(cmd); err != nil {
				return err
			}
			return s.run(cmd)
		},
	}
	fs := cmd.Flags()
	cli.PathVar(fs, &s.state, "state", "`folder` for your ID, history and waiting whispers, or\n--state= for none (default on a terminal: zyre/chat\nin your configuration)")
	fs.BoolVar(&s.noHistory, "no-history", false, "keep no history, and leave your messages out of the\nhistory of others")
	fs.StringVar(&s.web.Address, "web", "", "serve a page for guests at this `address`: host:port,\nor :port for all interfaces")
	cli.PathVar(fs, &s.web.CertFile, "web-cert", "serve the page by HTTPS, with the certificate in this\nPEM `file`")
	cli.PathVar(fs, &s.web.KeyFile, "web-key", "PEM `file` with the key of --web-cert")
	fs.StringArrayVar(&s.web.Hosts, "web-host", nil, "host `name` by which guests reach the page; may be\nrepeated")
	fs.BoolVar(&s.lines, "lines", false, "do not take the whole terminal: lines and a prompt")
	cli.PathVar(fs, &s.content.Inbox, "inbox", "receive files in this `folder`, made if there is none\n(default: only those that you /get)")
	cli.DurationVar(fs, &s.wait, "wait", 3*time.Second, "`time` to wait for a peer before piped lines are\nsent")
	s.bounds.Add(fs)
	s.mesh.Add(cmd)
	return cmd
}

// check returns what is wrong with the flags, and completes the options for files.
func (s *settings) check(cmd *cobra.Command) error {
	hasWebFlags := s.web.CertFile != "" || s.web.KeyFile != "" || len(s.web.Hosts) > 0
	switch {
	case s.wait < 0:
		return console.Usagef("--wait %v: must not be negative", s.wait)
	case cmd.Flags().Changed("web") && s.web.Address == "":
		return console.Usagef("--web is empty: want an address, such as :8080")
	case hasWebFlags && s.web.Address == "":
		return console.Usagef("--web-cert, --web-key and --web-host need --web ADDRESS")
	}
	s.content.Quiet = -1
	hooks.Of(&s.content).AcceptAttachments = true
	return s.bounds.Apply(&s.content)
}

// talkOptions decides what the chat remembers. A script remembers nothing unless it asks for that.
func (s *settings) talkOptions(cmd *cobra.Command, security *zyre.Security) (opt talk.Options, err error) {
	isPerson := ui.IsKeyboard(cmd.InOrStdin()) && !s.mesh.JSON
	opt.Dir = s.state
	if isPerson && !cmd.Flags().Changed("state") {
		opt.Dir = cli.DefaultChatState()
	}
	remembers := isPerson || opt.Dir != ""
	switch {
	case s.noHistory:
		opt.History = talk.Private
	case !remembers:
		opt.History = talk.Live
	}
	if remembers {
		opt.DefaultName = s.mesh.NameOfKey(security, loginName())
	}
	if opt.Dir != "" {
		opt.Mesh, err = s.mesh.MeshID(security)
	}
	return opt, err
}

// loginName returns the name of the user without the domain of Windows, or "".
func loginName() string {
	name := cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"))
	if me, err := user.Current(); name == "" && err == nil {
		name = me.Username
	}
	return name[strings.LastIndexByte(name, '\\')+1:]
}

// run starts the node and the session, and closes them when the session ends.
func (s *settings) run(cmd *cobra.Command) error {
	ctx := cmd.Context()
	scr, err := ui.OpenScreen(cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr(), s.lines || s.mesh.JSON)
	if err != nil {
		return err
	}
	defer scr.Close()
	cfg, err := s.mesh.Config(scr.Logs())
	if err != nil {
		return err
	}
	opt, err := s.talkOptions(cmd, cfg.Security)
	if err != nil {
		return err
	}
	core, err := talk.Start(ctx, cfg, opt)
	if err != nil {
		return err
	}
	report := zrelog.Attach(core.Node(), s.mesh.Reports())
	defer report.Close()
	s.content.Logger = cfg.Logger
	explained := s.mesh.ExplainSolitude(core.Node(), scr.Logs())
	mtu := s.mesh.WatchMTU(core.Node(), scr.Logs())
	defer mtu.Stop()
	session := chat.NewSession(core, scr, s.sessionOptions(cmd))
	err = session.Run(ctx)
	explained()
	scr.Close() // Deliver may wait, and Ctrl-C must be able to end that
	return errors.Join(err, session.Flush(), cli.Deliver(cmd, core.Node(), mtu))
}

func (s *settings) sessionOptions(cmd *cobra.Command) chat.Options {
	opt := chat.Options{
		Stdout:      cmd.OutOrStdout(),
		Stderr:      cmd.ErrOrStderr(),
		JSON:        s.mesh.JSON,
		Wait:        s.wait,
		Web:         s.web,
		Content:     s.content,
		MTU:         s.mesh.MTU(),
		AwaitRoster: cli.AwaitNewestRoster,
		Publishing: chat.Publishing{
			Check:      transfer.Publishable,
			TakeOffers: transfer.TakeOffers,
			Describe:   transfer.Describe,
			PrintJSON:  func(out *console.Printer, ev *content.Event) { out.Object(transfer.JSONOf(ev)) },
		},
	}
	if s.mesh.IsOpen() {
		opt.Warning = cli.OpenMesh
	}
	return opt
}
