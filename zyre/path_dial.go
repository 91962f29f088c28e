package zyre

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// errRestricted is the error of a connection that would leave the networks of a restricted node.
var errRestricted = errors.New("the route's source address is excluded by Config.Listen or Config.Interface")

// mailboxDial is a dial of the engine, and the reverse connection that it uses, if any.
type mailboxDial struct {
	node.Dial
	offered net.Conn
}

// dialIfAllowed calls dialMailbox, unless the node would reject the result.
func (n *Node) dialIfAllowed(ctx context.Context, d *mailboxDial, cfg link.Config, staysOnHost bool) (_ *link.Conn, relay ID, _ error) {
	if err := n.auth.refusesKey(d.Key); err != nil {
		n.fetchRoster(d)
		return nil, ID{}, err
	}
	if staysOnHost {
		if err := d.keepOnHost(); err != nil {
			return nil, ID{}, err
		}
	}
	return n.dialMailbox(ctx, d, cfg)
}

// dialMailbox connects on the paths that d allows. relay is the node that forwards the result, or
// zero.
func (n *Node) dialMailbox(ctx context.Context, d *mailboxDial, cfg link.Config) (_ *link.Conn, relay ID, _ error) {
	if d.Reverse {
		cfg.Network = n.dialNetwork(d.takeOffered(n.limits.Handshake))
	} else if len(d.Relays) > 0 {
		return n.repeatRace(ctx, d, cfg)
	} else if d.Guarded {
		return n.raceRelays(ctx, d, cfg)
	}
	conn, err := n.transport.dial(ctx, d.Endpoints, cfg)
	return conn, ID{}, err
}

// takeOffered returns a function that accepts the reverse connection in place of a dial, once.
func (d *mailboxDial) takeOffered(timeout time.Duration) func(context.Context, string) (net.Conn, error) {
	var once sync.Once
	return func(context.Context, string) (nc net.Conn, _ error) {
		once.Do(func() { nc = d.offered })
		if nc == nil || !tunnel.Answer(nc, preamble.OK, timeout) {
			return nil, errors.New("the peer has closed its reverse connection")
		}
		return nc, nil
	}
}

// repeatRace calls raceRelays, and again beside it each Limits.Handshake until the first call has failed. A
// relay that dies after accepting a connection holds up its race for much longer, and the paths that have
// failed in that race may work by then.
func (n *Node) repeatRace(ctx context.Context, d *mailboxDial, cfg link.Config) (_ *link.Conn, relay ID, _ error) {
	type result struct {
		conn    *link.Conn
		relay   ID
		err     error
		isFirst bool
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan result)
	race := func(isFirst bool) {
		conn, relay, err := n.raceRelays(ctx, d, cfg)
		results <- result{conn, relay, err, isFirst}
	}
	again := time.NewTicker(n.limits.Handshake)
	defer again.Stop()

	var outcome *result
	go race(true)
	for running := 1; running > 0; {
		select {
		case <-again.C:
			running++
			go race(false)
		case r := <-results:
			running--
			isDecisive := r.err == nil || r.isFirst
			if outcome == nil && isDecisive {
				outcome = &r
				again.Stop()
				cancel()
			} else if r.err == nil {
				r.conn.Close()
			}
		}
	}
	return outcome.conn, outcome.relay, outcome.err
}

// raceRelays lets link.Dial race the endpoints and the relays of d. Each relay is a candidate whose
// host is the peer's relayed address, and whose port is the relay's position in d.Relays.
func (n *Node) raceRelays(ctx context.Context, d *mailboxDial, cfg link.Config) (_ *link.Conn, relay ID, _ error) {
	relayed := preamble.RelayedAddr(d.Peer)
	var byRelay []zre.Endpoint
	for i := range d.Relays {
		byRelay = append(byRelay, zre.Endpoint{Host: relayed.String(), Port: uint16(i)})
	}
	candidates := slices.Concat(d.Endpoints, byRelay)
	if d.RelayAfter == 0 {
		candidates = slices.Concat(byRelay, d.Endpoints)
	}
	relaysStart := time.Now().Add(d.RelayAfter)
	cfg.Network = n.dialNetwork(func(ctx context.Context, address string) (net.Conn, error) {
		to, _ := netip.ParseAddrPort(address) // invalid for a host name
		if to.Addr() != relayed || int(to.Port()) >= len(d.Relays) {
			return n.dialEndpoint(ctx, address, d.Guarded)
		}
		if clock.Sleep(ctx, time.Until(relaysStart)) != nil {
			return nil, context.Cause(ctx)
		}
		nc, err := n.openRelayed(ctx, d.Relays[to.Port()], d.Peer)
		if err != nil {
			return nil, err
		}
		return tunnel.WithRemote(nc, to), nil
	})
	conn, err := n.transport.dial(ctx, candidates, cfg)
	if err != nil {
		return nil, ID{}, separateRelayErrors(err, byRelay)
	}
	if to := conn.Remote(); to.Addr() == relayed {
		relay = d.Relays[to.Port()]
	}
	return conn, relay, nil
}

// separateRelayErrors moves the failures of relays from the causes of a link.DialError to its text.
// Conclusions about the peer, such as link.Refused, must come from direct dials only.
func separateRelayErrors(err error, byRelay []zre.Endpoint) error {
	var all *link.DialError
	if !errors.As(err, &all) || len(byRelay) == 0 {
		return err
	}
	direct := &link.DialError{}
	var relays []string
	for _, c := range all.Causes {
		if slices.Contains(byRelay, c.Endpoint) {
			relays = append(relays, c.Err.Error())
		} else {
			direct.Causes = append(direct.Causes, c)
		}
	}
	return fmt.Errorf("%w; %s", direct, strings.Join(relays, "; "))
}

// dialNetwork returns a network for link.Dial whose connections come from dial.
func (n *Node) dialNetwork(dial func(ctx context.Context, address string) (net.Conn, error)) *tunnel.Network {
	return &tunnel.Network{Base: n.network, DialFunc: dial}
}

// dialSocket opens a TCP connection. If guarded, it does so only from a local address at which the
// inbox accepts connections: a peer could not have reached this node in any other network.
func (n *Node) dialSocket(ctx context.Context, address string, guarded bool) (net.Conn, error) {
	guarded = guarded && n.isRestricted()
	if guarded && n.network == nil {
		if source, ok := tunnel.SourceFor(address); ok && !n.acceptsAt(source) {
			return nil, errRestricted
		}
	}
	nc, err := tunnel.DialTCP(ctx, n.network, address, n.limits.Handshake)
	if err == nil && guarded && !n.acceptsAt(netif.AddrPort(nc.LocalAddr()).Addr()) {
		nc.Close()
		return nil, errRestricted
	}
	return nc, err
}

// isRestricted reports whether the inbox accepts connections at only some addresses of this host.
func (n *Node) isRestricted() bool { return n.selective || !n.inbox.Addr().Addr().IsUnspecified() }

// acceptsAt reports whether a peer can connect to the inbox at local, an address of this host.
func (n *Node) acceptsAt(local netip.Addr) bool {
	return listensAt(n.inbox.Addr().Addr(), local) && n.serves(local)
}

// listensAt reports whether a socket that is bound to an address accepts connections at local.
func listensAt(bound, local netip.Addr) bool {
	return bound.IsUnspecified() || bound.WithZone("") == local.WithZone("")
}
