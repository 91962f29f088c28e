package rostercmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/roster"
)

func newInit() *cobra.Command {
	var flags cli.MeshFlags
	cmd := &cobra.Command{
		Use:   "init NAME",
		Short: "Create a mesh and become its owner",
		Long: `Create a secure mesh with a new roster (its signed membership list). This host
becomes its owner and first member, named NAME. Only the owner can change the
roster, so keep a backup of the roster directory.`,
		Example: "  zyre roster init office",
		Args:    cli.Wants(1, 1, "a NAME for this host"),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir, err := flags.RosterDir()
			if err != nil {
				return err
			}
			if err := roster.Init(dir, args[0]); err != nil {
				return err
			}
			flags.MarkNewRoster(dir)
			out := console.NewPrinter(cmd.OutOrStdout(), flags.JSON)
			out.Linef("%s owns a new mesh. Keep a backup of %s", console.Escape(args[0]), console.Escape(dir))
			if err := welcome(cmd, out, dir); err != nil {
				return err
			}
			out.Linef("Add a device with: zyre roster invite NAME")
			return out.Flush()
		},
	}
	flags.AddForRoster(cmd, cli.RosterNew)
	cli.HideMeshFlags(cmd)
	return cmd
}

// welcome tells a new member how other commands find the roster directory.
func welcome(cmd *cobra.Command, out *console.Printer, dir string) error {
	list, err := roster.Read(dir)
	if err != nil {
		return err
	}
	for i, m := range list.Members {
		if m.Name == list.Self {
			line := memberJSON(m)
			line.Owner = i == 0
			line.Self = true
			line.Present = true
			out.Object(line)
		}
	}
	switch variable := cli.OverridingVariable(); {
	case cmd.Flags().Changed("roster") && dir != cli.DefaultRoster():
		out.Linef("Pass this directory to each command with --roster, or set ZYRE_ROSTER.")
	case variable != "":
		cmd.PrintErrf("zyre: %s is set, which prevents other commands from using the roster: unset it\n", variable)
	default:
		out.Linef("From now on, new commands are secure and connect only to members.")
	}
	return nil
}

func newLeave() *cobra.Command {
	var flags cli.MeshFlags
	var force bool
	cmd := &cobra.Command{
		Use:   "leave",
		Short: "Delete this host's key and roster",
		Long: `Delete this member's key and roster. Commands that you start afterwards run
without security. The member stays in the owner's roster until the owner runs
"zyre roster remove".`,
		Example: "  zyre roster leave",
		RunE: func(cmd *cobra.Command, _ []string) error {
			dir, err := flags.RosterDir()
			if err != nil {
				return err
			}
			isOwner := rosterfile.Dir(dir).IsOwner()
			list, unreadable := roster.Read(dir) // leaving must work even if the directory is damaged
			mayHaveOtherMembers := unreadable != nil || len(list.Members) > 1
			if isOwner && !force && mayHaveOtherMembers {
				return fmt.Errorf("%s contains the owner's key, and the roster can never be changed again without it: add --force to delete it anyway", dir)
			}
			if err := roster.Leave(dir); err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), flags.JSON)
			out.Object(map[string]string{"type": "LEFT"})
			out.Linef("This host has left the mesh. Commands that are still running stay in the mesh until they exit.")
			if unreadable == nil && !isOwner {
				out.Linef("To free its name, run this on %s: zyre roster remove %s", console.Escape(list.Members[0].Name), console.Escape(list.Self))
			}
			return out.Flush()
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, "delete the owner's key even if the mesh has other members")
	flags.AddForRoster(cmd, cli.RosterNew)
	cli.HideMeshFlags(cmd)
	return cmd
}
