package rollout

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxDepartedClaims limits the claims of publishers that have left. A large file can still arrive after that.
const maxDepartedClaims = 1024

// claims contains the last offer of each publisher, which shows who it is.
type claims struct {
	mu       sync.Mutex
	byPeer   map[zyre.ID]*engine.Offer // guarded by mu
	departed []zyre.ID                 // guarded by mu; oldest first

	stop func() // ends the calls of notePeer
}

func (c *claims) get(peer zyre.ID) *engine.Offer {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byPeer[peer]
}

func (c *claims) put(peer zyre.ID, offer *engine.Offer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byPeer[peer] = offer
}

// notePeer is a zyre.Observer.Event. A claim belongs to one run, although the next one may have the same ID.
func (c *claims) notePeer(ev *zyre.Event) {
	if ev.Kind != zyre.Enter && ev.Kind != zyre.Exit {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if ev.Kind == zyre.Enter {
		delete(c.byPeer, ev.Peer)
		return
	}
	// Even without a claim, because a call that is still running may add one.
	c.departed = append(c.departed, ev.Peer)
	if len(c.departed) > maxDepartedClaims {
		delete(c.byPeer, c.departed[0]) // If it has returned, it is asked again.
		c.departed = c.departed[1:]
	}
}

// A senderRequest asks a publisher for its engine.Claim.
type senderRequest struct {
	Sender bool `json:"sender,omitempty"`
}

// keepsOwners reports whether origins decide who may replace a file. On a secure mesh, keys do, and the other
// receivers are set up for several senders.
func keepsOwners(node *zyre.Node, command *Command, how *Receiving) bool {
	return node.Curve() == nil && command == nil && len(how.From) == 0 && !how.Overwrite
}

// claimOf returns an offer that shows who sends a file, or nil if the sender does not say.
func (r *Receiver) claimOf(ctx context.Context, a *hooks.Arrival) (*engine.Offer, error) {
	offer := r.claims.get(a.Peer)
	if offer != nil || !slices.Contains(a.Groups, NumbersGroup) {
		return offer, nil
	}
	body := Encode(struct {
		engine.File
		senderRequest
	}{engine.File{SHA256: engine.NoContent}, senderRequest{true}})
	body, err := r.mesh.Call(ctx, access.ResultsService, body, OnlyTo(engine.Identity{ID: a.Peer, Key: a.Key})...)
	if failure, ok := errors.AsType[*service.Failure](err); ok && failure.Code == codeNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, errtext.New("cannot find out who the sender is: "+err.Error(), err)
	}
	offer = new(engine.Offer)
	if json.Unmarshal(body, &offer.Claim) != nil || !offer.Claim.IsValid() {
		return nil, errtext.New("the publisher sent a malformed publication", filemq.ErrDeclined)
	}
	r.claims.put(a.Peer, offer)
	return offer, nil
}

// checkSender returns an error if a file would replace that of another sender. offer may be nil.
func (r *Receiver) checkSender(file engine.File, from engine.Sender, offer *engine.Offer) (err error) {
	if !r.keepsOwners || offer == nil {
		return nil
	}
	r.claims.put(from.ID, offer)
	r.apply(func() { err = r.engine.CheckSender(file, from, offer) })
	if err == nil || !r.hasFile(file) {
		return nil
	}
	return otherSenderError("choose another name with --as, or replace it with")
}

// checkAdmitted is like checkSender, for a version that needs no offer, because it has been accepted. Once the file
// is complete, it becomes the sender's.
func (r *Receiver) checkAdmitted(ctx context.Context, a *hooks.Arrival, from engine.Sender) error {
	if !r.keepsOwners {
		return nil
	}
	offer, err := r.claimOf(ctx, a)
	if err == nil {
		err = r.checkSender(engine.File(a.File), from, offer)
	}
	if err == nil && a.IsCommit {
		r.apply(func() { r.engine.SetOwner(engine.File(a.File), offer) })
	}
	return err
}

// checkDeletion returns an error if a deletion would remove the file of another sender.
func (r *Receiver) checkDeletion(ctx context.Context, a *hooks.Arrival) error {
	file := engine.File(a.File)
	var hasOwner, mayDelete bool
	r.apply(func() { hasOwner = r.keepsOwners && r.engine.HasOwner(file) })
	if !hasOwner {
		return nil
	}
	offer, err := r.claimOf(ctx, a)
	if err != nil {
		return err
	}
	r.apply(func() { mayDelete = r.engine.MayDelete(file, offer) })
	if mayDelete || !r.hasFile(file) {
		return nil
	}
	return otherSenderError("to delete it, use")
}

// hasFile reports whether the inbox may have a file or link at the path of file.
func (r *Receiver) hasFile(file engine.File) bool {
	info, err := os.Lstat(filepath.Join(r.inbox.Dir(), r.relativePath(file)))
	return err == nil && !info.IsDir()
}

// otherSenderError returns the refusal for a sender. advice precedes the flag.
func otherSenderError(advice string) error {
	text := engine.ErrOtherSender.Error() + ": " + advice + " zyre publish --force"
	return errtext.New(text, engine.ErrOtherSender, fileguard.ErrForeign)
}

// serveClaim answers a senderRequest. The publisher may not have published any file yet.
func (p *Publisher) serveClaim(ctx context.Context) ([]byte, error) {
	select {
	case p.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { <-p.turn }()
	if p.ledger.sender() == "" {
		p.ledger.update(context.WithoutCancel(ctx), func(*engine.Ledger) {})
	}
	return Encode(engine.Claim{Sender: p.ledger.sender(), TakesOver: p.TakesOver}), nil
}
