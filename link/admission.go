package link

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// handshake is an accepted connection whose handshake is in progress.
type handshake struct {
	netConn net.Conn
	accept  func(*Conn)     // receives the connection if the handshake succeeds
	network fairshare.Owner // the key under which the remote address is counted

	// Guarded by admission.mu.
	since   time.Time // when the handshake was admitted
	surplus bool      // its network had HalfOpenPerAddr other handshakes at the last call of admit
	evicted bool      // it was closed to make room
}

// admission limits the connections of a Listener, during their handshake and after it. A new
// connection evicts the oldest handshake when there are too many. Clients that connect and stay
// silent therefore cannot lock others out: a legitimate handshake takes two round trips, and none
// is evicted before minHandshakeTime.
type admission struct {
	limits Limits

	mu         sync.Mutex
	closed     bool             // the Listener is closed, so nothing is admitted
	handshakes []*handshake     // the oldest first
	queued     int              // surplus connections that wait for a handshake of their network
	conns      fairshare.Ledger // established connections by network
}

// networkOf returns the value under which an address is counted: the address itself for IPv4, and
// its /64 network for IPv6, where one host can use any address in the network.
func networkOf(addr netip.Addr) fairshare.Owner {
	if network, err := addr.Prefix(64); addr.Is6() && err == nil {
		addr = network.Addr().WithZone(addr.Zone())
	}
	return fairshare.Owner(addr.String())
}

// admit starts the handshake of v, which fails immediately if the Listener is closed. It returns a
// handshake that must be closed to make room, or nil. If wait is positive, nothing has started yet:
// call admit again after that time.
func (d *admission) admit(v *handshake) (out *handshake, wait time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	same := func(w *handshake) bool { return w.network == v.network }
	count := 0
	for _, w := range d.handshakes {
		if same(w) {
			count++
		}
	}
	v.surplus = count >= d.limits.HalfOpenPerAddr
	oldest := -1
	switch {
	case v.surplus:
		oldest = slices.IndexFunc(d.handshakes, same)
	case len(d.handshakes) >= d.limits.HalfOpen:
		oldest = 0
	}
	if oldest >= 0 {
		wait = minHandshakeTime - time.Since(d.handshakes[oldest].since)
		if wait > 0 {
			return nil, wait
		}
		out = d.remove(oldest)
		out.evicted = true
	}
	if d.closed {
		v.netConn.Close()
	}
	v.since = time.Now()
	d.handshakes = append(d.handshakes, v)
	return out, 0
}

func (d *admission) remove(i int) *handshake {
	v := d.handshakes[i]
	d.handshakes = slices.Delete(d.handshakes, i, i+1)
	return v
}

// enqueue reports whether v may wait outside the accept loop. Only surplus connections may, so that
// they do not delay others. The caller must call dequeue afterwards.
func (d *admission) enqueue(v *handshake) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !v.surplus || d.queued >= maxSurplus {
		return false
	}
	d.queued++
	return true
}

func (d *admission) dequeue() {
	d.mu.Lock()
	d.queued--
	d.mu.Unlock()
}

// finish ends v's handshake, and reports whether v was evicted.
func (d *admission) finish(v *handshake) (evicted bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if i := slices.Index(d.handshakes, v); i >= 0 {
		d.remove(i)
	}
	return v.evicted
}

// acquire counts a connection that has finished its handshake. It reports false if there
// are too many.
func (d *admission) acquire(network fairshare.Owner) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed || d.fullLocked(network) {
		return false
	}
	d.conns.Add(network, 1)
	return true
}

// release undoes acquire.
func (d *admission) release(network fairshare.Owner) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.conns.Add(network, -1)
}

// full reports whether acquire would refuse a connection, so that its handshake is useless.
func (d *admission) full(network fairshare.Owner) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.fullLocked(network)
}

func (d *admission) fullLocked(network fairshare.Owner) bool {
	return int(d.conns.Total()) >= d.limits.Conns || int(d.conns.Held(network)) >= d.limits.ConnsPerAddr
}

// close rejects new connections and aborts all handshakes.
func (d *admission) close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	for _, v := range d.handshakes {
		v.netConn.Close()
	}
}

// remotes implements dialtrace.Handshakes.
func (d *admission) remotes() (list []netip.AddrPort) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, v := range d.handshakes {
		list = append(list, netif.AddrPort(v.netConn.RemoteAddr()))
	}
	return list
}

// present returns the number of handshakes, and of connections after theirs.
func (d *admission) present() (handshakes, conns int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.handshakes), int(d.conns.Total())
}
