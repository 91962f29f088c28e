package rostercmd

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/roster"
)

func newAdd() *cobra.Command {
	var m syncFlags
	var roles []string
	var to string
	cmd := &cobra.Command{
		Use:   "add NAME --out DIR",
		Short: "Create a member's directory, to provision one device",
		Long: `Prepare a device without inviting it, for example when you build its disk image.
This command adds the member NAME, and writes its secret key and the roster to
DIR. Move that directory to the device, preserving the file modes. Either
install it as zyre/roster in the user's configuration directory, or pass its
path with --roster. For an image that many devices share, use "zyre roster
invite --count" instead, so that each gets its own key.`,
		Example: "  zyre roster add s1 --role sensor --out image/root/.config/zyre/roster",
		Args:    cli.Wants(1, 1, "a NAME for the new member"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if to == "" {
				return console.Usagef("%s requires --out, the directory for the new member", cmd.CommandPath())
			}
			roles := splitRoles(roles)
			return m.change(cmd, func(ctx context.Context, s *session) error {
				if err := roster.Add(s.dir, to, args[0], roles...); err != nil {
					return err
				}
				s.out.Linef("%s is now a member. Its directory is %s", withRoles(args[0], roles), console.Escape(to))
				list, err := roster.Read(to)
				if err != nil {
					return err
				}
				return s.distribute(ctx, list.Self)
			})
		},
	}
	cli.PathVar(cmd.Flags(), &to, "out", "new or empty `directory` for the member")
	addRoleFlag(cmd, &roles)
	m.add(cmd)
	return cmd
}

func newRemove() *cobra.Command {
	var m syncFlags
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "Remove a member from the mesh",
		Long: `Remove a member. Each node disconnects the member as soon as it receives the new
roster. A device that is offline keeps trusting the removed member until it
receives the new roster from another member. The command warns if an invitation
is open, because its code would let the device join again.`,
		Example: "  zyre roster remove s1",
		Args:    cli.Wants(1, 1, "the NAME of a member"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return m.change(cmd, func(ctx context.Context, s *session) error {
				if err := roster.Remove(s.dir, args[0]); err != nil {
					return err
				}
				s.out.Linef("%s was removed.", console.Escape(args[0]))
				if err := s.out.Flush(); err != nil {
					return err
				}
				mentionInvitations(s, args[0])
				return warnAndDistribute(ctx, s)
			})
		},
	}
	m.add(cmd)
	return cmd
}

func newRoles() *cobra.Command {
	var m syncFlags
	cmd := &cobra.Command{
		Use:   "roles NAME ROLE...",
		Short: "Set the roles of a member",
		Long:  "Replace the roles of a member. To remove all of them, pass '' as the ROLE.",
		Example: `  zyre roster roles office admin
  zyre roster roles gw gateway backup`,
		Args: cli.Wants(1, -1, "the NAME of a member, and its roles"),
		RunE: func(cmd *cobra.Command, args []string) error {
			roles := splitRoles(args[1:])
			if len(roles) == 0 && !slices.Equal(args[1:], []string{""}) {
				return m.missingRoles(args[0])
			}
			return m.change(cmd, func(ctx context.Context, s *session) error {
				if err := roster.SetRoles(s.dir, args[0], roles...); err != nil {
					return err
				}
				if len(roles) == 0 {
					s.out.Linef("%s has no roles.", console.Escape(args[0]))
				} else {
					s.out.Linef("The roles of %s are: %s.", console.Escape(args[0]), listNames(roles))
				}
				return warnAndDistribute(ctx, s)
			})
		},
	}
	m.add(cmd)
	return cmd
}

// missingRoles returns the error for "roster roles NAME", which users type to see the roles.
func (m *syncFlags) missingRoles(name string) error {
	dir, err := m.flags.RosterDir()
	if err != nil {
		return err
	}
	list, err := rosterfile.Dir(dir).Load()
	if err != nil {
		return err
	}
	state := "is not a member"
	for _, member := range list.Policy.Owners(name) {
		state = "has these roles: " + cmp.Or(strings.Join(member.Roles, ", "), "none")
	}
	return console.Usagef("%s %s\nTo replace them, list the new roles after the name. To erase them, pass '' instead.", console.Escape(name), state)
}
