package chat

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// The passphrase that the window has saved is the default of --secret-file for its state directory. Any security
// that the user has set up in another way takes precedence.

const secretFlag = "secret-file"

// securityFlags decide who may join.
var securityFlags = []string{"roster", secretFlag, "cert", "allow", "known"}

func (s *settings) passphrases(cmd *cobra.Command) passphraseStore {
	return passphraseStore(cli.Absolute(s.stateRoot(cmd)))
}

// usesSaved reports whether --secret-file is the passphrase that the window has saved.
func (s *settings) usesSaved(cmd *cobra.Command) bool {
	store := s.passphrases(cmd)
	return store != "" && cli.Absolute(cmd.Flag(secretFlag).Value.String()) == store.path()
}

// isTurnedOff reports whether the user has passed an empty --secret-file=.
func isTurnedOff(cmd *cobra.Command) bool {
	return cmd.Flag(secretFlag).Changed && cmd.Flag(secretFlag).Value.String() == ""
}

// ownSecurity returns the flag, variable or roster with which the user has secured the chat, or "".
func (s *settings) ownSecurity(cmd *cobra.Command) string {
	for _, name := range securityFlags {
		isSaved := name == secretFlag && cmd.Flag(name).Changed && s.usesSaved(cmd)
		if cmd.Flag(name).Value.String() != "" && !isSaved {
			return cli.Source(cmd.Flags(), name)
		}
	}
	if hasDefaultRoster() && !cmd.Flags().Changed("roster") {
		return "your roster"
	}
	return ""
}

func hasDefaultRoster() bool {
	return cli.DefaultRoster() != "" && rosterfile.Dir(cli.DefaultRoster()).IsMember()
}

// applySaved sets --secret-file to the saved passphrase, unless the user has chosen something else. It fails
// if that passphrase cannot be used, so that the chat never falls back to no encryption.
func (s *settings) applySaved(cmd *cobra.Command) error {
	flag := cmd.Flag(secretFlag)
	store := s.passphrases(cmd)
	isRequired := flag.Changed && s.usesSaved(cmd)
	if flag.Changed && !isRequired {
		return nil
	}
	s.choseSaved = isRequired && !s.background
	isCombined := slices.ContainsFunc([]string{"cert", "allow", "known"}, cmd.Flags().Changed)
	if isRequired && s.background && !isCombined {
		// The login item has the flag from the window, so it must not turn off a roster that was joined later.
		flag.Changed = false
		_ = flag.Value.Set(os.Getenv(lifecycle.FlagVariables[secretFlag])) // a path is always valid
	}
	if source := s.ownSecurity(cmd); source != "" {
		s.warnOfUnusedPassphrase(cmd, source)
		return nil
	}
	if !isRequired && !store.isUsed() {
		return nil
	}
	if _, err := store.current(); err != nil {
		return fmt.Errorf("cannot use the passphrase that was saved in the window: %w; restore that file, including its line break, "+
			"or run zyre chat --open --secret-file= (with your --state, if any) and enter the passphrase again", err)
	}
	return cmd.Flags().Set(secretFlag, store.path())
}

// warnOfUnusedPassphrase tells a person that security which may be weaker has replaced their saved passphrase. A
// forgotten variable can do that.
func (s *settings) warnOfUnusedPassphrase(cmd *cobra.Command, source string) {
	store := s.passphrases(cmd)
	hasRoster := hasDefaultRoster() || cmd.Flag("roster").Value.String() != ""
	if !s.isPerson(cmd) || !store.isUsed() || s.usesSaved(cmd) || hasRoster {
		return
	}
	if saved, err := store.current(); err != nil || !containsPassphrase(cmd.Flag(secretFlag).Value.String(), saved) {
		s.notices = append(s.notices, source+" decides who may join this chat, not the passphrase that you saved in the window. "+
			"To return to that passphrase, start the chat without "+source+", and with --secret-file "+store.path()+".")
	}
}

// hasOwnSecurity reports whether the recorded chat was encrypted by the user's options, not from the window.
func (r LastRun) hasOwnSecurity() bool {
	return r.IsEncrypted && filepath.Base(r.value(secretFlag)) != formats.ChatPassphrase
}

// isLike reports whether the recorded chat has the same state directory and cluster as this one.
func (s *settings) isLike(cmd *cobra.Command, last LastRun) bool {
	lastRoot := cmp.Or(last.value("state"), cli.Absolute(cli.DefaultChatState()))
	return lastRoot == string(s.passphrases(cmd)) && last.value("cluster") == cmd.Flag("cluster").Value.String()
}

// remember records a chat that has just started. If later starts will use its passphrase, that completes a switch to
// it. It returns a warning if the user may not want that passphrase.
func (s *settings) remember(cmd *cobra.Command, core *talk.Chat, cfg zyre.Config) (warning string) {
	hasPassphrase := cfg.Security != nil && cfg.Security.Secret != ""
	isChosen := s.handover != nil
	if hasPassphrase && !isChosen && s.isReplaced(cmd, core, cfg) {
		warning = fmt.Sprintf("You had replaced the passphrase in %s. Everybody who ever had it can read along, and your "+
			"colleagues may be using a newer one.", cli.Absolute(cmd.Flag(secretFlag).Value.String()))
	}
	if difference := s.compareWithLast(cmd, cfg.Security); difference != "" {
		return strings.TrimSpace(warning + " " + difference) // If the chat were recorded, one stale login would end the warning.
	}
	isRecorded := s.recordRun(cmd, core)
	if hasPassphrase && (isChosen || isRecorded || s.isDefault(cmd, cfg.Security.Secret)) {
		if err := core.RememberPassphrase(); err != nil {
			reason, _, _ := strings.Cut(err.Error(), "\n") // each directory fails in the same way
			s.notices = append(s.notices, "The links for guests and devices of your earlier passphrases may still work: "+reason+".")
		}
	}
	return warning
}

// isReplaced reports whether the user has switched from the chat's passphrase to another one. A script with its own
// state directory also looks in the user's, because that is where a person switches.
func (s *settings) isReplaced(cmd *cobra.Command, core *talk.Chat, cfg zyre.Config) bool {
	usual := cli.Absolute(cli.DefaultChatState())
	root := cli.Absolute(cmp.Or(s.stateRoot(cmd), usual))
	hasOwnState := root != usual && !s.isPerson(cmd)
	return core.WasReplaced(root, cfg) || (hasOwnState && talk.IsReplaced(usual, cfg))
}

// isDefault reports whether a start without security options would use the passphrase of this chat.
func (s *settings) isDefault(cmd *cobra.Command, passphrase string) bool {
	if last, _ := ReadLastRun(cli.DefaultChatState()); last.hasOwnSecurity() && s.isLike(cmd, last) {
		return containsPassphrase(last.value(secretFlag), passphrase)
	}
	return s.usesSaved(cmd)
}

// compareWithLast returns a warning if the chat has got its passphrase from the window, a variable or the login item,
// and the last chat of its state directory and cluster had another. The user's own command line is not questioned.
func (s *settings) compareWithLast(cmd *cobra.Command, security *zyre.Security) string {
	if security == nil || security.Secret == "" {
		return ""
	}
	last, _ := ReadLastRun(cli.DefaultChatState()) // recordRun replaces a damaged record
	theirs := last.value(secretFlag)
	ours := cli.Absolute(cmd.Flag(secretFlag).Value.String())
	if theirs == "" || theirs == ours || !s.isLike(cmd, last) {
		return ""
	}
	var source, remedy string
	switch {
	case s.usesSaved(cmd) && !s.choseSaved:
		source = "saved by the window"
		remedy = "copy that file over the former, with a final line break, and start again"
	case !cmd.Flag(secretFlag).Changed:
		source = "from " + lifecycle.FlagVariables[secretFlag]
		remedy = "set the variable to that file, and start again"
	case s.background && s.loginItem(cmd).item().Has("--"+secretFlag+"="+ours):
		source = "from the login item"
		remedy = "quit, run zyre chat --autostart on --secret-file " + theirs + " with your other options, and then zyre chat --open"
	}
	if source == "" || containsPassphrase(theirs, security.Secret) {
		return ""
	}
	return fmt.Sprintf("This chat uses the passphrase in %s (%s), but your last chat used the one in %s. "+
		"If your colleagues use the latter, %s. If not, run zyre chat --open --secret-file %[1]s once, with your other options.",
		ours, source, theirs, remedy)
}

// containsPassphrase reports whether a file is known to select the mesh of a passphrase. It reads no pipe, because
// that could block, or consume the chat's input.
func containsPassphrase(path, passphrase string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || isDescriptor(path) {
		return false
	}
	text, err := textfile.Bytes(path, cli.MaxSecret, textfile.OwnerReads)
	return err == nil && textfile.Passphrase(string(text)) == textfile.Passphrase(passphrase)
}

// encryption returns what the window may do about encryption in a chat whose talk.Chat.Dir is dir.
func (s *settings) encryption(cmd *cobra.Command, dir string) Encryption {
	e := Encryption{store: s.passphrases(cmd), cluster: cmd.Flag("cluster").Value.String()}
	if s.usesSaved(cmd) {
		e.current, _ = e.store.current() // applySaved has reported the error
	}
	last, _ := ReadLastRun(cli.DefaultChatState()) // recordRun has reported the error
	switch source := s.ownSecurity(cmd); {
	case source != "":
		e.current = ""
		e.lock = "This chat is secured by " + source + ". The window never replaces that, because it could make the chat less secure."
		if cmd.Flag(secretFlag).Value.String() != "" {
			e.lock += " To change the passphrase, quit, and start the chat with a file that contains the new one."
		}
	case dir == "":
		e.lock = "This chat stores nothing, so it cannot save a passphrase. Start it with a --state directory of its own, or with --secret-file."
	case last.hasOwnSecurity() && !cmd.Flags().Changed("state") && !isTurnedOff(cmd):
		e.lock = "You have another chat that your own options encrypt, and the window never replaces those. " +
			"To return to it, quit and run zyre chat --open. To give it up, run zyre chat --open --secret-file= and set a passphrase there."
	}
	return e
}
