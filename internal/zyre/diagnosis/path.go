package diagnosis

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
)

// An obstacle is a problem that prevents one node from dialing another. Its texts start in lower case.
type obstacle struct {
	code  string
	iface string
	cause string // without a final period
	fix   string // sentences, then commands on lines of their own
	// bypass is an alternative way to connect the nodes, for a peer that has not entered.
	bypass string
}

// checkPath explains why a peer has no direct path. If a reverse or relayed connection works,
// that is only a remark.
func (r *Evidence) checkPath(p *Peer) {
	o := r.obstacleOf(p)
	f := Finding{Code: o.code, Peer: p.ID, Interface: o.iface}
	if p.isIndirect() {
		f.Text = fmt.Sprintf("%s is connected %s, because %s.", p.title(), r.pathText(p), o.cause)
		f.Advice = Optional + o.fix
		r.add(Remark, f)
		return
	}
	f.Text = fmt.Sprintf("%s is not connected%s: %s.", p.title(), p.knownBy(), o.cause)
	prose, commands, _ := strings.Cut(o.fix, "\n")
	f.Advice = strings.ToUpper(prose[:1]) + prose[1:]
	if commands != "" {
		f.Advice += "\n" + commands
	}
	if o.bypass != "" {
		f.Advice += "\n\nAlternatively, " + o.bypass + "."
	}
	severity := Problem
	if r.isInOtherSubnet(p) {
		severity = r.outsiderSeverity(p.ID)
	}
	r.add(severity, f)
}

// isInOtherSubnet reports whether p is known only by beacons from another subnet on the same link.
func (r *Evidence) isInOtherSubnet(p *Peer) bool {
	isOnlyHeard := len(p.Heard) > 0 && len(p.Hinted) == 0 && !p.ReachesUs && !p.Reached
	return isOnlyHeard && !r.isOnLink(p.addr())
}

// relayAdvice returns ifNone, unless a relay is already running.
func (r *Evidence) relayAdvice(ifNone string) string {
	if slices.ContainsFunc(r.Peers, func(p Peer) bool { return p.IsRelay }) {
		return RelayLimits
	}
	return ifNone
}

// restrictionFix returns how to lift the restrictions that are in effect.
func (r *Evidence) restrictionFix() string {
	const ofListen = "set --listen (Config.Listen) to a port without an address."
	inbox, err := netip.ParseAddrPort(r.Inbox.Address)
	isBound := err == nil && !inbox.Addr().IsUnspecified()
	switch {
	case !isBound:
		return "add that network to --interface (Config.Interface)."
	case r.Beacon.Selector == "":
		return ofListen
	}
	return ofListen + " --interface (Config.Interface) must include that network too."
}

// pathText describes a path that is not direct.
func (r *Evidence) pathText(p *Peer) string {
	if p.Path != node.Relayed.String() {
		return "over a reverse connection"
	}
	if i := slices.IndexFunc(r.Peers, func(q Peer) bool { return q.ID == p.Relay }); i >= 0 {
		return "through the relay " + r.Peers[i].title()
	}
	return "through a relay"
}

// knownBy returns how this node knows of a peer that has not entered.
func (p *Peer) knownBy() string {
	switch {
	case p.Reached:
		return ""
	case len(p.Heard) > 0:
		return ", although its beacons are received"
	case p.ReachesUs:
		return ", although it connects to this node"
	case len(p.Hinted) > 0:
		return ", although a relay or gossip announces it"
	}
	return " any more"
}

// obstacleOf returns the most likely obstacle. If neither node can dial the other, it is the one
// that stops this node's dials: the evidence is better, and one open direction is enough.
func (r *Evidence) obstacleOf(p *Peer) obstacle {
	if p.IsRestricted {
		host, _ := p.address()
		return obstacle{code: DialFailed,
			cause: fmt.Sprintf("--listen or --interface excludes the network that leads to %s", host),
			fix:   r.restrictionFix()}
	}
	if !p.isIndirect() && strings.Contains(p.Error, preamble.Full.Error()) {
		return obstacle{code: LimitReached,
			cause: "it has no direct path, and the relay is at its limit of connections",
			fix:   "raise Limits.Relayed and Limits.RelayedPerPeer on the relay, or run another one."}
	}
	if o, ok := r.deadRoute(p); ok {
		return o
	}
	if d, ok := r.detourTo(p.addr(), p.source); ok {
		return d.obstacle()
	}
	if o, ok := r.deniedDial(p); ok {
		return o
	}
	isDirectOnlyFromHere := p.isIndirect() && p.Out == node.Direct
	if p.State == StateUnanswered || isDirectOnlyFromHere {
		return r.localObstacle(p)
	}
	if o, ok := r.remoteNAT(p); ok {
		return o
	}
	if o, ok := r.isolation(p); ok {
		return o
	}
	return r.remoteObstacle(p)
}

// reverseAdvice applies if one direction works, and still no reverse connection was opened.
const reverseAdvice = "bypass the problem with a reverse connection, which needs go-zyre on both nodes, without --no-reverse"

// localObstacle explains why a peer that this node can dial does not dial back.
func (r *Evidence) localObstacle(p *Peer) obstacle {
	host, port := p.address()
	addr := p.addr()
	inbox, _ := netip.ParseAddrPort(r.Inbox.Address) // an invalid address is not loopback
	if inbox.Addr().IsLoopback() && !addr.IsLoopback() {
		return obstacle{code: Unanswered,
			cause: fmt.Sprintf("this node listens only on %s, which %s cannot dial", inbox, host),
			fix:   "remove the address from --listen (Config.Listen), and keep only the port."}
	}
	source := p.source
	isRouted := addr.IsValid() && !r.isOnLink(addr)
	if isRouted && looksTranslated(source, addr) {
		return obstacle{code: OwnNAT, bypass: reverseAdvice,
			cause: fmt.Sprintf("this node appears to be behind NAT: %s cannot dial its private address %s", host, source),
			fix:   OwnNATAdvice("NAT-ADDRESS", r.Inbox.FixedPorts, r.advertisesOtherHost())}
	}
	o := obstacle{code: Unanswered, fix: r.firewallAdvice(), bypass: reverseAdvice}
	o.cause = fmt.Sprintf("it cannot connect to TCP port %s of this host, while this node reaches it at %s, port %s: a firewall on this host blocks incoming connections",
		portOf(r.Inbox.Address), host, port)
	if isRouted {
		o.cause += ", or a router or NAT between the subnets does"
	}
	if !p.isIndirect() {
		o.cause += ", or the peer is hung"
	}
	return o
}

// firewallAdvice returns how to open this host's firewall.
func (r *Evidence) firewallAdvice() string {
	if r.Inbox.FixedPorts != "" {
		return "open the ports in this host's firewall." + FirewallCommands(r.Inbox.FixedPorts, r.Beacon.Port)
	}
	return fmt.Sprintf("start the nodes on this host with --listen %s (Config.Listen) instead of a random port, and open the ports in this host's firewall.", SuggestedPorts) +
		FirewallCommands(SuggestedPorts, r.Beacon.Port)
}

// remoteNAT detects a peer whose connections come from an address other than the one it announces.
func (r *Evidence) remoteNAT(p *Peer) (obstacle, bool) {
	_, port := p.address()
	claimed := firstAddr(p.Offered)
	from := p.From
	if p.In == node.Relayed && claimed.IsPrivate() {
		from = firstAddr(p.Hinted) // a relay lists the address that it observes first
	}
	isTranslated := claimed.Is4() && from.Is4() && claimed != from && !from.IsLoopback()
	if isTranslated && len(p.Heard) == 0 {
		return obstacle{code: PeerNAT, bypass: reverseAdvice,
			cause: fmt.Sprintf("it is behind NAT: it announces the address %s, but its connections come from %s, and neither accepts TCP on port %s", claimed, from, port),
			fix:   NATAdvice("that node", from.String(), port)}, true
	}
	return obstacle{}, false
}

// isolation detects a peer in a local subnet with which this host cannot exchange any packet. Host
// firewalls let ARP and outgoing beacons pass, which distinguishes them from client isolation.
func (r *Evidence) isolation(p *Peer) (obstacle, bool) {
	addr := p.addr()
	lan, isLocal := r.subnetOf(addr)
	if !isLocal || p.dialsUs() || link.Refused(p.Cause) {
		return obstacle{}, false
	}
	missesBeacons := !p.Leaf && len(p.Heard) == 0 && r.hearsBeaconsOn(lan.iface)
	missesConnections := p.isIndirect() || errors.Is(p.Cause, syscall.EHOSTUNREACH)
	var evidence string
	switch {
	case p.unresolved:
		evidence = "does not answer ARP"
	case missesBeacons && missesConnections:
		evidence = "neither its beacons nor its connections arrive"
	default:
		return obstacle{}, false
	}
	o := obstacle{code: Isolation, iface: lan.iface, fix: IsolationAdvice, bypass: r.relayAdvice(RelayAdvice + ", such as a wired one")}
	o.cause = fmt.Sprintf("%s is in the subnet of %s, but %s: the Wi-Fi access point or switch isolates its clients", addr, lan.iface, evidence)
	if !p.isIndirect() {
		o.cause += ", or that host is offline"
	}
	return o, true
}

// remoteObstacle explains a failed dial by its error.
func (r *Evidence) remoteObstacle(p *Peer) obstacle {
	host, port := p.address()
	isRouted := p.addr().IsValid() && !r.isOnLink(p.addr())
	o := obstacle{bypass: r.relayAdvice(RelayAdvice)}
	if p.dialsUs() {
		o.bypass = reverseAdvice
	}
	o.fix = fmt.Sprintf("open the ports in the firewall of %s. That node keeps this port after a restart only with --listen %s (Config.Listen).", host, port) +
		FirewallCommands(port, r.Beacon.Port)
	hasRoute := !isRouted || p.dialsUs()
	switch {
	case port == unknownPort:
		o.code = DialFailed
		o.cause = "it has no address that this node can dial"
		o.fix = "start that node with --advertise ADDRESS (Config.Advertise)."
	case link.Refused(p.Cause):
		o.code = Refused
		o.cause = fmt.Sprintf("%s refuses TCP on port %s: a firewall on that host rejects it", host, port)
		if !p.isIndirect() {
			o.cause += ", or the node has just exited"
		}
	case p.Error == "" || link.TimedOut(p.Cause):
		o.code = Blocked
		o.cause = fmt.Sprintf("TCP to %s, port %s, gets no answer: a firewall on that host drops it", host, port)
		if isRouted {
			o.cause += ", or a router or NAT between the subnets does"
			o.fix = fmt.Sprintf("let the router forward TCP port %s to %s, and ", port, host) + o.fix
		} else if !p.dialsUs() && !p.isIndirect() {
			o.bypass += ". If that host has no firewall, run zyre doctor there: a VPN may capture its replies"
		}
	case errors.Is(p.Cause, syscall.EHOSTUNREACH) && hasRoute:
		o.code = DialFailed
		o.cause = fmt.Sprintf(`TCP to %s, port %s, fails with "no route to host": a firewall on that host rejects it, as firewalld does by default`, host, port)
	default:
		o.code = DialFailed
		o.cause = fmt.Sprintf("this host cannot dial %s (%s)", host, strings.TrimPrefix(p.Error, "link: "))
		o.fix = fmt.Sprintf("give this host a route to %s, and allow TCP port %s on the routers and firewalls in between.", host, port)
	}
	return o
}

// dialsUs reports whether the peer has dialed this node directly.
func (p *Peer) dialsUs() bool { return p.ReachesUs && p.In == node.Direct }

// hearsBeaconsOn reports whether any beacon, even this node's own, has arrived on an interface.
func (r *Evidence) hearsBeaconsOn(name string) bool {
	hears := func(a AddressReport) bool { return a.Used && a.Heard > 0 }
	return slices.ContainsFunc(r.Interfaces, func(i InterfaceReport) bool { return i.Name == name && slices.ContainsFunc(i.Addresses, hears) })
}

// obstacle describes a detour to one host.
func (d detour) obstacle() obstacle {
	return obstacle{
		code: VPNRoute, iface: d.via,
		cause: fmt.Sprintf("this host routes %s through %s instead of %s: a VPN has captured the route to the LAN", d.to, d.via, d.lan.iface),
		fix: d.fix() + fmt.Sprintf(" On Linux, this overrides the route for one host:\nsudo ip route replace %[1]s dev %[2]s && sudo ip rule add to %[1]s lookup main priority 100",
			d.to, d.lan.iface),
	}
}

func (d detour) fix() string {
	return fmt.Sprintf("allow LAN access in the VPN client, or exclude %s from its routes (WireGuard: AllowedIPs; Tailscale: --exit-node-allow-lan-access).", d.lan.prefix.Masked())
}

// checkDetours reports the subnets that a VPN has captured.
func (r *Evidence) checkDetours() {
	for _, d := range r.detours {
		r.add(Problem, Finding{Code: VPNRoute, Interface: d.via,
			Text: fmt.Sprintf("This host routes its LAN %s through %s instead of %s: a VPN has captured the route, so nodes in the LAN cannot connect.",
				d.lan.prefix.Masked(), d.via, d.lan.iface),
			Advice: "To reach them, " + d.fix()})
	}
}
