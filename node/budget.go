package node

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/fairshare"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Each peer's name, headers, groups and introductions are limited, but one key or host can run
// thousands of nodes. The memory that they use together is therefore limited too, and so is the work
// that they cause with short messages.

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

// charge is a peer's share of its owner's budget.
type charge struct {
	owner fairshare.Owner // the sender of the peer's last HELLO; zero before the first
	bytes int             // included in Engine.ownerBytes
}

// ownerOf returns who runs the node that sends on l: its key in a secure mesh, and otherwise the source
// of its connection, or the relay that forwards it.
func (e *Engine) ownerOf(l *inbound) fairshare.Owner {
	if l.path == Relayed && !e.secure() {
		return fairshare.Owner(l.relay[:]) // no address has that length
	}
	return fairshare.OwnerOf(l.key, l.remote)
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
func (e *Engine) fitsBudget(o fairshare.Owner, bytes int) bool {
	return e.ownerBytes.Held(o)+int64(bytes) <= e.ownerBudget()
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
func (e *Engine) chargeTo(o fairshare.Owner, p *peer) {
	e.refund(p)
	bytes := announcedBytes(p.profile.name, p.profile.headers, p.profile.groups)
	bytes += introductionCost * len(p.introductions())
	p.charge = charge{owner: o, bytes: bytes}
	e.ownerBytes.Add(o, int64(bytes))
}

// updateCharge is chargeTo for an unchanged owner.
func (e *Engine) updateCharge(p *peer) { e.chargeTo(p.charge.owner, p) }

// refund returns p's share to the budget of its owner.
func (e *Engine) refund(p *peer) {
	e.ownerBytes.Add(p.charge.owner, -int64(p.charge.bytes))
	p.charge.bytes = 0
}

// The CPU time of the steps that are charged to an owner.
const (
	visitTime = 20 * time.Nanosecond // looking at one peer or election in a loop over all of them
	sendTime  = 2 * time.Microsecond // building and sending one message
)

// workDueAt returns when the owner of p may cause more work that grows with the size of the mesh.
func (e *Engine) workDueAt(p *peer) mono.Time { return e.work.DueAt(p.charge.owner) }

// chargeWork charges the owner of p for such work.
func (e *Engine) chargeWork(now mono.Time, p *peer, cost time.Duration, fx *Effects) {
	if e.work.Charge(now, p.charge.owner, cost) {
		e.note(p.id, "the nodes of one key or address cause too much work: their introductions wait, and their election waves are ignored", "", fx)
	}
}

// overBudgetText is the text of the note about a peer that exceeds its owner's budget.
const overBudgetText = "the nodes of one key or address have announced too many headers and groups"

func (e *Engine) budgetInfo() string { return fmt.Sprintf("the limit is %d MiB", e.ownerBudget()>>20) }
