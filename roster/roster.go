package roster

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// ErrDenied is matched by the error of an action that the rules do not allow this member.
var ErrDenied = access.ErrDenied

// Start starts a node of the member whose folder is dir. Several nodes may use one folder at
// once. A node without cfg.Name has the name of its member.
//
// cfg.Security may be nil, or have Known and Authorize, which can refuse members too. The error
// matches fs.ErrNotExist if dir has no roster.
func Start(ctx context.Context, dir string, cfg zyre.Config) (*zyre.Node, error) {
	security, err := Security(dir)
	if err != nil {
		return nil, err
	}
	if own := cfg.Security; own != nil {
		if own.Cert != nil || own.Secret != "" || own.Allow != "" {
			return nil, errors.New("roster: Config.Security has Cert, Secret or Allow, which the roster replaces")
		}
		security.Known = own.Known
		security.Authorize = own.Authorize
	}
	cfg.Security = security
	return zyre.Start(ctx, cfg)
}

// Security returns the Config.Security that Start uses, for packages that start their own node,
// such as a collector of logs.
func Security(dir string) (*zyre.Security, error) {
	folder := rosterfile.Folder(dir)
	_, cert, err := folder.Open()
	if err != nil {
		return nil, err
	}
	security := &zyre.Security{Cert: cert}
	hooks.Of(security).OpenRoster = func() hooks.Roster[zyre.Node] { return &exchanger{store: store{folder: folder}} }
	return security, nil
}

// List is the content of a roster.
type List struct {
	Serial  uint64          // grows with each change
	Self    string          // the name of the member whose folder was read
	Members []zyre.Identity // the owner first, then in the order of their admission
	Rules   string
}

// Read returns the roster in the folder of a member.
func Read(dir string) (*List, error) {
	r, cert, err := rosterfile.Folder(dir).Open()
	if err != nil {
		return nil, err
	}
	self, _ := r.Policy.Member(cert.PublicKey())
	list := &List{Serial: r.Serial, Self: self.Name, Rules: r.Rules}
	for _, m := range r.Members {
		list.Members = append(list.Members, zyre.Identity(m))
	}
	return list, nil
}
