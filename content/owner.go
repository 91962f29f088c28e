package content

import (
	"cmp"
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// setClaim sets what the sender says of itself, so that it is not asked. origin is empty if it has none.
func (r *rights) setClaim(origin string, force bool) {
	r.claimed.Store(&hooks.Claim{Origin: origin, Force: force})
}

// claim returns what the sender has said of itself, or zero if it has not been asked.
func (r *rights) claim() hooks.Claim {
	if claim := r.claimed.Load(); claim != nil {
		return *claim
	}
	return hooks.Claim{}
}

// identify asks for the sender's claim, unless that is known. It must succeed before the sender changes a file.
func (r *rights) identify(ctx context.Context) error {
	c := r.c
	if r.claimed.Load() != nil || !hooks.Of(&c.opt).HasGate {
		return nil
	}
	if err := c.awaitGate(ctx); err != nil || c.gate.Claim == nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	claim, err := c.gate.Claim(ctx, r.arrival(hooks.Arrival{}))
	if err == nil {
		r.claimed.Store(&claim)
	}
	return err
}

// owner returns whose a file is for this sender. It does not block.
func (r *rights) owner(name string) tree.Owner { return r.ownerWith(name, r.claim().Force) }

func (r *rights) ownerWith(name string, force bool) tree.Owner {
	c := r.c
	policy := c.guard.Policy()
	receipt := c.senders.Get(name)
	_, published := splitPath(name)
	facts := tree.Facts{
		IsSecure: c.senders.secure, HasRoster: policy.IsRoster(), Overwrite: c.opt.Overwrite, HasCommand: c.gate.hasCommand(), Force: force,
		IsDenied: policy.IsRoster() && !policy.Allows(r.key, access.Publish, published), IsLost: receipt.Sender == fileguard.UnknownSender,
	}
	if facts.IsDenied && r.isAttachment(name) { // It needs no rule, so the roster has no say.
		facts.IsDenied = false
		facts.HasRoster = false
	}
	if !facts.IsSecure {
		facts.HasLeft = !c.senders.isPresent(receipt.Sender)
	} else if receipt.Sender != r.sender {
		_, isMember := policy.Member(receiptOf(receipt).Key)
		facts.HasLeft = !isMember
	}
	return tree.OwnerOf(receipt.From(), tree.Sender{ID: r.sender, Origin: r.claim().Origin}, facts)
}

// owns reports whether the sender may replace or delete the file of that name, if it is unmodified.
func (b *inbox) owns(name string) bool { return tree.MayReplace(b.rights.owner(name), false, false) }

// ownsWithForce is like owns, for a sender that passes --force. Without security, one that makes no claim has no such flag.
func (b *inbox) ownsWithForce(name string) bool {
	hasFlag := b.senders.secure || b.rights.claim() != hooks.Claim{}
	return tree.MayReplace(b.rights.ownerWith(name, hasFlag), false, false)
}

// takesOver reports whether the sender gets another's file even if it has the same content. That would only repeat
// the transfer at a receiver with a command, where every sender may replace it.
func (b *inbox) takesOver(name string) bool {
	return b.rights.claim().Force && !b.rights.c.gate.hasCommand() && b.rights.owner(name) == tree.Yielded
}

// receiptFor returns a receipt with only a name, the identity of the sender, and whether its files are public.
func (b *inbox) receiptFor(name string) fileguard.Receipt {
	r := fileguard.Receipt{Name: name, Sender: b.sender, IsPublic: b.isPublic()}
	if !b.senders.secure {
		r.Origin = cmp.Or(b.rights.claim().Origin, fileguard.UnknownSender)
	}
	return r
}

// errOtherSender is the reason why a file stays that --force would take over.
var errOtherSender = errors.New("another sender has delivered the file of that name")

// What a sender can do about errOtherSender.
const (
	replaceAdvice = "choose another name with --as, or replace it with zyre publish --force"
	deleteAdvice  = "to delete it, use zyre publish --force"
)

// needsForce reports whether there is a file that the sender may change only with --force.
func (b *inbox) needsForce(name string) bool {
	return !b.owns(name) && b.ownsWithForce(name) && !b.senders.Missing(name) && !b.senders.IsDir(name)
}

// otherSenderError returns an error that matches errOtherSender and fileguard.ErrForeign.
func (b *inbox) otherSenderError(advice string) error {
	causes := []error{errOtherSender, fileguard.ErrForeign}
	if b.rights.claim().IsSingleRun { // Retries would only delay its end, whereas others wait for the name to become free.
		causes = append(causes, verdict.ErrFinal)
	}
	return errtext.New(errOtherSender.Error()+": "+advice, causes...)
}
