package content

import (
	"context"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/zyre"
)

// InboxOf returns the store that the files of a peer go to.
func InboxOf(c *Content, p zyre.Peer) filemq.Store { return c.inboxOf(c.rightsOf(&p)) }

// OpenOutbox opens the outbox of c. hold is called before the digest of a large file is
// computed, after the file was announced.
func OpenOutbox(c *Content, hold func(ended func(filemq.SHA256)) func(filemq.SHA256)) error {
	dir, err := makeTempOutbox(c.log)
	if err != nil {
		return err
	}
	c.outbox.mu.Lock()
	defer c.outbox.mu.Unlock()
	c.outbox.temp = dir
	c.outbox.store, err = filestore.Open(filestore.Config{Dir: dir, Quiet: c.opt.Quiet, Logger: c.log,
		Reading: func(is filemq.Entry) func(filemq.SHA256) { return hold(c.readFile(is)) }})
	return err
}

// BreakTempOutbox makes the removal of the temporary outbox fail.
func BreakTempOutbox(c *Content) {
	c.outbox.mu.Lock()
	defer c.outbox.mu.Unlock()
	c.outbox.temp += "/."
}

// InboxForOffer returns the store that an offered file of a peer goes to.
func InboxForOffer(c *Content, p zyre.Peer, name string) filemq.Store {
	in := c.inboxOf(c.rightsOf(&p))
	in.offered = name
	return in
}

// IsFlushed reports whether a file of the inbox would survive a power cut.
func IsFlushed(c *Content, name string) bool { return c.in.IsFlushed(name) }

// AlwaysReadBelow is the size from which a replaced file's change time is trusted.
const AlwaysReadBelow = alwaysReadBelow

// ReplacedDigest returns the digest that decides whether a file of the inbox may be replaced.
func ReplacedDigest(ctx context.Context, c *Content, name string) (filemq.SHA256, error) {
	return c.inboxOf(c.rightsOf(&zyre.Peer{})).replacedDigest(ctx, name)
}

// StoreOfInbox returns the store of c's inbox.
func StoreOfInbox(c *Content) *filestore.Store { return c.in }

// PiecePort returns the port at which c serves pieces.
func PiecePort(c *Content) uint16 { return c.host.Port() }

// InboxForGroup returns the store that a peer's files for a group directory go to.
func InboxForGroup(c *Content, p zyre.Peer, groupDir string) filemq.Store {
	in := c.inboxOf(c.rightsOf(&p))
	in.groupDir = groupDir
	return in
}

// InboxForClaim returns the store that the files of a sender with an origin go to.
func InboxForClaim(c *Content, origin string, force bool) filemq.Store {
	r := c.rightsOf(&zyre.Peer{})
	r.setClaim(origin, force)
	return c.inboxOf(r)
}

// OwnerOf returns whose a file is for a sender with an origin.
func OwnerOf(c *Content, origin, name string) tree.Owner {
	return InboxForClaim(c, origin, false).(*inbox).rights.owner(name)
}

// InboxForSender is like InboxForClaim. isPrivate selects the view for the files that are sent only to c.
func InboxForSender(c *Content, origin string, force, isPrivate bool) filemq.Store {
	in := InboxForClaim(c, origin, force).(*inbox)
	in.isPrivate = isPrivate
	return in
}
