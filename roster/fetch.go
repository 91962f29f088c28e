package roster

import (
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// BeginFetch returns the credentials with which a leaf asks a node that it does not know for a newer roster,
// and a function to call afterwards. It returns nil if the node must not be asked, or not yet.
func (x *exchanger) BeginFetch(server curve.Key, at zre.Endpoint) (_ link.Credentials, end func()) {
	if !x.isActiveMember() || server.IsZero() || wasRemoved(x.enforced.Load(), server) {
		return nil, nil
	}
	address, _ := at.Addr() // All host names share one budget.
	if end = x.fetches.take(time.Now(), server, address); end == nil {
		return nil, nil
	}
	return &fetch{x: x}, end
}

func (x *exchanger) isActiveMember() bool { return x.isRunning.Load() && x.guard.Self().Name != "" }

// fetch is the link.Credentials of one attempt. It presents nothing.
type fetch struct {
	x        *exchanger
	hasBegun atomic.Bool // a dial may try several addresses, but only one may send a roster
}

func (*fetch) OnlyFetches()           {}
func (*fetch) Offer(curve.Key) []byte { return nil }
func (*fetch) Presented(curve.Key)    {}

// Admit accepts the server's roster on the same terms as one that a stranger presents.
func (f *fetch) Admit(server curve.Key, _, remote netip.Addr, size int) func([]byte, error) {
	if size > maxPresentedSize {
		f.x.logRefusal(server, remote, errTooLarge)
		return nil
	}
	if f.hasBegun.Swap(true) {
		return nil
	}
	return func(text []byte, err error) { f.x.endPresentation(server, remote, text, err) }
}

// Give answers a fetch. Only a current member gets the roster, on one connection at a time, and with presentBackoff.
func (x *exchanger) Give(client curve.Key, local netip.Addr) (text []byte, done func()) {
	if !x.isActiveMember() || !x.node.Serves(local) {
		return nil, nil
	}
	r := x.enforced.Load()
	m, isListed := r.Policy.Member(client)
	if !isListed || !x.handouts.isDue(client, r.Serial, time.Now()) {
		return nil, nil
	}
	if _, isBusy := x.isFetching.LoadOrStore(client, true); isBusy {
		return nil, nil
	}
	x.handouts.record(client, r.Serial, time.Now())
	x.log.Info("a member that does not know this node asks for the roster", "member", m.Name, "serial", r.Serial)
	return r.Text, func() { x.isFetching.Delete(client) }
}
