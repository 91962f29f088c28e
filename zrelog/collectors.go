package zrelog

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/loopback"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// addPeer starts reporting to a new peer if it is a collector, and returns nil otherwise. The
// caller must hold mu.
func (r *Reporter) addPeer(ev *zyre.Event) *recordSender {
	header, ok := ev.Headers[Header]
	if !ok {
		return nil
	}
	to, err := r.target(header, ev)
	if err == nil && len(r.senders) >= r.opt.Collectors && r.sender(to) == nil {
		next := waiter{ev.Peer, to, dialBackoff.First}
		if other := r.senderToEvict(to.owner()); other != nil {
			r.retire(other)
			return r.serve(next)
		}
		r.waiting = append(r.waiting, next)
		err = fmt.Errorf("already reporting to %d collectors: raise Options.Collectors", len(r.senders))
	}
	if err != nil {
		peer, name := ev.Peer, ev.Name
		r.work.Go(func() { // in the background, because this callback blocks the node
			r.opt.Logger.Warn("cannot report to this collector", "peer", peer, "name", name, "endpoint", header, "error", err)
		})
		return nil
	}
	return r.serve(waiter{ev.Peer, to, dialBackoff.First})
}

// waiter is a collector that exceeds Options.Collectors, and waits for a free slot.
type waiter struct {
	peer  zre.ID
	to    target
	retry time.Duration // backoff after its next dial
}

// serve assigns a collector to its sender, starting one if necessary. The caller must hold mu.
func (r *Reporter) serve(w waiter) *recordSender {
	o := r.sender(w.to)
	if o == nil {
		o = r.open(w.to, w.retry)
	}
	o.peers = append(o.peers, w.peer)
	return o
}

// senderToEvict returns the sender to evict in favor of a collector of owner, or nil. It picks one whose
// collector is unreachable, or else the newest of an owner that has at least two more senders. Fake
// collectors therefore cannot crowd out a real one, unless they have many keys or, in an open mesh,
// many hosts. The caller must hold mu.
func (r *Reporter) senderToEvict(owner fairshare.Owner) *recordSender {
	held := map[fairshare.Owner]int{}
	for _, o := range r.senders {
		held[o.to.owner()]++
		if o.failed.Load() && !o.subscribed.Load() {
			return o
		}
	}
	var latest *recordSender
	for _, o := range r.senders {
		n := held[o.to.owner()]
		holdsMost := latest == nil || n >= held[latest.to.owner()]
		if n >= held[owner]+2 && holdsMost {
			latest = o
		}
	}
	return latest
}

// retire stops a sender, and moves its peers to the waiting list. The caller must hold mu.
func (r *Reporter) retire(o *recordSender) {
	for _, id := range o.peers {
		r.peers[id] = nil
		r.waiting = append(r.waiting, waiter{id, o.to, time.Duration(o.retry.Load())})
	}
	o.peers = nil
	r.remove(o)
}

// remove stops a sender that no peer needs. The caller must hold mu.
func (r *Reporter) remove(o *recordSender) {
	r.senders = slices.DeleteFunc(r.senders, func(other *recordSender) bool { return other == o })
	o.countMissed()
	o.cancel(errDisconnected)
}

// serveWaiting starts senders for waiting collectors while there is room. The caller must
// hold mu.
func (r *Reporter) serveWaiting() {
	for len(r.waiting) > 0 && len(r.senders) < r.opt.Collectors {
		next := r.waiting[0]
		r.waiting = r.waiting[1:]
		r.peers[next.peer] = r.serve(next)
	}
}

// replaceUnreachable replaces the sender for an unreachable collector with one for a waiting collector.
func (r *Reporter) replaceUnreachable(o *recordSender) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.waiting) > 0 && slices.Contains(r.senders, o) {
		r.retire(o)
		r.serveWaiting()
	}
}

// dropPeer removes a peer that has exited. o may be nil. The caller must hold mu.
func (r *Reporter) dropPeer(o *recordSender, peer zre.ID) {
	if o == nil {
		r.waiting = slices.DeleteFunc(r.waiting, func(w waiter) bool { return w.peer == peer })
		return
	}
	o.peers = slices.DeleteFunc(o.peers, func(id zre.ID) bool { return id == peer })
	if len(o.peers) == 0 {
		r.remove(o)
		r.serveWaiting()
	}
}

// sender returns the sender for a target, or nil. Several peers may name one endpoint,
// which needs only one connection. The caller must hold mu.
func (r *Reporter) sender(to target) *recordSender {
	i := slices.IndexFunc(r.senders, func(o *recordSender) bool { return o.to.equal(to) })
	if i < 0 {
		return nil
	}
	return r.senders[i]
}

// target is the address of a collector.
type target struct {
	endpoints []zre.Endpoint
	key       curve.Key // zero without security
}

// owner returns the peer's key, or else the address at which it was reached or that it announces.
func (t target) owner() fairshare.Owner {
	addr, _ := t.endpoints[len(t.endpoints)-1].Addr()
	return fairshare.OwnerOf(t.key, addr)
}

func (t target) equal(o target) bool { return t.key == o.key && slices.Equal(t.endpoints, o.endpoints) }

// target parses a peer's header, which is untrusted input.
func (r *Reporter) target(header string, ev *zyre.Event) (to target, err error) {
	to.endpoints, err = candidates(header, zone.Strip(ev.Endpoint))
	if err != nil {
		return to, err
	}
	if r.node.Curve() == nil {
		return to, nil
	}
	to.key, err = curve.ParseKey(ev.Headers[zre.KeyHeader])
	if err != nil {
		return to, fmt.Errorf("the peer has no valid key: %w", err)
	}
	return to, nil
}

var errNoAddr = errors.New("no usable address")

// candidates returns the endpoints to dial for a collector: the one in its header, and the same
// port on the host where the peer was reached. A peer that does not know its own address may
// announce a loopback or unspecified one, which must not make this node dial itself.
func candidates(header, reached string) ([]zre.Endpoint, error) {
	said, err := zre.ParseEndpoint(header)
	if said.Port == 0 {
		return nil, err
	}
	var eps []zre.Endpoint
	at, errAt := zre.ParseEndpoint(reached)
	if err == nil && plausible(said, at) {
		eps = append(eps, said)
	}
	at.Port = said.Port
	if errAt == nil && !slices.Contains(eps, at) {
		eps = append(eps, at)
	}
	if len(eps) == 0 {
		return nil, errNoAddr
	}
	return eps, nil
}

// plausible reports whether said can be an endpoint of a peer that was reached at at.
func plausible(said, at zre.Endpoint) bool {
	addr, literal := said.Addr()
	if !literal {
		return !loopback.MayBe(said)
	}
	switch addr = addr.WithZone("").Unmap(); {
	case addr.IsUnspecified(), addr.IsMulticast():
		return false
	case addr.IsLoopback():
		from, _ := at.Addr()
		return from.Unmap().IsLoopback()
	}
	return true
}
