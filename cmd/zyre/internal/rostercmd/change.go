package rostercmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/roster"
)

func newAdd() *cobra.Command {
	var m meeting
	var roles []string
	var to string
	cmd := &cobra.Command{
		Use:   "add NAME --out DIR",
		Short: "Write the folder of a new member, for the image of a device",
		Long: `Add the member NAME without an invitation. DIR gets its secret key and the
roster. Move it to the device, as zyre/roster in the user's configuration or
for --roster, and keep the modes of its files.`,
		Example: "  zyre roster add s1 --role sensor --out image/root/.config/zyre/roster",
		Args:    cli.Wants(1, 1, "a NAME for the new member"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if to == "" {
				return console.Usagef("%s needs --out, the folder for the new member", cmd.CommandPath())
			}
			roles := splitRoles(roles)
			return m.run(cmd, func(ctx context.Context, s *session) error {
				if err := roster.Add(s.dir, to, args[0], roles...); err != nil {
					return err
				}
				s.out.Linef("%s is a member. Its folder is %s", withRoles(args[0], roles), console.Escape(to))
				list, err := roster.Read(to)
				if err != nil {
					return err
				}
				return s.spread(ctx, list.Self)
			})
		},
	}
	cli.PathVar(cmd.Flags(), &to, "out", "new or empty `folder` for the member")
	addRoleFlag(cmd, &roles)
	m.add(cmd)
	return cmd
}

func newRemove() *cobra.Command {
	var m meeting
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Take a member out of the mesh",
		Long: `Remove a member. Each node disconnects it as soon as it has the new roster. A
device that is off trusts the removed member until it meets another one.`,
		Example: "  zyre roster remove s1",
		Args:    cli.Wants(1, 1, "the NAME of a member"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return m.run(cmd, func(ctx context.Context, s *session) error {
				if err := roster.Remove(s.dir, args[0]); err != nil {
					return err
				}
				s.out.Linef("%s is removed.", console.Escape(args[0]))
				return spreadWithDoubts(ctx, s)
			})
		},
	}
	m.add(cmd)
	return cmd
}

func newRoles() *cobra.Command {
	var m meeting
	cmd := &cobra.Command{
		Use:   "roles NAME [ROLE...]",
		Short: "Set the roles of a member",
		Long:  "Replace the roles of a member. Without a ROLE, it has none afterwards.",
		Example: `  zyre roster roles office admin
  zyre roster roles gw gateway backup`,
		Args: cli.Wants(1, -1, "the NAME of a member, and its roles"),
		RunE: func(cmd *cobra.Command, args []string) error {
			roles := splitRoles(args[1:])
			return m.run(cmd, func(ctx context.Context, s *session) error {
				if err := roster.SetRoles(s.dir, args[0], roles...); err != nil {
					return err
				}
				if len(roles) == 0 {
					s.out.Linef("%s has no roles.", console.Escape(args[0]))
				} else {
					s.out.Linef("The roles of %s are: %s.", console.Escape(args[0]), listNames(roles))
				}
				return spreadWithDoubts(ctx, s)
			})
		},
	}
	m.add(cmd)
	return cmd
}
