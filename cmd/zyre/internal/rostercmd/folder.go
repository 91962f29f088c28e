package rostercmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
	"github.com/zyremesh/go-zyre/roster"
)

func newInit() *cobra.Command {
	var flags cli.MeshFlags
	cmd := &cobra.Command{
		Use:   "init NAME",
		Short: "Found a mesh, as its owner",
		Long: `Found a mesh whose owner and first member is this computer, called NAME. Only
the owner can change the roster, so keep a backup of the folder.`,
		Example: "  zyre roster init office",
		Args:    cli.Wants(1, 1, "a NAME for this computer"),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir, err := flags.RosterDir()
			if err != nil {
				return err
			}
			if err := roster.Init(dir, args[0]); err != nil {
				return err
			}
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

// welcome tells a new member how its commands find the folder.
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
		out.Linef("Give each command --roster with this folder, or set ZYRE_ROSTER.")
	case variable != "":
		cmd.PrintErrf("zyre: %s is set, and keeps other commands from using the roster: unset it\n", variable)
	default:
		out.Linef("Commands that you start from now on are secure, and meet members only.")
	}
	return nil
}

func newLeave() *cobra.Command {
	var flags cli.MeshFlags
	var force bool
	cmd := &cobra.Command{
		Use:   "leave",
		Short: "Delete this computer's key and roster",
		Long: `Delete the key and the roster of this member. Commands that you start afterwards
are not secure. The owner's roster has the member until zyre roster remove.`,
		Example: "  zyre roster leave",
		Args:    cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			dir, err := flags.RosterDir()
			if err != nil {
				return err
			}
			isOwner := rosterfile.Folder(dir).IsOwner()
			list, unreadable := roster.Read(dir) // a damaged folder can be left too
			if isOwner && !force && (unreadable != nil || len(list.Members) > 1) {
				return fmt.Errorf("%s has the owner's key, without which the roster can never change again: add --force to delete it", dir)
			}
			if err := roster.Leave(dir); err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), flags.JSON)
			out.Object(map[string]string{"type": "LEFT"})
			out.Linef("This computer has left the mesh. Commands that still run stay in it until they end.")
			if unreadable == nil && !isOwner {
				out.Linef("To free its name, run on %s: zyre roster remove %s", console.Escape(list.Members[0].Name), console.Escape(list.Self))
			}
			return out.Flush()
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, "also delete the owner's key of a mesh that has members")
	flags.AddForRoster(cmd, cli.RosterNew)
	cli.HideMeshFlags(cmd)
	return cmd
}
