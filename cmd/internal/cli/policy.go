package cli

import (
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// Policy returns the members and rules that a node with these flags would start with, and in a
// roster its own key. The policy is nil without a roster or keyring.
func (f *MeshFlags) Policy() (_ *access.Policy, own curve.Key, _ error) {
	s, err := f.security.Security(f.isOnHost())
	if err != nil || s == nil {
		return nil, own, err
	}
	if dir := f.security.UsedRoster(); dir != "" {
		r, err := rosterfile.Dir(dir).Load()
		if err != nil {
			return nil, own, err
		}
		return r.Policy, s.Cert.PublicKey(), nil
	}
	if s.Allow == "" || s.Allow == zyre.AllowAny {
		return nil, own, nil
	}
	list, err := curve.LoadKeys(s.Allow)
	return access.OfKeyring(list), own, err
}
