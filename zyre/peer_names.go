package zyre

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// The intervals between two lookups of a static peer's host name. They start short, because hosts
// that start together appear in DNS one by one.
const (
	firstLookupInterval    = 250 * time.Millisecond
	idleLookupInterval     = 30 * time.Second
	lowPowerLookupInterval = 5 * time.Minute
)

// peerNames tracks the host names of static peers. Guarded by Node.mu.
type peerNames struct {
	watched  []zre.Endpoint // limited like the engine's static endpoints
	lowPower bool
}

// watchConfiguredNames calls watchName for Config.Peers.
func (n *Node) watchConfiguredNames(cfg *node.Config) {
	n.mu.Lock()
	n.mu.names.lowPower = cfg.LowPower
	n.mu.Unlock()
	for _, to := range cfg.Static {
		if !to.Remembered {
			n.watchName(to.Endpoint)
		}
	}
}

// watchName keeps the engine informed of the addresses of a static endpoint, if it has a host name.
func (n *Node) watchName(ep zre.Endpoint) {
	_, isAddr := ep.Addr()
	_, usesDNS := n.transport.(system) // a Config.Network resolves names itself
	if isAddr || !usesDNS {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	names := &n.mu.names
	if !n.mu.phase.active() || slices.Contains(names.watched, ep) {
		return
	}
	names.watched = append(names.watched, ep)
	longest := idleLookupInterval
	if names.lowPower {
		longest = lowPowerLookupInterval
	}
	n.life.work.Go(func() {
		lookups := backoff.Policy{First: firstLookupInterval, Max: longest}
		for interval := lookups.First; ; interval = lookups.Next(interval) {
			n.resolveName(ep.Host)
			if clock.Sleep(n.dials.ctx, interval) != nil {
				return
			}
		}
	})
}

// resolveName passes the addresses of host to the engine. While DNS is down, the last ones stay in use.
func (n *Node) resolveName(host string) {
	ctx, cancel := context.WithTimeout(n.dials.ctx, n.limits.Handshake)
	defer cancel()
	addrs, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	dnsErr, isDNSErr := errors.AsType[*net.DNSError](err)
	isNotFound := isDNSErr && dnsErr.IsNotFound
	isAnswered := err == nil || isNotFound
	switch {
	case isAnswered:
		addrs = convert(addrs, netip.Addr.Unmap)
		order.Sort(addrs, netip.Addr.Compare)
		n.step(&node.Resolved{Host: host, Addrs: slices.Compact(addrs)})
	case n.dials.ctx.Err() == nil:
		n.logLimiter.write(&node.Note{Text: "cannot resolve the host name of a static peer", Info: err.Error()})
	}
}
