package roster

import (
	"context"
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// ErrDenied matches the error of any operation that the roster's rules deny.
var ErrDenied = access.ErrDenied

// Start starts a node for the member whose directory is dir. Several nodes may use the same directory
// concurrently. If cfg.Name is empty, the node uses the member's name.
//
// cfg.Security may be nil. If it is not, its fields Cert, Secret and Allow must be unset. Its
// fields Known and Authorize may be set to add further checks, which can reject even members of the
// roster. The error matches fs.ErrNotExist if dir contains no roster.
func Start(ctx context.Context, dir string, cfg zyre.Config) (*zyre.Node, error) {
	security, err := Security(dir)
	if err != nil {
		return nil, err
	}
	if own := cfg.Security; own != nil {
		if own.Cert != nil || own.Secret != "" || own.Allow != "" {
			return nil, errors.New("roster: Config.Security must not set Cert, Secret or Allow, because the roster replaces them")
		}
		security.Known = own.Known
		security.Authorize = own.Authorize
	}
	cfg.Security = security
	return zyre.Start(ctx, cfg)
}

// Security returns the zyre.Config.Security that [Start] would use. It is for packages that start their
// own node, such as the log collector.
func Security(dir string) (*zyre.Security, error) {
	memberDir := rosterfile.Dir(dir)
	_, cert, err := memberDir.Open()
	if err != nil {
		return nil, err
	}
	security := &zyre.Security{Cert: cert}
	hooks.Of(security).OpenRoster = func() hooks.Roster[zyre.Node] { return &exchanger{dir: memberDir} }
	return security, nil
}

// List is the content of a roster.
type List struct {
	Serial  uint64          // increases with each change
	Self    string          // the name of the member whose directory was read
	Members []zyre.Identity // the owner first, then in order of admission
	Rules   string          // the access rules, in the format of SetRules
}

// Read returns the roster stored in a member's directory.
func Read(dir string) (*List, error) {
	r, cert, err := rosterfile.Dir(dir).Open()
	if err != nil {
		return nil, err
	}
	self, _ := r.Policy.Member(cert.PublicKey())
	list := listOf(r)
	list.Self = self.Name
	return list, nil
}

func listOf(r *rosterfile.Roster) *List {
	list := &List{Serial: r.Serial, Rules: r.Rules}
	for _, m := range r.Members {
		m.Roles = slices.Clone(m.Roles) // Others share r.
		list.Members = append(list.Members, zyre.Identity(m))
	}
	return list
}
