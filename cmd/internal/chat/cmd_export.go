package chat

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
)

// isExport reports whether the command only prints the history in --state, and leaves the choice of the mesh to it.
func (s *settings) isExport(cmd *cobra.Command) bool {
	isService := s.open || s.web.Address != "" || cmd.Flags().Changed("autostart")
	onlyPrints := s.hasNoInput(cmd) && !isService
	return onlyPrints && s.state != "" && !selectsMesh(cmd)
}

// exportsOwnChat reports whether the command exports the encrypted chat that the menu entry opens.
func (s *settings) exportsOwnChat(cmd *cobra.Command) bool {
	root := cli.Absolute(cli.DefaultChatState())
	if !s.isExport(cmd) || cli.Absolute(s.state) != root {
		return false
	}
	last, _ := ReadLastRun(root) // without a record, the saved passphrase still applies
	return last.IsEncrypted && !last.hasOwnState()
}

// ownState returns Options.OwnState.
func (s *settings) ownState(cmd *cobra.Command) string {
	if !s.isExport(cmd) {
		return ""
	}
	if last, _ := ReadLastRun(cli.DefaultChatState()); last.IsEncrypted && !last.hasOwnState() {
		return cli.DefaultChatState()
	}
	return ""
}
