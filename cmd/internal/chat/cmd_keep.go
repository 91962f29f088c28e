package chat

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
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
