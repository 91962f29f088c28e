package chat

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/user"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const longHelp = `Chat with everybody on the mesh. What you type is sent to the current room,
which is initially CHAT or the first --group. Lines that start with a slash are
commands; /help lists them. Press Ctrl-C or enter /quit to leave.

Rooms share %d days of history, up to %d messages per person. You receive
what was said while you were offline, and a whisper (private message) is queued
until its recipient reconnects.

/file offers files or directories to the room, and /send offers them to one
person. Each offer has a number, which you pass to /get to download it.

Marks show whether you can trust a name:

  ✓ann   authenticated by a roster or keyring
  ~ann   not authenticated
  » ann  history that was forwarded by someone other than its author

--open also shows the chat in your browser, and needs no terminal. With --json,
zyre prints the window's one-time URL instead of starting a browser. --web
prints a link and a QR code with which guests can join from a browser, without
installing zyre.

The window can encrypt the chat with a passphrase, which it saves in the state
directory. Later starts reuse the security of your last encrypted chat, unless
you have a roster or pass security options; --secret-file= starts an unencrypted
chat for one run. After a change of passphrase, you can still read the earlier
history, but guests and linked devices need a new link.

If standard input is not a terminal, the chat waits up to --wait for a peer and
then handles each line as if it were typed. It exits at the end of the input,
once its whispers and files are delivered; with --web or --open it keeps
running. The exit code is 1 if a line or a file was not sent. With piped input
or --json, the chat neither stores nor shows history unless you pass --state or
--open.`

// settings are the flags of the command.
type settings struct {
	mesh       cli.MeshFlags
	wait       time.Duration
	lines      bool
	open       bool
	background bool
	autostart  string
	state      string
	noHistory  bool
	keepFlag   string
	keep       time.Duration // reset once a chat has saved it
	mayErase   bool          // the user has agreed that --keep deletes messages
	choseSaved bool          // the user has passed the window's passphrase file, and has not just got it by default
	limits     talk.Limits
	web        web.Options
	content    content.Options
	limitFlags transfer.InboxFlags

	notices  []string      // for Options
	handover *web.Handover // for Options
}

// NewCommand returns the command "chat".
func NewCommand() *cobra.Command {
	var s settings
	cmd := &cobra.Command{
		Use:   "chat",
		Short: "Chat in the terminal or the browser",
		Long:  fmt.Sprintf(longHelp, talk.Days, talk.PerPerson),
		Example: `  zyre chat
  zyre chat --open                    # in your browser
  zyre chat --web :8080               # with guests on phones
  zyre chat --interface lo            # between terminals on this machine
  zyre chat --group TEA --group WORK  # /join WORK makes it the current one`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := s.check(cmd); err != nil {
				return err
			}
			if cmd.Flags().Changed("autostart") {
				return s.setAutostart(cmd)
			}
			return s.launch(cmd)
		},
	}
	fs := cmd.Flags()
	cli.PathVar(fs, &s.state, "state", "store your ID, history and queued whispers in this "+
		"`directory`; --state= stores nothing (default on a terminal or with --open: zyre/chat in your "+
		"configuration directory)")
	fs.BoolVar(&s.noHistory, "no-history", false, "store no history, and ask other chats not to store\nyour messages")
	fs.StringVar(&s.keepFlag, "keep", "", "store messages for this `time`, such as 90d, or forever,\nand delete older ones, after asking on a terminal;\nthe chat saves this setting (30d at first)")
	fs.BoolVar(&s.open, "open", false, "open the chat in your browser ($BROWSER); if a chat is\nalready running, open that one")
	fs.BoolVar(&s.background, "background", false, "like --open, but open no window and read no input")
	fs.StringVar(&s.autostart, "autostart", "", "turn starting this chat at login `on|off`, and exit")
	fs.StringVar(&s.web.Address, "web", "", "serve a page for guests at this `address`: host:port,\nor :port for all interfaces")
	cli.PathVar(fs, &s.web.CertFile, "web-cert", "serve the page over HTTPS, with the certificate in this\nPEM `file`")
	cli.PathVar(fs, &s.web.KeyFile, "web-key", "PEM `file` with the key of --web-cert")
	fs.StringArrayVar(&s.web.Hosts, "web-host", nil, "host `name` by which guests reach the page; may be\nrepeated")
	cli.SizeVar(fs, &s.limits.Upload, "max-upload", "4GiB", "reject files from guests that exceed this `size`")
	fs.BoolVar(&s.lines, "lines", false, "use a line-based prompt instead of the full-screen\ninterface")
	cli.PathVar(fs, &s.content.Inbox, "inbox", "save incoming files automatically in this `directory`,\ncreating it if needed (default: save files only with /get)")
	cli.DurationVar(fs, &s.wait, "wait", 3*time.Second, "`time` to wait for the recipients of piped input")
	s.limitFlags.Add(fs)
	s.mesh.Add(cmd)
	cli.AllowEmpty(cmd, "state", "inbox", "cluster", "known") // to override the last chat's
	return cmd
}

// check validates the flags, and completes the options for file transfers.
func (s *settings) check(cmd *cobra.Command) error {
	hasWebFlags := s.web.CertFile != "" || s.web.KeyFile != "" || len(s.web.Hosts) > 0
	if hasWebFlags && s.web.Address == "" {
		return console.Usagef("--web-cert, --web-key and --web-host require --web ADDRESS")
	}
	s.mesh.SetShowsOpen(s.isWatched(cmd))
	s.content.Quiet = -1
	hooks.Of(&s.content).AcceptAttachments = true
	s.limitFlags.Apply(&s.content)
	room := s.content.Room // The limits apply to both the inbox and the store of attachments.
	s.limits = talk.Limits{Reserve: room.Reserve, File: room.File, Inbox: room.Folder, Upload: s.limits.Upload}
	return s.checkKeep(cmd)
}

// isPerson reports whether a person uses the chat, as opposed to a script.
func (s *settings) isPerson(cmd *cobra.Command) bool {
	isTyping := ui.IsKeyboard(cmd.InOrStdin()) && !s.mesh.JSON
	return isTyping || s.open
}

// isWatched reports whether a person sees the chat's warnings, in a terminal or a window.
func (s *settings) isWatched(cmd *cobra.Command) bool {
	hasTerminal := questionOutput(cmd) != nil
	opensWindow := s.open && !s.mesh.JSON && s.autostart == ""
	return !s.background && (hasTerminal || opensWindow)
}

// talkOptions decides what the chat stores. A script stores nothing unless it passes --state.
func (s *settings) talkOptions(cmd *cobra.Command, security *zyre.Security) (opt talk.Options) {
	isPerson := s.isPerson(cmd)
	opt.Dir = s.state
	opt.Files = s.limits
	opt.HasInbox = s.content.Inbox != ""
	opt.Keep = s.keep
	opt.AsksBeforeErasing = !s.mayErase && questionOutput(cmd) != nil
	opt.IsKeepConfirmed = s.mayErase
	opt.IsScript = !isPerson
	opt.AlwaysSign = isPerson || s.web.Address != ""
	if isPerson {
		opt.Dir = s.stateRoot(cmd)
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
	return opt
}

// loginName returns the user's name without the Windows domain, or "".
func loginName() string {
	name := cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"))
	if me, err := user.Current(); name == "" && err == nil {
		name = me.Username
	}
	return name[strings.LastIndexByte(name, '\\')+1:]
}

// run runs the chat, and starts it again whenever its window has set a passphrase.
func (s *settings) run(cmd *cobra.Command) error {
	if err := s.applySaved(cmd); err != nil {
		return err
	}
	if err := s.applyLastSecurity(cmd); err != nil {
		return err
	}
	scr, err := ui.OpenScreen(cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr(), s.lines || s.mesh.JSON)
	if err != nil {
		return err
	}
	in := newInput(scr)
	defer func() {
		in.close()
		s.handover.Close()
		s.handover = nil
	}()
	for {
		previous := s.handover
		err := s.runSession(cmd, in)
		if s.handover == previous || cmd.Context().Err() != nil {
			return err
		}
		if err != nil {
			s.notices = append(s.notices, "Before the passphrase changed: "+err.Error()+".")
		}
		if err := cmd.Flags().Set(secretFlag, s.passphrases(cmd).path()); err != nil {
			return err
		}
		s.choseSaved = true
		if ui.IsWindow(in.screen) {
			if scr, err = ui.OpenScreen(cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr(), false); err != nil {
				return err
			}
			in.close()
			in = newInput(scr)
		}
	}
}

// runSession starts the node and the session, and closes them when the session ends. It replaces s.handover if
// another session has to follow.
func (s *settings) runSession(cmd *cobra.Command, in *input) error {
	ctx := cmd.Context()
	scr := in.screen
	cfg, err := s.mesh.Config(scr.Logs())
	if err != nil {
		return err
	}
	opt := s.talkOptions(cmd, cfg.Security)
	started := s.followLogin(cmd, &cfg, &opt)
	opt.ResumesRooms = opt.ResumesRooms || s.handover != nil
	opt.IsChosen = s.handover != nil
	delivery := new(lifecycle.Delivery)
	opt.OnSend = recordIn(delivery, ui.IsPiped(scr))
	var core *talk.Chat
	var links web.Links
	if s.open {
		core, links, err = StartOrReopen(ctx, cfg, opt)
	} else {
		core, err = talk.Start(ctx, cfg, opt)
	}
	if err != nil {
		return err
	}
	if core == nil {
		scr.Close()
		return ShowWindow(links, s.sessionOptions(cmd))
	}
	s.keep = 0
	started(core)
	otherPassphrase := s.remember(cmd, core, cfg)
	delivery.Attach(core.Node())
	report := zrelog.Attach(core.Node(), s.mesh.Reports())
	defer report.Close()
	s.content.Logger = cfg.Logger
	explained := s.mesh.ReportMismatches(core.Node(), scr.Logs())
	mtu := s.mesh.WatchMTU(core.Node(), scr.Logs())
	defer mtu.Stop()
	options := s.sessionOptions(cmd)
	options.Encryption = s.encryption(cmd, core.Dir())
	options.OwnState = s.ownState(cmd)
	options.OtherPassphrase = otherPassphrase
	session := NewSession(core, in, options)
	var shutdown lifecycle.Shutdown
	err = session.Run(shutdown.Begin(ctx))
	explained()
	if next := session.restart; next != nil {
		s.handover = next.window
		s.notices = next.notices
		s.mesh.Name = core.Host().Self().Name // --name and --group would undo the user's later changes
		s.mesh.Groups = core.Rooms()
	}
	session.ShowRest(&shutdown, delivery)
	return errors.Join(err, shutdown.Finish(func() error { return cli.Deliver(cmd, delivery, mtu) }))
}

// recordIn returns the function for talk.Options.OnSend. Only a script fails because of a peer that
// exited earlier: an interactive user has seen it leave.
func recordIn(delivery *lifecycle.Delivery, isPiped bool) func(zyre.ID, bool) {
	return func(to zyre.ID, canCatchUp bool) {
		need := lifecycle.AtClose
		if isPiped && !canCatchUp {
			need = lifecycle.Always
		}
		delivery.Add(to, need)
	}
}

func (s *settings) sessionOptions(cmd *cobra.Command) Options {
	opt := Options{
		Stdout:      cmd.OutOrStdout(),
		Stderr:      cmd.ErrOrStderr(),
		JSON:        s.mesh.JSON,
		Wait:        s.wait,
		Web:         s.web,
		Open:        s.open,
		HasNoInput:  s.hasNoInput(cmd),
		Background:  s.background,
		State:       s.state,
		Autostart:   s.loginItem(cmd, profileFlags...),
		Notices:     s.notices,
		Handover:    s.handover,
		Content:     s.content,
		Secrets:     s.mesh.Secrets,
		MTU:         s.mesh.MTU(),
		AwaitRoster: cli.AwaitNewestRoster,
	}
	if cmp.Or(s.mesh.Interface, beacon.DefaultSelector()) == "lo" {
		opt.GuestHost = "127.0.0.1"
	}
	if s.mesh.IsOpen() {
		opt.Warning = cli.OpenMesh
	}
	return opt
}
