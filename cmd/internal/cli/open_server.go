package cli

import (
	"os"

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
// given an empty value to one of the flags in fs that would restrict it.
func (s OpenServer) Refuse(fs *pflag.FlagSet) error {
	if err := refuseEmptyAdmission(fs); err != nil && !isLoopback(hostOf(s.Address)) {
		return err
	}
	_, hiddenBySudo := checkInvoker()
	hasRoster := os.Getenv(lifecycle.FlagVariables["roster"]) != "" || (DefaultRoster() != "" && rosterfile.Dir(DefaultRoster()).IsMember())
	return s.refuseIf(hasRoster || hiddenBySudo != nil || os.Getenv(lifecycle.FlagVariables["secret-file"]) != "")
}

// RefuseOpenServer is like OpenServer.Refuse, for a command whose flags select the mesh. --insecure overrides it.
func (f *MeshFlags) RefuseOpenServer(s OpenServer) error {
	return s.refuseIf(!f.security.insecure && f.security.whyOpen() == "")
}

func (s OpenServer) refuseIf(isMeshSecure bool) error {
	if !isMeshSecure || isLoopback(hostOf(s.Address)) {
		return nil
	}
	return console.Usagef("a stranger could %s, because the security of your mesh does not cover this server.\n"+
		"%s, or listen on 127.0.0.1.\n%s", s.Risk, s.Remedy, trustAdvice)
}
