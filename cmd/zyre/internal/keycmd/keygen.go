package keycmd

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
)

// NewKeygen returns the command "keygen".
func NewKeygen() *cobra.Command {
	var name string
	var asJSON, passphrase bool
	cmd := &cobra.Command{
		Use:   "keygen FILE | keygen --passphrase [FILE]",
		Short: "Make a key pair for a secure node",
		Long: `Make a CURVE key pair. FILE gets the public key, which you give to others, and
FILE_secret gets both keys, and can only be read by you. Existing files are not
replaced. The files are CZMQ certificates.

With --passphrase, make a random passphrase for the --secret-file of every node.
It is printed, or written to FILE, which can only be read by you.`,
		Example: `  zyre keygen alice                   # makes alice and alice_secret
  zyre keyring allow friends bob      # bob is the file that bob has made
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
					return console.Usagef("--passphrase: want neither --name nor --json")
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
	cmd.Flags().BoolVar(&passphrase, "passphrase", false, "make a passphrase, not a key pair")
	cmd.Flags().BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}

// jsonKey is a public key as --json prints it.
type jsonKey struct {
	Type string `json:"type"`
	Key  string `json:"key"`
	Name string `json:"name,omitempty"`
}

// writePassphrase writes a new passphrase to a new file, or to w. It has 130 random bits,
// in groups that people can read out.
func writePassphrase(w io.Writer, files []string) error {
	groups := slices.Collect(slices.Chunk([]byte(strings.ToLower(rand.Text())), 5))
	text := append(bytes.Join(groups, []byte("-")), '\n')
	if len(files) == 0 {
		_, err := w.Write(text)
		return err
	}
	return savefile.Create(files[0], 0o600, text)
}
