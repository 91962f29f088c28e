package node

import (
	"fmt"

	"github.com/zyremesh/go-zyre/zre"
)

// Each peer's name, headers, groups and introductions are limited, but one key or host can run
// thousands of nodes. The memory that they use together is therefore limited too.

const (
	// minOwnerBudget is the budget of one owner, in bytes, with the default Limits.Groups. It fits
	// 75 nodes that reach every limit, or Limits.Peers nodes with 8 KiB each.
	minOwnerBudget = 32 << 20

	// nodeAllowance is what each node may announce even if its owner's budget is used up. In an open
	// mesh, all nodes behind one relay have the same owner, and one of them must not lock out the rest.
	nodeAllowance = 2 << 10

	headerOverhead = 32 // bytes that a header uses in addition to its name and value
	groupOverhead  = 96 // bytes that a membership uses in addition to the group's name
	// introductionCost covers an introduction and the peer that it adds. One owner can thus use
	// only a quarter of maxIntroductions.
	introductionCost = 2 << 10
)

// owner identifies who runs a peer: its key in a secure mesh, and otherwise the source address of its
// connection, or the ID of the relay that forwards it.
type owner [32]byte

// charge is a peer's share of its owner's budget.
type charge struct {
	owner owner // the sender of the peer's last HELLO; zero before the first
	bytes int   // included in Engine.ownerBytes[owner]
}

// ownerOf returns the owner of the node that sends on l.
func (e *Engine) ownerOf(l *inbound) (o owner) {
	switch {
	case e.secure():
		o = owner(l.key)
	case l.path == Relayed:
		copy(o[16:], l.relay[:])
	default:
		addr := l.remote.As16()
		copy(o[:], addr[:])
	}
	return o
}

// ownerBudget returns how many bytes the announcements of one owner's nodes may use.
func (e *Engine) ownerBudget() int64 {
	return minOwnerBudget * int64(max(1, e.cfg.Limits.Groups/DefaultGroups))
}

// announcedBytes estimates the memory that a peer's name, headers and groups use.
func announcedBytes(name string, headers zre.Headers, groups []string) int {
	bytes := len(name)
	for _, h := range headers {
		bytes += headerOverhead + len(h.Name) + len(h.Value)
	}
	for _, g := range groups {
		bytes += groupOverhead + len(g)
	}
	return bytes
}

// fitsBudget reports whether the nodes of o may use that many more bytes.
func (e *Engine) fitsBudget(o owner, bytes int) bool {
	return int64(e.ownerBytes[o])+int64(bytes) <= e.ownerBudget()
}

// helloFitsBudget reports whether there is room for h in place of its sender's last HELLO.
func (e *Engine) helloFitsBudget(l *inbound, h *zre.Hello) bool {
	o := e.ownerOf(l)
	bytes := announcedBytes(h.Name, h.Headers, h.Groups)
	if bytes <= nodeAllowance {
		return true
	}
	if p := e.peers.get(l.id); p != nil && p.charge.owner == o {
		bytes -= announcedBytes(p.profile.name, p.profile.headers, p.profile.groups)
	}
	return e.fitsBudget(o, bytes)
}

// joinFitsBudget reports whether there is room for p's membership in another group.
func (e *Engine) joinFitsBudget(p *peer, group string) bool {
	bytes := groupOverhead + len(group)
	return p.charge.bytes+bytes <= nodeAllowance || e.fitsBudget(p.charge.owner, bytes)
}

// chargeTo charges o, in place of p's previous owner, for what p has announced. It must be called
// whenever that changes.
func (e *Engine) chargeTo(o owner, p *peer) {
	e.refund(p)
	bytes := announcedBytes(p.profile.name, p.profile.headers, p.profile.groups)
	bytes += introductionCost * len(p.introductions())
	p.charge = charge{owner: o, bytes: bytes}
	if bytes > 0 {
		e.ownerBytes[o] += bytes
	}
}

// updateCharge is chargeTo for an unchanged owner.
func (e *Engine) updateCharge(p *peer) { e.chargeTo(p.charge.owner, p) }

// refund returns p's share to the budget of its owner.
func (e *Engine) refund(p *peer) {
	o := p.charge.owner
	e.ownerBytes[o] -= p.charge.bytes
	p.charge.bytes = 0
	if e.ownerBytes[o] == 0 {
		delete(e.ownerBytes, o)
	}
}

// overBudgetText is the text of the note about a peer that exceeds its owner's budget.
const overBudgetText = "the nodes of one key or address have announced too many headers and groups"

func (e *Engine) budgetInfo() string { return fmt.Sprintf("the limit is %d MiB", e.ownerBudget()>>20) }
