package shared

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Reading needs no permission, and a request of a few bytes makes a member list the whole map. These
// limits apply to all sync and read calls together, and each key or address gets a share.
const (
	maxListedKeys    = 8 << 20 // keys in the responses that are being sent
	maxUnreadChanges = 1 << 20 // changes that followers have not read
)

// errFellBehind makes a follower read the map again.
var errFellBehind = service.Fail(codeNotReady, "the reader has fallen too far behind, and must read the map again")

// readers counts the memory and CPU time that peers use by reading. The Map's mu guards it.
type readers struct {
	keyLimit    int64
	changeLimit int64
	listed      fairshare.Ledger
	unread      fairshare.Ledger
	work        fairshare.Meter
	released    clock.Signal // broadcast when a listing ends
}

// ownerOf returns the key or address of a caller.
func (sm *Map) ownerOf(r *service.Request) fairshare.Owner {
	caller, _ := sm.node.Peer(r.Caller) // If it has left, the call is canceled.
	return fairshare.OwnerAt(r.CallerKey, caller.Endpoint)
}

// reserveListing waits until the keys of the map may be listed for an owner. It does not refuse the
// call, because a new member would then open without this one's entries. release may be called more
// than once.
func (sm *Map) reserveListing(ctx context.Context, owner fairshare.Owner) (release func(), err error) {
	r := &sm.readers
	for {
		sm.mu.Lock()
		keys := min(int64(sm.machine.Len()), r.keyLimit/4)
		if r.listed.Allows(owner, keys, r.keyLimit) {
			r.listed.Add(owner, keys)
			sm.mu.Unlock()
			return sync.OnceFunc(func() { sm.releaseListing(owner, keys) }), nil
		}
		released := r.released.Next()
		sm.mu.Unlock()
		select {
		case <-released:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (sm *Map) releaseListing(owner fairshare.Owner, keys int64) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	r := &sm.readers
	r.listed.Add(owner, -keys)
	r.released.Broadcast()
}

// remoteReader counts the unread changes of one read call. A nil remoteReader has no limit.
type remoteReader struct {
	readers *readers
	owner   fairshare.Owner
	caller  zyre.ID
}

// peer returns the ID of the caller, or zero for a local watcher.
func (r *remoteReader) peer() zyre.ID {
	if r == nil {
		return zyre.ID{}
	}
	return r.caller
}

// reserve counts another change, and reports whether there was room.
func (r *remoteReader) reserve() bool {
	if r == nil {
		return true
	}
	if !r.readers.unread.Allows(r.owner, 1, r.readers.changeLimit) {
		return false
	}
	r.readers.unread.Add(r.owner, 1)
	return true
}

func (r *remoteReader) release(changes int) {
	if r != nil {
		r.readers.unread.Add(r.owner, -int64(changes))
	}
}
