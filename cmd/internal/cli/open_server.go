package cli

import (
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
)

// Some commands run a server that is not part of a mesh, so that neither a roster nor a passphrase protects it. A user
// who has set up one of those would not expect that.

// An OpenServer is a server that accepts every client.
type OpenServer struct {
	Address string // host:port
	Risk    string // what a stranger could do
	Remedy  string // how to restrict the server, as an imperative
}

// Refuse returns a usage error if other hosts can reach the server, although the user has secured a mesh, or has
// given an empty value to a flag of cmd that would restrict it.
func (s OpenServer) Refuse(cmd *cobra.Command) error {
	notice, hiddenBySudo := checkInvoker()
	if notice != "" && !isLoopback(hostOf(s.Address)) {
		cmd.PrintErrf("zyre: sudo hides whether you have a roster, and a stranger could %s\n", s.Risk)
	}
	hasRoster := os.Getenv(lifecycle.FlagVariables["roster"]) != "" || (DefaultRoster() != "" && rosterfile.Dir(DefaultRoster()).IsMember())
	hasPassphrase := os.Getenv(lifecycle.FlagVariables["secret-file"]) != ""
	wasSecured := hiddenBySudo != nil || (&SecurityFlags{cmd: cmd}).refuseLost() != nil // The environment may be lost.
	return s.refuse(cmd.Flags(), hasRoster || hasPassphrase || wasSecured)
}

// RefuseOpenServer is like OpenServer.Refuse, for a command whose flags select the mesh. --insecure overrides it.
func (f *MeshFlags) RefuseOpenServer(s OpenServer) error {
	if f.security.insecure {
		return nil
	}
	return s.refuse(f.flags, f.security.whyOpen() == "")
}

func (s OpenServer) refuse(fs *pflag.FlagSet, isMeshSecure bool) error {
	switch {
	case isLoopback(hostOf(s.Address)):
		return nil
	case !isMeshSecure:
		return refuseEmptyAdmission(fs)
	}
	return console.Usagef("a stranger could %s, because the security of your mesh does not cover this server.\n"+
		"%s, or listen on 127.0.0.1.\n%s", s.Risk, s.Remedy, trustAdvice)
}
