package rostercmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/curve"
)

// NewKeyring returns the command "keyring".
func NewKeyring() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "keyring list|allow|revoke",
		Short: "Manage the list of nodes that may join a secure mesh",
		Long: `Manage a keyring, the list of public keys that you pass to --allow. A keyring is
a text file with one key and an optional name per line, or a directory of such
files and certificates. Nodes reload it every second, so you can allow and
revoke peers without restarting them.`,
		Example: `  zyre keyring allow friends bob       # the certificate that bob sent
  zyre keyring allow friends 'K3HW^WVq.zo69t)(umF>:XvwTj:QGN^yKlWaVH(S' carol
  zyre keyring list friends
  zyre keyring revoke friends carol`,
		Args: cli.Subcommand("list, allow or revoke"),
	}
	list := &cobra.Command{
		Use: "list KEYRING", Short: "Print the allowed keys", Args: cli.Paths(1, 1, "KEYRING"),
		Long:    "Print the keys in a keyring file or directory, one per line, with their names.",
		Example: "  zyre keyring list friends",
		RunE: func(cmd *cobra.Command, args []string) error {
			all, err := curve.LoadKeys(args[0])
			if err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			for _, l := range all {
				out.Object(jsonKey{"KEY", l.Key.String(), l.Name})
				out.Linef("%s", console.Escape(l.String()))
			}
			return out.Flush()
		},
	}
	cli.JSONVar(list.Flags(), &asJSON)
	cmd.AddCommand(list, newKeyringAllow(), newKeyringRevoke())
	return cmd
}

func newKeyringAllow() *cobra.Command {
	return &cobra.Command{
		Use: "allow KEYRING KEY|CERTIFICATE [NAME]", Short: "Allow a key",
		Args: cobra.MatchAll(cli.Wants(2, 3, "KEYRING, a key or a certificate, and an optional NAME"), firstIsPath),
		Long: `Add a public key to a keyring. Pass the 40-character key or a certificate file.
If the keyring does not exist, it is created as a file. A key that is already
listed is left unchanged.`,
		Example: `  zyre keyring allow friends bob
  zyre keyring allow friends 'K3HW^WVq.zo69t)(umF>:XvwTj:QGN^yKlWaVH(S' carol`,
		RunE: func(cmd *cobra.Command, args []string) error {
			who, err := keyOf(args[1])
			if err != nil {
				return err
			}
			if len(args) > 2 {
				who.Name = args[2]
			}
			ring := keyringFile(args[0])
			added, err := ring.allow(who)
			if err == nil && !added {
				_, err = fmt.Fprintln(cmd.ErrOrStderr(), "the key is already in the keyring")
			}
			return err
		},
	}
}

func newKeyringRevoke() *cobra.Command {
	return &cobra.Command{
		Use: "revoke KEYRING KEY|CERTIFICATE|NAME", Short: "Revoke a key",
		Args: cobra.MatchAll(cli.Wants(2, 2, "KEYRING and a key, a certificate or a name"), firstIsPath),
		Long: `Remove a public key, or all keys with a given name, from a keyring. If the
argument is both a name and the path of a certificate file, the key in that
certificate is removed too.

Nodes that use the keyring disconnect the revoked peer within two seconds.
However, a node that also accepts a passphrase (--secret-file) still admits the
peer if the peer knows that passphrase.`,
		Example: "  zyre keyring revoke friends carol",
		RunE: func(cmd *cobra.Command, args []string) error {
			who, err := keyOf(args[1])
			isKey := err == nil
			revoked, err := keyringFile(args[0]).revoke(func(l curve.Listed) bool {
				hasKey := isKey && l.Key == who.Key
				return hasKey || lookup.SameName(l.Name, args[1])
			})
			if err == nil && len(revoked) == 0 {
				err = fmt.Errorf("%s contains no key or name %q", args[0], args[1])
			}
			if len(revoked) > 1 {
				for _, l := range revoked {
					_, _ = fmt.Fprintln(cmd.ErrOrStderr(), "revoked", console.Escape(l.String()))
				}
			}
			return err
		},
	}
}

// firstIsPath applies cli.Paths only to the first argument, because the others may be names.
func firstIsPath(cmd *cobra.Command, args []string) error { return cli.Paths(1, 1, "")(cmd, args[:1]) }

// keyOf parses text as a key, or else loads it as a certificate file.
func keyOf(text string) (curve.Listed, error) {
	key, err := curve.ParseKey(text)
	if err == nil {
		return curve.Listed{Key: key}, nil
	}
	c, failed := curve.Load(console.ExpandHome(text))
	switch {
	case errors.Is(failed, fs.ErrNotExist):
		return curve.Listed{}, console.Usagef("%q is neither a file nor a key: %w", text, err)
	case failed != nil:
		return curve.Listed{}, failed
	}
	return curve.Listed{Key: c.PublicKey(), Name: cmp.Or(c.Metadata("name"), filepath.Base(text))}, nil
}
