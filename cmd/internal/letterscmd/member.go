package letterscmd

import (
	"cmp"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// addressMember addresses the letter to a member if the user typed a member's name. Node names and IDs
// are then ignored.
func (p *poster) addressMember(policy *access.Policy) {
	if p.key != "" || p.letter.Service != "" || !policy.IsReserved(p.typed) {
		return
	}
	p.letter.Member = p.typed
	p.letter.To = zyre.ID{}
	p.name = ""
}

// applyPolicy applies the roster or keyring to a letter that another program will send.
func (p *poster) applyPolicy() error {
	policy, own, err := p.flags.Policy()
	if err != nil {
		return err
	}
	p.addressMember(policy)
	if !access.AllowsService(policy, own, access.Call, p.service(), p.letter.Body) {
		return access.ServiceRefusal(policy, own, access.Call, p.service())
	}
	if p.letter.Member != "" && !policy.IsCurrent(p.letter.Member) {
		return fmt.Errorf("%q is no longer a member: see \"zyre roster list\"", p.letter.Member)
	}
	return nil
}

func (p *poster) service() string { return cmp.Or(p.letter.Service, "inbox") }

// receivers returns the matching peers that are allowed to receive the letter, and the permission error
// of one that is not.
func (s *sender) receivers() (_ []zyre.Peer, refusal error) {
	policy := hooks.Guard(s.node).Policy()
	meant := lookup.FilterPeers(s.node.PeersByGroup(naming.ServiceGroup+s.service()), func(p zyre.Peer) bool {
		if s.letter.Member != "" {
			return policy.HasName(console.KeyOf(s.node, p.Headers), s.letter.Member)
		}
		return s.letter.To.IsZero() || s.letter.To == p.ID
	})
	return lookup.Servers(s.node, meant, s.service(), s.letter.Body)
}

// whyUnavailable explains why no receiver is available.
func (s *sender) whyUnavailable() string {
	if _, refusal := s.receivers(); refusal != nil {
		return console.Escape(refusal.Error())
	}
	if _, err := lookup.FindNode(s.node, s.node.Peers(), s.letter.Member); s.letter.Member != "" && err == nil {
		return console.Escape(s.letter.Member) + " is here, but does not receive letters"
	}
	return "the receiver is not connected"
}
