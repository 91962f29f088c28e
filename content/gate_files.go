package content

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/zyre"
)

// A neededFile is missing from the inbox, although a subscription to the peer may have listed it as consumed.
type neededFile struct {
	peer zyre.ID
	name string // empty if any subscription may be stale
}

func (v inboxView) Resubscribe(peer zyre.ID) {
	v.c.needed.Store(neededFile{peer: peer}, true)
	v.c.recheckSoon()
}

// requestAgain has the sender send a file that was delivered and removed, unless it counts as installed.
func (b *inbox) requestAgain(ctx context.Context, name string) {
	if r := b.senders.Get(name); b.isGated() && b.senders.Missing(name) && !b.isConsumed(ctx, r) {
		b.rights.c.needed.Store(neededFile{peer: b.rights.peer.ID, name: name}, true)
		b.rights.c.recheckSoon()
	}
}

// dropStaleSubscriptions disconnects from the servers that were told that the inbox has a needed file.
// FILEMQ cannot request a file in any other way than by subscribing again.
func (c *Content) dropStaleSubscriptions() {
	for key := range c.needed.Range {
		c.needed.Delete(key)
		needed := key.(neededFile)
		for id, s := range c.publishers {
			if _, wasListed := s.rights.consumed.Load(needed.name); id.peer == needed.peer && (wasListed || needed.name == "") {
				c.disconnect(context.Background(), id)
			}
		}
	}
}

// discardFailed deletes the current version of a file if its installation has failed, and next would then
// fit on the disk. Otherwise, a bad image would block its own rollback. It reports whether it did so.
// cause is the store's reason for rejecting next.
func (b *inbox) discardFailed(ctx context.Context, next *filemq.Entry, cause error) bool {
	shortage, isShort := errors.AsType[disk.Shortage](cause)
	r := b.senders.Get(next.Path)
	isOtherVersion := !next.SHA256.IsZero() && !r.Covers(next.SHA256)
	if !isShort || !isOtherVersion || !b.isGated() || b.askGate(ctx, next.Path, next.SHA256, false) != nil {
		return false
	}
	_, hasFailed := b.rights.c.gate.Outcome(receiptOf(r).File)
	info, err := b.senders.Lstat(next.Path)
	if !hasFailed || err != nil || info.Size() < int64(shortage) {
		return false
	}
	rule := b.rule()
	rule.Overwrite = false // a local change may be replaced by a complete file, but not by one that may never arrive
	if rule.Discard(ctx, next.Path) != nil {
		return false
	}
	b.rights.c.log.Warn("deleted a file whose command has failed, to make room for another version", "file", next.Path)
	return true
}
