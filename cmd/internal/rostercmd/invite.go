package rostercmd

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// jsonInvite is an invitation as --json prints it.
type jsonInvite struct {
	Type  string   `json:"type"`
	Code  string   `json:"code"`
	Name  string   `json:"name"`
	Peers []string `json:"peers"`
	// Only with --count:
	Count   int       `json:"count,omitempty"`
	Expires time.Time `json:"expires,omitzero"`
}

func newInvite() *cobra.Command {
	var flags cli.MeshFlags
	var roles []string
	var fleet fleetFlags
	cmd := &cobra.Command{
		Use:   "invite NAME",
		Short: "Print a code that lets devices join",
		Long: `Print an invitation code, and wait until a device uses it to join as the member
NAME. The code admits one device. It is valid while this command is running, for
up to ten minutes. Anyone who knows the code can join, so share it privately.

With --count, the code admits up to that many devices, for example from one disk
image, as NAME-SERIAL. Such an invitation is saved: the same command resumes it
with the same code, until it expires or all devices have joined. After that, it
issues a new code, which replaces the old one. On a terminal, it asks first.
--extend --previous undoes that, and --revoke ends both codes.

To keep the code that is in your images, use --extend. It also reopens a code
that has expired or is used up, but not one that was revoked, and it cannot
change the roles. --readmit lets one reflashed device rejoin under its old name,
which you must remove first. That works only while the command runs. Any
holder of the code could take the name, so check the key that it prints.`,
		Example: `  zyre roster invite gw --role gateway
  zyre roster invite lamp --count 50 --for 48h --role sensor
  zyre roster invite lamp --extend --count 80 --for 48h
  zyre roster invite lamp --readmit lamp-A17
  zyre roster invite lamp --revoke`,
		Args: cli.Wants(1, 1, "a NAME for the new member"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := fleet.check(cmd); err != nil {
				return err
			}
			if fleet.revoke {
				return revoke(cmd, &flags, args[0])
			}
			return invite(cmd, &flags, fleet, args[0], splitRoles(roles))
		},
	}
	addRoleFlag(cmd, &roles)
	fleet.add(cmd)
	flags.Brief = true
	flags.AddForRoster(cmd, cli.RosterOnly)
	return cmd
}

func invite(cmd *cobra.Command, flags *cli.MeshFlags, fleet fleetFlags, name string, roles []string) error {
	cfg, err := flags.Config(cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	cfg.Security = nil // Invite opens the directory itself
	dir, err := flags.RosterDir()
	if err != nil {
		return err
	}
	ctx := cmd.Context()
	out := console.NewPrinter(cmd.OutOrStdout(), flags.JSON)
	if fleet.Count > 0 || fleet.Extend || fleet.Readmit != "" {
		run := fleetRun{cmd: cmd, out: out, dir: dir, port: flags.Port, previous: fleet.previous}
		fleet.Prefix = name
		fleet.Roles = roles
		return run.invite(ctx, cfg, fleet.Fleet)
	}
	have, err := roster.Invite(ctx, dir, cfg, name, roles, func(in roster.Invitation) {
		out.Object(jsonInvite{Type: "INVITE", Code: in.Code, Name: name, Peers: append([]string{}, in.Peers...)})
		if in.Replaces {
			cmd.PrintErrf("zyre: the new device will replace the existing member %s, which never confirmed its invitation\n", console.Escape(name))
		}
		printInvitation(out, in, flags.Port)
		out.Linef("Waiting for %s, for up to %.0f minutes.", withRoles(name, roles), roster.InviteTime.Minutes())
		printCode(ctx, out)
	})
	if err != nil {
		return errors.Join(out.Flush(), withoutContext(err))
	}
	out.Linef("%s has joined.", console.Escape(name))
	return printHolders(out, dir, have)
}

// printCode flushes an invitation. If that fails, nobody has the code, and ctx is canceled. Otherwise,
// devices can join even if nobody reads the rest of the output.
func printCode(ctx context.Context, out *console.Printer) {
	if out.Flush() == nil {
		lifecycle.PrintsDiagnostics(ctx)
	}
}

func printInvitation(out *console.Printer, in roster.Invitation, port int) {
	const defaultPort = 5670
	join := "  zyre roster join " + in.Code
	if port > 0 {
		portFlag := ""
		if port != defaultPort {
			portFlag = fmt.Sprintf(" --port %d", port)
		}
		out.Linef("On the new device, run:\n\n%s%s\n", join, portFlag)
	}
	if len(in.Peers) == 0 {
		return
	}
	peers := peersToPrint(in.Peers)
	command := "this"
	if len(peers) > 1 {
		command = "one of these (with an address that it can reach)"
	}
	if port > 0 {
		out.Linef("If the device cannot discover this host by broadcast, run %s instead:\n", command)
	} else {
		out.Linef("On the new device, run %s:\n", command)
	}
	for _, peer := range peers {
		out.Linef("%s --peer '%s'", join, peer)
	}
	out.Linef("")
}

// peersToPrint selects the useful entries of a nonempty Invitation.Peers. Link-local and loopback
// addresses are the last resort. One address per IPv6 network is enough, because a host often has
// several temporary ones.
func peersToPrint(all []string) (peers []string) {
	const ipv6NetworkBits = 64
	seen := map[netip.Prefix]bool{}
	for _, peer := range all {
		text, _, _ := strings.Cut(peer, "|")
		endpoint, _ := zre.ParseEndpoint(text) // the node has formatted it
		addr, isLiteral := endpoint.Addr()
		network := netip.PrefixFrom(addr, ipv6NetworkBits).Masked()
		isLocalOnly := isLiteral && !addr.IsGlobalUnicast()
		repeatsNetwork := addr.Is6() && seen[network]
		if isLocalOnly || repeatsNetwork {
			continue
		}
		seen[network] = true
		peers = append(peers, peer)
	}
	if len(peers) == 0 {
		return all[:1]
	}
	return peers
}

// withoutContext removes the suffix ": context canceled" from an error's text.
func withoutContext(err error) error {
	return errors.New(strings.TrimSuffix(err.Error(), ": "+context.Canceled.Error()))
}

func newJoin() *cobra.Command {
	var flags cli.MeshFlags
	var serial string
	cmd := &cobra.Command{
		Use:   "join [CODE|-]",
		Short: "Join a mesh with an invitation code",
		Long: `Make this host a member of a mesh, using the code that "zyre roster invite"
printed on the owner's host. Case, spaces and hyphens in the code are ignored.
If CODE is omitted or is "-", the code is read from standard input, which keeps
it out of the process list.

With a code of "invite --count", pass a hardware serial number as --serial. The
command can be repeated after a power cut at any point. It exits with 0 only if
the inviter confirms this host's key and serial, or if no inviter is reachable
and the roster directory already has both. Without --listen, it saves a new key
only after it has found the inviter.`,
		Example: "  zyre roster join 7GQ2-M4XD-9KWB-T1RE-5HZN-8CVA\n  zyre roster join - < code.txt",
		Args:    cli.Wants(0, -1, "the CODE that zyre roster invite prints"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			serial = strings.TrimSpace(serial)
			if err := rosterfile.CheckSerial(serial); err != nil {
				return console.Usagef("%v", err)
			}
			code := strings.Join(args, " ")
			if len(args) == 0 || code == "-" {
				if code, err = readCode(cmd); err != nil {
					return err
				}
			}
			return join(cmd, &flags, code, serial)
		},
	}
	cmd.Flags().StringVar(&serial, "serial", "", "with a code of invite --count, join as NAME-`text` (default: derived from the key)")
	flags.AddForRoster(cmd, cli.RosterNew)
	return cmd
}

func join(cmd *cobra.Command, flags *cli.MeshFlags, code, serial string) error {
	const quietTime = 3 * time.Second
	cfg, err := flags.Config(cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	dir, err := flags.RosterDir()
	if err != nil {
		return err
	}
	notice := time.AfterFunc(quietTime, func() { cmd.PrintErrln("zyre: waiting for the host that printed the code") })
	var self zyre.Identity
	if serial == "" {
		self, err = roster.Join(cmd.Context(), dir, code, cfg)
	} else {
		self, err = roster.JoinFleet(cmd.Context(), dir, code, serial, cfg)
	}
	notice.Stop()
	if err != nil && cmd.Context().Err() != nil {
		return errors.New("the command was interrupted: run it again while the invitation is still open")
	}
	hasManualAddress := len(cfg.Peers) > 0 || flags.Port < 0 || cfg.Listen != ""
	if errors.Is(err, roster.ErrNoInvitation) && hasManualAddress {
		advice := "which prints the key that the owner needs"
		if key := rosterfile.Dir(dir).PreparedKey(); !key.IsZero() {
			advice = fmt.Sprintf("and have the owner invite with --peer 'tcp://HOST:PORT|%s'", key)
		}
		cmd.PrintErrln("zyre: if only the owner can dial this host, join with --listen PORT,", advice)
	}
	if err != nil {
		return err
	}
	flags.MarkNewRoster(dir)
	out := console.NewPrinter(cmd.OutOrStdout(), flags.JSON)
	out.Linef("This host has joined as %s.", withRoles(self.Name, self.Roles))
	if err := welcome(cmd, out, dir); err != nil {
		return err
	}
	return out.Flush()
}
