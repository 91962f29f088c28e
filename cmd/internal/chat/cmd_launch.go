package chat

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

var (
	// meshFlags select the mesh, and with it the subdirectory of the state directory.
	meshFlags = []string{"roster", "secret-file", "cert", "allow", "known", "cluster"}
	// modeFlags apply to one run only. Repeating --keep would undo a later choice in the window.
	modeFlags = []string{"open", "background", "autostart", "json", "lines", "wait", "keep"}
	// profileFlags are stored by a running chat, where the user can change them.
	profileFlags = []string{"name", "group"}
	// guestFlags let other people in, so the menu entry does not repeat them.
	guestFlags = []string{"web", "web-cert", "web-key", "web-host"}
)

const meshAdvice = "pass that chat's options to zyre chat, or --secret-file= for an unencrypted chat"

// launch runs the command. Without a terminal, it also reports a failure on the desktop.
func (s *settings) launch(cmd *cobra.Command) error {
	if s.background {
		lifecycle.PrintsDiagnostics(cmd.Context())
		s.open = true
		cmd.SetIn(strings.NewReader(""))
		if CloseConsole() {
			cmd.Root().SetOut(io.Discard)
			cmd.Root().SetErr(io.Discard)
		}
	}
	err := s.reopenOrRun(cmd)
	if loss, ok := errors.AsType[*talk.ShorterKeepError](err); ok {
		err = s.confirmKeep(cmd, loss)
	}
	if err == nil && s.keep != 0 {
		return errors.New("--keep was not applied, because the chat is already running: change it in the window's Settings")
	}
	if !s.open || !s.hasNoInput(cmd) || s.mesh.JSON {
		return err
	}
	if errors.Is(err, talk.ErrCloned) {
		s.notices = append(s.notices, "You have a new ID, because a copy of this machine or its state directory was using the same one.")
		err = s.run(cmd)
	}
	if err != nil {
		_ = Alert(cmd.Context(), "Zyre Chat has stopped", console.Escape(err.Error())) // err is printed too
	}
	return err
}

func (s *settings) hasNoInput(cmd *cobra.Command) bool {
	return s.background || ui.IsNullDevice(cmd.InOrStdin())
}

// stateRoot returns the state directory of a chat that a person uses.
func (s *settings) stateRoot(cmd *cobra.Command) string {
	if cmd.Flags().Changed("state") {
		return s.state
	}
	return cli.DefaultChatState()
}

// reopenOrRun returns to the user's chat if the command line has --open and selects no mesh, like the menu entry.
func (s *settings) reopenOrRun(cmd *cobra.Command) error {
	if err := s.followRelocation(cmd); err != nil {
		return err
	}
	if s.exportsOwnChat(cmd) {
		return s.runLikeLast(cmd)
	}
	if !s.open || selectsMesh(cmd) {
		return s.run(cmd)
	}
	if s.background {
		return s.runLikeLast(cmd)
	}
	root := s.stateRoot(cmd)
	dirs := talk.MeshDirs(root)
	if last, _ := ReadLastRun(root); last.Dir != "" { // keepEncryption reports the error
		dirs = slices.Insert(dirs, 0, last.Dir)
	}
	if isRunning, err := ShowRunning(cmd.Context(), dirs, s.sessionOptions(cmd)); isRunning {
		return err
	}
	return s.runLikeLast(cmd)
}

func (s *settings) runLikeLast(cmd *cobra.Command) error {
	if err := s.keepEncryption(cmd); err != nil {
		return err
	}
	return s.run(cmd)
}

func selectsMesh(cmd *cobra.Command) bool { return slices.ContainsFunc(meshFlags, cmd.Flags().Changed) }

// keepEncryption applies the flags of the last chat if that was encrypted, and this one would not be.
func (s *settings) keepEncryption(cmd *cobra.Command) error {
	isSecond := cmd.Flags().Changed("state") && !s.exportsOwnChat(cmd)
	if selectsMesh(cmd) || isSecond {
		return nil
	}
	cfg, err := s.mesh.Config(io.Discard)
	isOpen := err == nil && cfg.Security == nil
	if !isOpen && !errors.Is(err, cli.ErrLostSecurity) { // The last chat's flags may restore what was lost.
		return err
	}
	last, err := ReadLastRun(cli.DefaultChatState())
	if err != nil {
		return fmt.Errorf("cannot tell whether your last chat was encrypted: %w; %s", err, meshAdvice)
	}
	if !last.IsEncrypted {
		return nil
	}
	flags := slices.DeleteFunc(last.Flags, func(flag string) bool {
		name := flagName(flag)
		spoilsExport := name == "inbox" || name == "no-history"
		return cmd.Flags().Changed(name) || (spoilsExport && s.isExport(cmd))
	})
	return s.reuseFlags(cmd, flags)
}

// applyLastSecurity joins the mesh of the user's last chat if that was encrypted, and this one would be unencrypted
// without having asked for that. Unlike keepEncryption, it repeats no option that a script would not expect.
func (s *settings) applyLastSecurity(cmd *cobra.Command) error {
	if slices.ContainsFunc(securityFlags, cmd.Flags().Changed) || s.ownSecurity(cmd) != "" {
		return nil
	}
	root := cli.Absolute(cli.DefaultChatState())
	last, _ := ReadLastRun(root) // recordRun replaces a damaged record
	cluster := cmd.Flag("cluster").Value.String()
	isSameState := cmp.Or(last.value("state"), root) == cli.Absolute(cmp.Or(s.state, root))
	isSameCluster := cluster == "" || cluster == last.value("cluster")
	if !last.IsEncrypted || !isSameState || !isSameCluster {
		return nil
	}
	return s.reuseFlags(cmd, slices.DeleteFunc(last.Flags, func(flag string) bool {
		return !slices.Contains(meshFlags, flagName(flag)) || cmd.Flags().Changed(flagName(flag))
	}))
}

// flagName returns the name in --name=value.
func flagName(flag string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(flag, "--"), "=")
	return name
}

// reuseFlags applies flags of the last chat, and fails unless they encrypt this one.
func (s *settings) reuseFlags(cmd *cobra.Command, flags []string) error {
	var cfg zyre.Config
	err := cmd.Flags().Parse(flags)
	if err == nil {
		cfg, err = s.mesh.Config(io.Discard)
	}
	if err == nil && cfg.Security == nil {
		err = errors.New("the record of its options is incomplete")
	}
	if err != nil {
		return fmt.Errorf("cannot start your last chat, which was encrypted: %w; %s; to forget that chat's options, remove %s",
			err, meshAdvice, filepath.Join(cli.DefaultChatState(), formats.ChatLastRun))
	}
	cmd.PrintErrln("zyre: using the options of your last chat, which was encrypted:", console.Escape(strings.Join(flags, " ")))
	return s.check(cmd)
}

// recordRun makes a chat the one that the menu entry returns to. A chat with its own --state and no
// security options is a second chat, unless it starts at login. An unencrypted chat never replaces an encrypted one,
// and one that admits everybody never replaces a private one. It reports whether the chat's flags were recorded.
func (s *settings) recordRun(cmd *cobra.Command, core *talk.Chat) bool {
	dir := core.Dir()
	isEncrypted := core.IsEncrypted()
	root := cli.DefaultChatState()
	hasOwnSecurity := isEncrypted && !s.usesSaved(cmd)
	last, _ := ReadLastRun(root) // a damaged record is replaced
	replacesLast := s.choseSaved && last.value("state") == string(s.passphrases(cmd))
	isSecond := cmd.Flags().Changed("state") && !hasOwnSecurity && !s.background && !replacesLast
	if !s.isPerson(cmd) || isSecond || dir == "" || root == "" {
		return false
	}
	flags := s.flagsExcept(profileFlags, guestFlags)
	run := LastRun{Dir: cli.Absolute(dir), IsEncrypted: isEncrypted, Flags: flags}
	if !s.open && isBesideOther(dir) {
		s.notices = append(s.notices, "You already have a chat running, with other security options or another cluster. "+
			"This one has a different identity and history. To reach the running chat, quit and run zyre chat --open.")
	}
	if last.IsEncrypted && !isEncrypted {
		run = last
		s.notices = append(s.notices, "This chat is not encrypted. To return to your encrypted chat, quit and run zyre chat --open.")
	} else if last.isPrivate() && !core.IsPrivate() {
		run = last
		s.notices = append(s.notices, "Anybody can join this chat. To return to your private chat, quit and run zyre chat --open.")
	}
	if last.hasOwnSecurity() && s.usesSaved(cmd) && !s.choseSaved {
		run.Flags = last.Flags
	}
	if err := run.Save(root); err != nil {
		s.notices = append(s.notices, "The menu entry will not remember this chat's options: "+err.Error()+".")
		return false
	}
	return slices.Equal(run.Flags, flags)
}

// flagsExcept returns the flags in effect, without modeFlags and the omitted ones.
func (s *settings) flagsExcept(omitted ...[]string) []string {
	names := append(slices.Concat(omitted...), modeFlags...)
	return s.mesh.Repeat(func(name string) bool { return !slices.Contains(names, name) })
}

func (s *settings) loginItem(cmd *cobra.Command, omitted ...string) Autostart {
	return Autostart{
		State: cli.Absolute(s.stateRoot(cmd)),
		Mesh:  s.mesh.Repeat(func(name string) bool { return slices.Contains(meshFlags, name) }),
		Other: s.flagsExcept(meshFlags, omitted),

		MeshNames: meshFlags,
		Program:   stableProgram(),
	}
}

// setAutostart implements --autostart.
func (s *settings) setAutostart(cmd *cobra.Command) error {
	item := Autostart{State: cli.Absolute(s.stateRoot(cmd))}
	result := "This chat no longer starts at login."
	var isEncrypted bool
	switch {
	case s.autostart == "on":
		var err error
		if isEncrypted, err = s.configureLogin(cmd); err != nil {
			return err
		}
		item = s.loginItem(cmd)
		result = "This chat now starts at login, without a window. To open it, run zyre chat --open."
	case s.autostart != "off":
		return console.Usagef("--autostart %q: expected on or off", s.autostart)
	case !item.item().Has():
		result = "This chat was not set to start at login. For another chat, pass its --state."
	}
	if err := item.Set(s.autostart == "on"); err != nil {
		return fmt.Errorf("--autostart: %w", err)
	}
	if s.autostart == "on" {
		if err := s.setFirstProfile(cmd, item); err != nil {
			return fmt.Errorf("this chat starts at login, but --name and --group were not saved: %w", err)
		}
	}
	if root := cli.DefaultChatState(); isEncrypted && !s.usesSaved(cmd) && root != "" {
		run := LastRun{IsEncrypted: true, Flags: s.flagsExcept(profileFlags, guestFlags)}
		if err := run.Save(root); err != nil {
			return fmt.Errorf("this chat starts at login, but --open cannot remember its options: %w", err)
		}
	}
	cmd.PrintErrln(result)
	return nil
}

// setFirstProfile passes --name and --group on to the next start. It does not while the chat is running, because
// they would then undo the changes that the user makes until then.
func (s *settings) setFirstProfile(cmd *cobra.Command, item Autostart) error {
	hasProfile := s.mesh.Name != "" || len(s.mesh.Groups) > 0
	if hasProfile && slices.ContainsFunc(talk.MeshDirs(item.State), talk.IsRunning) {
		cmd.PrintErrln("The running chat keeps its name and rooms. To change them, run zyre chat --open.")
		return item.setProfile("", nil)
	}
	return item.setProfile(s.mesh.Name, s.mesh.Groups)
}

// followLogin repairs the login item, and applies the rules for its name and rooms to a chat that is about to
// start. The caller must call started once that is running.
func (s *settings) followLogin(cmd *cobra.Command, cfg *zyre.Config, opt *talk.Options) (started func(*talk.Chat)) {
	if !s.isPerson(cmd) || opt.Dir == "" {
		return func(*talk.Chat) {}
	}
	item := s.loginItem(cmd)
	if err := item.item().Repair(item.Program); err != nil {
		s.notices = append(s.notices, "This chat no longer starts at login, because the program has moved: "+err.Error()+".")
	}
	if s.background {
		item.yieldToProfile(cfg, opt)
	}
	isApplied, err := item.applyProfile(cfg, opt)
	if err != nil {
		s.notices = append(s.notices, "The name and rooms from --autostart were not applied: "+err.Error()+".")
	}
	return func(core *talk.Chat) {
		if isApplied && core.Dir() != "" && core.Save() == nil {
			_ = item.setProfile("", nil) // Save has just written to this directory
		}
	}
}

// isBesideOther reports whether a chat for another mesh is running in the same state directory as the one in dir.
func isBesideOther(dir string) bool {
	isOther := func(other string) bool { return other != dir && talk.IsRunning(other) }
	return dir != "" && slices.ContainsFunc(talk.MeshDirs(filepath.Dir(dir)), isOther)
}

// configureLogin validates the flags now, because nobody can correct them at login.
func (s *settings) configureLogin(cmd *cobra.Command) (isEncrypted bool, _ error) {
	if err := s.keepEncryption(cmd); err != nil {
		return false, err
	}
	if err := s.applySaved(cmd); err != nil {
		return false, err
	}
	cfg, err := s.mesh.Config(cmd.ErrOrStderr())
	if err != nil {
		return false, err
	}
	s.mesh.WarnOpen(cmd.ErrOrStderr())
	return cfg.Security != nil, nil
}

// followRelocation corrects the login item of the default state directory, and this run if that item has started it.
func (s *settings) followRelocation(cmd *cobra.Command) error {
	last, _ := ReadLastRun(cli.DefaultChatState()) // keepEncryption reports the error
	if last.move == (relocation{}) || !s.isPerson(cmd) {
		return nil
	}
	flags := s.flagsExcept()
	old := Autostart{State: last.Root}.item()
	next := Autostart{State: cli.Absolute(cli.DefaultChatState())}.item()
	if err := old.relocate(next, last.move, slices.Concat(last.storedFlags, flags)); err != nil {
		s.notices = append(s.notices, "Turn on starting at login again in Settings, because it could not be updated: "+err.Error()+".")
	}
	var moved []string
	for _, flag := range flags {
		if now := last.move.flag(flag); s.background && now != flag {
			moved = append(moved, now)
		}
	}
	return cmd.Flags().Parse(moved)
}
