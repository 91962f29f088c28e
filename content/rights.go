package content

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// errSenderNotListed rejects a file whose sender no longer has a name or role listed in Options.From.
var errSenderNotListed = errtext.New("files from this peer are no longer accepted", filemq.ErrDeclined)

// rights checks one sender's permissions in the inbox. Its methods accept full store names.
type rights struct {
	c    *Content
	peer zyre.Peer
	key  curve.Key // the key of the sender's server; zero without security
	// sender is the result of senderID.
	sender string
	// claimed is nil until identify or setClaim has set it.
	claimed atomic.Pointer[hooks.Claim]
	// publication is that of a mirror's round, or nil.
	publication []byte
	// refusedBy is the policy at the first rejection. When the policy changes, the sender must announce
	// its files again.
	refusedBy atomic.Pointer[access.Policy]
	// consumed contains the names that the sender was told not to send, although their files were removed.
	consumed sync.Map
}

func (c *Content) rightsOf(p *zyre.Peer) *rights {
	return &rights{c: c, peer: *p, key: c.keyOf(p), sender: c.senderID(p)}
}

// keyOf returns a peer's authenticated key, or zero without security.
func (c *Content) keyOf(p *zyre.Peer) curve.Key {
	if c.guard == nil {
		return curve.Key{}
	}
	key, _ := curve.ParseKey(p.Headers[zre.KeyHeader]) // the node has checked it against the connection's key
	return key
}

// memberName returns the name that a keyring or a roster gives a key, or "".
func (c *Content) memberName(key curve.Key) string {
	m, _ := c.guard.Policy().Member(key)
	return m.Name
}

// check returns an error unless the sender may currently publish or retract name. The FILEMQ client does
// not retry after this error.
func (r *rights) check(name string) error {
	policy := r.c.guard.Policy()
	if policy == nil {
		return r.checkHidden(name)
	}
	err := r.refusal(name)
	if err != nil {
		r.noteRefusal(policy)
	}
	return err
}

// noteRefusal makes the inbox subscribe again once another policy has replaced this one.
func (r *rights) noteRefusal(policy *access.Policy) {
	if r.refusedBy.CompareAndSwap(nil, policy) {
		r.c.recheckSoon() // that may have happened already
	}
}

func (r *rights) refusal(name string) error {
	if !r.c.from.matches(&r.peer, r.key) {
		return errSenderNotListed
	}
	if r.isAttachment(name) {
		return nil
	}
	_, published := splitPath(name)
	if err := r.c.guard.Check(r.key, access.Publish, published); err != nil {
		return errtext.New(err.Error(), err, filemq.ErrDeclined)
	}
	return r.checkHidden(name)
}

// checkHidden returns an error if a name is hidden, and not in a tree of the sender.
func (r *rights) checkHidden(name string) error {
	if !r.c.isHidden(name) {
		return nil
	}
	return r.checkTree(name)
}

// isAttachment reports whether this node is a chat, and name has the form of a chat attachment.
func (r *rights) isAttachment(name string) bool {
	return hooks.Of(&r.c.opt).AcceptAttachments && isGroupName(name) && strings.Count(name, "/") == 1
}

// isOutdated reports whether a file was refused by a policy that has been replaced.
func (r *rights) isOutdated() bool {
	old := r.refusedBy.Load()
	return old != nil && old != r.c.guard.Policy()
}

// mayKnow reports whether the sender may learn the name and digest of a partial file.
func (r *rights) mayKnow(name string) bool {
	policy := r.c.guard.Policy()
	_, published := splitPath(name)
	return !policy.IsRoster() || r.isAttachment(name) || policy.Allows(r.key, access.Publish, published)
}

// checkOwn returns an error that matches access.ErrDenied unless this node may publish a name.
func (c *Content) checkOwn(name string) error {
	if err := goroutine.CheckReentry(c.node); err != nil {
		return err
	}
	err := c.guard.CheckOwn(c.ctx, access.Publish, name)
	switch {
	case err == nil:
		return nil
	case c.ctx.Err() != nil:
		return ErrClosed
	}
	return fmt.Errorf("content: %w", err)
}

// serverCurve returns the CURVE settings for the file and piece servers.
func (c *Content) serverCurve() *link.Curve {
	ofNode := c.node.Curve()
	admits := hooks.Of(&c.opt).ServeOnly
	if ofNode == nil || admits == nil {
		return ofNode
	}
	narrow := *ofNode
	narrow.Authorize = func(who link.Candidate) error {
		if !admits(who.Key) {
			return errors.New("the files are for another peer")
		}
		return ofNode.Authorize(who)
	}
	return &narrow
}
