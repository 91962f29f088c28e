package rostercmd

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// New returns the command "roster".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "roster",
		Short: "Create a secure mesh, invite devices and set permissions",
		Long: `Manage the roster: the signed list of a mesh's members and access rules. One
host creates the mesh and owns the roster, and the members forward its changes
to each other. After you run init or join on a host, the commands there that
join a mesh encrypt their traffic and connect only to members.`,
		Example: `  zyre roster init office               # on your host
  zyre roster invite gw --role gateway  # same host: prints a code and waits
  zyre roster join CODE                 # on the new device
  zyre roster list
  zyre roster rules rules.txt
  zyre roster remove gw`,
		Args: cli.NoSuchCommand,
	}
	cmd.AddCommand(newInit(), newInvite(), newJoin(), newAdd(), newList(), newRemove(), newRoles(), newRules(), newLeave())
	return cmd
}

// jsonMember is a member as --json prints it.
type jsonMember struct {
	Type    string   `json:"type"`
	Name    string   `json:"name"`
	Key     string   `json:"key"`
	Roles   []string `json:"roles"`
	Owner   bool     `json:"owner"`
	Self    bool     `json:"self"`
	Present bool     `json:"present"`
}

func memberJSON(m zyre.Identity) jsonMember {
	return jsonMember{Type: "MEMBER", Name: m.Name, Key: m.Key.String(), Roles: append([]string{}, m.Roles...)}
}

// splitRoles splits comma-separated arguments into roles.
func splitRoles(args []string) []string {
	var roles []string
	for _, arg := range args {
		for role := range strings.SplitSeq(arg, ",") {
			if role = strings.TrimSpace(role); role != "" {
				roles = append(roles, role)
			}
		}
	}
	return roles
}

// withRoles formats the name of a member, followed by its roles, if any.
func withRoles(name string, roles []string) string {
	if len(roles) == 0 {
		return console.Escape(name)
	}
	return console.Escape(name + " (" + strings.Join(roles, ", ") + ")")
}

func addRoleFlag(cmd *cobra.Command, roles *[]string) {
	cmd.Flags().StringArrayVar(roles, "role", nil, "assign this `role` to the member; may be repeated")
}
