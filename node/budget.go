package node

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// Each peer's name, headers, groups and introductions are limited, but one key or host can run
// thousands of nodes. The memory that they use together is therefore limited too, and so is the work
// that they cause with short messages. A HELLO or JOIN over the budget closes its connection, and an
// introduction is ignored.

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

// budget tracks the memory and the work that the peers of each owner cause.
type budget struct {
	limit      int64            // how many bytes the announcements of one owner's nodes may use
	ownerBytes fairshare.Ledger // sum of peer.charge for each owner
	work       fairshare.Meter  // the CPU time for introductions and election waves
}

func newBudget(cfg *Config) budget {
	return budget{limit: minOwnerBudget * int64(max(1, cfg.Limits.Groups/DefaultGroups))}
}

// charge is a peer's share of its owner's budget.
type charge struct {
	owner fairshare.Owner // the sender of the peer's last HELLO; zero before the first
	bytes int             // included in budget.ownerBytes
}

// owner returns who runs the node that sends on l: its key in a secure mesh, and otherwise the source
// of its connection, or the relay that forwards it.
func (l *inbound) owner(cfg *Config) fairshare.Owner {
	if l.path == Relayed && !cfg.secure() {
		return fairshare.Owner(l.relay[:]) // no address has that length
	}
	return fairshare.OwnerOf(l.key, l.remote)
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

// fits reports whether the nodes of o may use that many more bytes.
func (b *budget) fits(o fairshare.Owner, bytes int) bool {
	return b.ownerBytes.Held(o)+int64(bytes) <= b.limit
}

// fitsHello reports whether o has room for h in place of the last HELLO of p, which is nil for a new node.
func (b *budget) fitsHello(o fairshare.Owner, p *peer, h *zre.Hello) bool {
	bytes := announcedBytes(h.Name, h.Headers, h.Groups)
	if bytes <= nodeAllowance {
		return true
	}
	if p != nil && p.charge.owner == o {
		bytes -= announcedBytes(p.profile.name, p.profile.headers, p.profile.groups)
	}
	return b.fits(o, bytes)
}

// fitsJoin reports whether there is room for p's membership in another group.
func (b *budget) fitsJoin(p *peer, group string) bool {
	bytes := groupOverhead + len(group)
	return p.charge.bytes+bytes <= nodeAllowance || b.fits(p.charge.owner, bytes)
}

// chargeTo charges o, in place of p's previous owner, for what p has announced. It must be called
// whenever that changes.
func (b *budget) chargeTo(o fairshare.Owner, p *peer) {
	b.refund(p)
	bytes := announcedBytes(p.profile.name, p.profile.headers, p.profile.groups)
	bytes += introductionCost * len(p.introductions())
	p.charge = charge{owner: o, bytes: bytes}
	b.ownerBytes.Add(o, int64(bytes))
}

// updateCharge is chargeTo for an unchanged owner.
func (b *budget) updateCharge(p *peer) { b.chargeTo(p.charge.owner, p) }

// refund returns p's share to the budget of its owner.
func (b *budget) refund(p *peer) {
	b.ownerBytes.Add(p.charge.owner, -int64(p.charge.bytes))
	p.charge.bytes = 0
}

// The CPU time of the steps that are charged to an owner.
const (
	visitTime = 20 * time.Nanosecond // looking at one peer or election in a loop over all of them
	sendTime  = 2 * time.Microsecond // building and sending one message
)

// workDueAt returns when the owner of p may cause more work that grows with the size of the mesh.
func (b *budget) workDueAt(p *peer) mono.Time { return b.work.DueAt(p.charge.owner) }

// chargeWork charges the owner of p for such work.
func (b *budget) chargeWork(now mono.Time, p *peer, cost time.Duration, fx *Effects) {
	if b.work.Charge(now, p.charge.owner, cost) {
		fx.note(p.id, "the nodes of one key or address cause too much work: their introductions wait, and their election waves are ignored", "")
	}
}

// overBudgetText is the text of the note about a peer that exceeds its owner's budget.
const overBudgetText = "the nodes of one key or address have announced too many headers and groups"

func (b *budget) limitText() string { return fmt.Sprintf("the limit is %d MiB", b.limit>>20) }
