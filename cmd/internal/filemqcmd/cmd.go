package filemqcmd

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zyre"
)

// New returns the command "filemq".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "filemq server|client",
		Short: "Publish and mirror directories over FILEMQ, without a mesh",
		Long: `Distribute files with FILEMQ, ZeroMQ's file distribution protocol. A server
publishes directories, and each client receives their files and all later
changes. The client needs only the server's address, not a mesh. Both
interoperate with the C implementation (filemq 2.0).`,
		Example: `  zyre filemq server --publish photos:/photos
  zyre filemq client --connect tcp://server:5670 --subscribe / --inbox in`,
		Args: cli.Subcommand("server or client"),
	}
	cmd.AddCommand(newFilemqServer(), newFilemqClient())
	return cmd
}

// filemqKeys holds the encryption flags.
type filemqKeys struct {
	cert  string
	allow string
	flags *pflag.FlagSet
}

// certificate loads --cert. It returns nil if the flag is not set.
func (f *filemqKeys) certificate() (*curve.Cert, error) {
	if f.cert == "" {
		return nil, nil
	}
	cert, err := curve.Load(f.cert)
	if err != nil {
		return nil, console.Usagef("%s: %w", f.source("cert"), err)
	}
	if !cert.HasSecret() {
		return nil, console.Usagef("%s %s: expected a certificate that includes its secret key", f.source("cert"), f.cert)
	}
	return cert, nil
}

func (f *filemqKeys) addCert(fs *pflag.FlagSet, usage string) {
	f.flags = fs
	cli.PathVar(fs, &f.cert, "cert", usage)
}

func (f *filemqKeys) source(flag string) string { return cli.Source(f.flags, flag) }

// server returns the server's encryption settings (nil for plaintext) and its allow list (nil to
// admit everyone).
func (f *filemqKeys) server() (*link.Curve, *allowList, error) {
	cert, err := f.certificate()
	switch {
	case err != nil:
		return nil, nil, err
	case cert == nil && f.allow != "":
		return nil, nil, console.Usagef("%s needs --cert, the certificate of this server", f.source("allow"))
	case cert == nil:
		return nil, nil, nil
	case f.allow == "":
		return nil, nil, console.Usagef("%s needs --allow to decide who may connect: pass a list of keys, or \"any\"", f.source("cert"))
	}
	c := &link.Curve{Cert: cert}
	if f.allow == zyre.AllowAny {
		return c, nil, nil
	}
	list := &allowList{path: f.allow, accepted: map[curve.Key]bool{}}
	if _, err := list.load(); err != nil {
		return nil, nil, console.Usagef("%s: %w", f.source("allow"), err)
	}
	c.Authorize = list.authorize
	return c, list, nil
}

// client returns the encryption settings for connecting to the server with the given public key. If
// key is empty, it returns nil and ignores any certificate set in the environment.
func (f *filemqKeys) client(key string) (*link.Curve, curve.Key, error) {
	if key == "" {
		if f.flags.Changed("cert") {
			return nil, curve.Key{}, console.Usagef("--cert: encryption requires the server's public key: use " +
				"--connect 'tcp://host:port|key'")
		}
		return nil, curve.Key{}, nil
	}
	cert, err := f.certificate()
	if err != nil {
		return nil, curve.Key{}, err
	}
	peer, err := curve.ParseKey(key)
	if err != nil {
		return nil, curve.Key{}, console.Usagef("--connect: %w", err)
	}
	if cert == nil {
		if cert, err = curve.Generate(); err != nil {
			return nil, curve.Key{}, fmt.Errorf("cannot generate a key pair: %w", err)
		}
	}
	return &link.Curve{Cert: cert}, peer, nil
}
