package chat

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// checkKeep parses --keep, and rejects it where it would have no effect.
func (s *settings) checkKeep(cmd *cobra.Command) (err error) {
	if !cmd.Flags().Changed("keep") {
		return nil
	}
	s.keep, err = web.ParseKeep(s.keepFlag)
	isForPerson := s.isPerson(cmd) || s.background
	hasDefaultState := isForPerson && !cmd.Flags().Changed("state")
	switch {
	case err != nil:
		return console.Usagef("--keep: %w", err)
	case s.noHistory:
		return console.Usagef("--keep and --no-history contradict each other: pass only one")
	case cmd.Flags().Changed("autostart"):
		return console.Usagef("--keep is saved by the chat itself, not by --autostart: start the chat once with --keep")
	case s.state == "" && !hasDefaultState:
		return console.Usagef("--keep has no effect, because this chat stores nothing: pass --state DIR")
	}
	return nil
}

// questionOutput returns the terminal on which the user can be asked a question, or nil if nobody would answer.
// The input of a login item is never a keyboard, because --background replaces it.
func questionOutput(cmd *cobra.Command) io.Writer {
	for _, w := range []io.Writer{cmd.ErrOrStderr(), cmd.OutOrStdout()} {
		if ui.IsKeyboard(cmd.InOrStdin()) && console.IsTerminal(w) {
			return w
		}
	}
	return nil
}

// confirmKeep asks whether --keep may delete messages, and runs the chat if so. No screen may be open.
func (s *settings) confirmKeep(cmd *cobra.Command, loss *talk.ShorterKeepError) error {
	question := fmt.Sprintf("Warning: %v. Notes never expire. Continue?", loss)
	s.mayErase = console.Confirm(cmd.Context(), cmd.InOrStdin(), questionOutput(cmd), question)
	if !s.mayErase {
		return errors.New("--keep was not applied, and nothing was deleted")
	}
	return s.run(cmd)
}
