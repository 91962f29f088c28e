package letters

import (
	"context"
	"fmt"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// members implements box.Members. The box's mu guards it.
type members struct {
	guard   *access.Guard
	checker *access.ServiceChecker
}

// membersOf returns nil without security.
func membersOf(g *access.Guard) box.Members {
	if g == nil {
		return nil
	}
	return members{g, access.NewServiceChecker(g)}
}

func (m members) NameOf(key curve.Key) string {
	member, _ := m.guard.Policy().Member(key)
	return member.Name
}

func (m members) HasName(key curve.Key, name string) bool { return m.guard.Policy().HasName(key, name) }

func (m members) IsReserved(name string) bool { return m.guard.Policy().IsReserved(name) }

// MayServe defers the check of reserved services to the call, because it depends on the letter's body.
func (m members) MayServe(key curve.Key, name string) bool {
	return access.IsReservedService(name) || m.checker.Allows(key, access.Serve, name, nil)
}

// loadOwners returns the member that owns each ID. If a name was stored before it became an
// authenticated member name, its ID is assigned to that member.
func (b *Box) loadOwners(names []boxfile.Name) (map[zyre.ID]string, error) {
	stored, err := b.file.Owners()
	if err != nil {
		return nil, err
	}
	owners := map[zyre.ID]string{}
	for _, o := range stored {
		owners[o.Peer] = o.Member
	}
	policy := b.guard.Policy()
	var added []boxfile.Owner
	for _, n := range names {
		if policy.IsReserved(n.Name) && !policy.IsReserved(owners[n.Peer]) {
			owners[n.Peer] = n.Name
			added = append(added, boxfile.Owner{Peer: n.Peer, Member: n.Name})
		}
	}
	// The file logs a failure. A box on a full disk must still open.
	_, _ = boxfile.CommitEach(context.Background(), b.file, added, (*boxfile.Tx).PutOwner)
	return owners, nil
}

// checkPost returns an error if this node may not post the letter, or if its Member is unknown.
func (b *Box) checkPost(ctx context.Context, l *Letter, name string) error {
	if err := access.CheckOwnService(ctx, b.guard, access.Call, name, l.Body); err != nil {
		return refused(err)
	}
	isKnown := func() bool { return l.Member == "" || b.guard.Policy().IsCurrent(l.Member) }
	if !isKnown() && b.guard != nil {
		// The member may have joined while this node was offline.
		if err := b.guard.AwaitSettled(ctx); err != nil {
			return err
		}
	}
	if !isKnown() {
		return fmt.Errorf("letter: no member is named %.80q: expected a name from this node's roster or keyring", l.Member)
	}
	return nil
}

// refused converts a permission error into the form that it has in a response.
func refused(refusal error) error { return service.Fail(access.RefusalCode, refusal.Error()) }

// denialReason explains why a peer that offers a letter's service may not receive the letter.
func (b *Box) denialReason(r box.Report) string {
	policy := b.guard.Policy()
	key := b.guard.Key(r.Peer)
	if !policy.Allows(key, access.Serve, r.Service) {
		return access.ServiceRefusal(policy, key, access.Serve, r.Service).Error()
	}
	member, _ := policy.Member(key)
	return fmt.Sprintf("the node with the receiver's ID belongs to %s, who is not the intended receiver", member)
}
