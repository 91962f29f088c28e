package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// MaxSecret limits a passphrase in bytes.
const MaxSecret = 4 << 10

// SecurityFlags are the flags that make a node secure.
type SecurityFlags struct {
	Use RosterUse // set it before Add

	cert       string
	allow      string
	known      string // path of the file
	secret     string // path of the passphrase file
	roster     string // path of the roster directory
	usedRoster string
	insecure   bool
	showsOpen  bool // see MeshFlags.SetShowsOpen
	cmd        *cobra.Command
}

// Add registers the flags with cmd.
func (f *SecurityFlags) Add(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.cmd = cmd
	f.addRoster(cmd)
	fs.BoolVar(&f.insecure, "insecure", false, "run in an open mesh even if a stranger could run code or get secrets, or a variable "+
		"has secured earlier runs; never turns encryption off")
	BindVariables(cmd, "insecure")
	if f.Use != RosterIfAny {
		return
	}
	PathVar(fs, &f.cert, "cert", "certificate `file` with this node's key pair, as created by zyre keygen")
	PathVar(fs, &f.allow, "allow", "encrypt, and accept only peers whose public keys are in this `file` or directory; \"any\" accepts every key")
	PathVar(fs, &f.known, "known", "encrypt, record each peer's key in this `file` on first "+
		"contact, and require the same key afterwards (trust on first use)")
	PathVar(fs, &f.secret, "secret-file", "encrypt, and accept only peers that know the\npassphrase in this `file`")
	BindVariables(cmd, "cert", "allow", "secret-file")
}

// Security returns nil if there is no roster, and no flag asks for security. Unless isOnHost, it returns an error if an
// empty flag or a lost variable is why strangers could connect, and records which variables keep them out.
func (f *SecurityFlags) Security(isOnHost bool) (*zyre.Security, error) {
	if f.cmd == nil {
		return nil, nil
	}
	if isOnHost {
		return f.load()
	}
	if err := f.refuseAccident(); err != nil {
		return nil, err
	}
	s, err := f.load()
	if err == nil {
		f.markSecured()
	}
	return s, err
}

// load reads the files that the flags select.
func (f *SecurityFlags) load() (*zyre.Security, error) {
	choice, err := f.chooseRoster()
	if err != nil {
		return nil, err
	}
	if choice.notice != "" {
		f.cmd.PrintErrf("zyre: %s\n", console.Escape(choice.notice))
	}
	if choice.dir != "" {
		return f.rosterSecurity(choice.dir)
	}
	s := &zyre.Security{Allow: f.allow, Known: f.known}
	switch {
	case f.cert == "" && f.allow == "" && f.secret == "" && f.known == "":
		return nil, nil
	case f.allow == "" && f.secret == "" && f.known == "":
		return nil, console.Usagef("%s needs --allow, --secret-file or --known to specify who may join", Source(f.cmd.Flags(), "cert"))
	}
	if f.cert != "" {
		s.Cert, err = curve.Load(f.cert)
		if err != nil {
			return nil, console.Usagef("%s: %w", Source(f.cmd.Flags(), "cert"), err)
		}
		if !s.Cert.HasSecret() {
			return nil, console.Usagef("%s %s: the certificate has no secret key: restore %[2]s_secret, or choose another certificate", Source(f.cmd.Flags(), "cert"), f.cert)
		}
	}
	if f.allow != "" && f.allow != zyre.AllowAny {
		if _, err := curve.LoadKeys(f.allow); err != nil {
			return nil, console.Usagef("%s: %w", Source(f.cmd.Flags(), "allow"), err)
		}
	}
	if f.secret != "" {
		s.Secret, err = readSecret(f.secret)
		if err != nil {
			return nil, console.Usagef("%s: %w", Source(f.cmd.Flags(), "secret-file"), err)
		}
	}
	return s, nil
}

// refuseAccident returns an error if strangers could connect, and an empty flag or a lost variable suggests that the
// user does not intend that.
func (f *SecurityFlags) refuseAccident() error {
	allowsAny := f.allow == zyre.AllowAny && f.cmd.Flags().Changed("allow")
	if f.whyOpen() == "" || f.insecure || allowsAny || f.isOpenedByPerson() {
		return nil
	}
	if err := refuseEmptyAdmission(f.cmd.Flags()); err != nil {
		return err
	}
	return f.refuseLost()
}

// isOpenedByPerson reports whether an empty flag has opened the mesh, and a person sees the warning about that.
func (f *SecurityFlags) isOpenedByPerson() bool {
	return f.showsOpen && f.whyOpen() != "" && refuseEmptyAdmission(f.cmd.Flags()) != nil
}

// readSecret reads the passphrase in a file: all bytes except the line ending. Package zyre
// normalizes them.
func readSecret(path string) (string, error) {
	text, err := textfile.Bytes(path, MaxSecret, textfile.OwnerReads)
	if err != nil {
		return "", err
	}
	defer clear(text)
	if textfile.HasZeroEnd(text) { // anybody could guess that passphrase
		return "", fmt.Errorf("%s: %w", path, textfile.ErrZeros)
	}
	secret := strings.TrimRight(string(text), "\r\n")
	if textfile.Passphrase(secret) == "" {
		return "", fmt.Errorf("%s is empty", path)
	}
	return secret, nil
}
