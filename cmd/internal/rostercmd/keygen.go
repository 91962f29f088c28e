package rostercmd

import (
	"crypto/rand"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// NewKeygen returns the command "keygen".
func NewKeygen() *cobra.Command {
	var name string
	var asJSON, passphrase bool
	cmd := &cobra.Command{
		Use:   "keygen FILE | keygen --passphrase [FILE]",
		Short: "Generate a key pair or passphrase for a secure mesh",
		Long: `Generate a key pair for encrypted (CURVE) connections. The public key, which you
give to others, is written to FILE. Both keys are written to FILE_secret, which
only you can read. Both files use the certificate format of CZMQ. Existing files
are never overwritten.

With --passphrase, generate a random passphrase to use as the --secret-file of
every node. If you pass FILE, the passphrase is written there and only you can
read it. Otherwise, it is printed.`,
		Example: `  zyre keygen alice                   # creates alice and alice_secret
  zyre keyring allow friends bob      # bob is Bob's public certificate
  zyre chat --cert alice --allow friends
  zyre keygen --passphrase mesh.secret`,
		Args: func(cmd *cobra.Command, args []string) error {
			if passphrase {
				return cli.Paths(0, 1, "at most one FILE")(cmd, args)
			}
			return cli.Paths(1, 1, "FILE")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if passphrase {
				if name != "" || asJSON {
					return console.Usagef("--passphrase cannot be used with --name or --json")
				}
				return writePassphrase(cmd.OutOrStdout(), args)
			}
			c, err := curve.Generate()
			if err != nil {
				return err
			}
			if name != "" {
				if c, err = c.WithMetadata("name", name); err != nil {
					return console.Usagef("--name: %w", err)
				}
			}
			if err := c.Save(args[0]); err != nil {
				return fmt.Errorf("cannot write the certificate: %w", err)
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			out.Object(jsonKey{"KEY", c.String(), name})
			out.Linef("%s", c)
			return out.Flush()
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "`name` of the owner, to store in the certificate")
	cmd.Flags().BoolVar(&passphrase, "passphrase", false, "generate a passphrase instead of a key pair")
	cli.JSONVar(cmd.Flags(), &asJSON)
	return cmd
}

// jsonKey is a public key as --json prints it.
type jsonKey struct {
	Type string `json:"type"`
	Key  string `json:"key"`
	Name string `json:"name,omitempty"`
}

// writePassphrase writes a new passphrase to a new file, or to w if files is empty.
func writePassphrase(w io.Writer, files []string) error {
	text := []byte(textfile.NewPassphrase(rand.Text()) + "\n")
	if len(files) == 0 {
		_, err := w.Write(text)
		return err
	}
	return disk.CreateOwn(files[0], 0o600, text)
}
