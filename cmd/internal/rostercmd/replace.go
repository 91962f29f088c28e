package rostercmd

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

// chooseCode applies --previous, or asks before a new code replaces the earlier one, which may be nil.
func (r *fleetRun) chooseCode(ctx context.Context, cfg zyre.Config, fleet roster.Fleet, earlier *rosterfile.Invitation) error {
	network, err := virtual.Choose(ctx, cfg.Network)
	if err != nil {
		return err
	}
	now := virtual.Now(network)
	if r.previous {
		terms := rosterfile.Terms{Prefix: fleet.Prefix, Roles: fleet.Roles, Count: fleet.Count, For: fleet.For}
		_, err := rosterfile.Dir(r.dir).ReuseInvitation(terms, rosterfile.Reuse{Extend: true, Previous: true, Readmit: fleet.Readmit}, now)
		return err
	}
	keepsCode := fleet.Extend || fleet.Readmit != ""
	if keepsCode || earlier == nil || earlier.IsOpen(now) {
		return nil
	}
	return confirmNewCode(r.cmd, console.Escape(fleet.Prefix))
}

// confirmNewCode returns an error if the command runs on a terminal, and its user wants no new code.
func confirmNewCode(cmd *cobra.Command, prefix string) error {
	keyboard, isFile := cmd.InOrStdin().(*os.File)
	if !isFile || !console.IsAnyTerminal(keyboard) || !console.IsAnyTerminal(cmd.ErrOrStderr()) {
		return nil
	}
	cmd.PrintErrf("The code for %s has expired or is used up. Devices that were flashed with it need --extend.\n", prefix)
	if console.Confirm(cmd.Context(), keyboard, cmd.ErrOrStderr(), "Replace it with a new code?") {
		return nil
	}
	return fmt.Errorf("the code was not replaced; to use it again, run: zyre roster invite %s --extend --for TIME", prefix)
}

// undoAdvice says which code --previous would restore, now that saved has replaced earlier.
func undoAdvice(earlier, saved *rosterfile.Invitation) string {
	command := "run: zyre roster invite " + console.Escape(saved.Prefix) + " --extend --previous"
	if saved.Previous != nil && saved.Previous.Nonce != earlier.Nonce {
		return "no device had used it, so it was discarded; to return to the code that it had replaced, " + command
	}
	return "to return to it, " + command
}
