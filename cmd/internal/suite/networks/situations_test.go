//go:build long && linux

package networks

import (
	"testing"

	"github.com/zyremesh/go-zyre/tester/netlab"
)

// port is the inbox port of a node that others name with --peer.
const port = "41000"

// A situation is a network with the configuration that docs/guide/discovery.md prescribes for it.
type situation struct {
	name  string
	build func(l *lab) (a, b *host)
	path  string // that a and b must report
	// encrypt, if not nil, repeats the situation with encryption.
	encrypt func(l *lab)
}

var situations = []situation{
	// No configuration.
	{name: "hostDropsTCP", build: hostDropsTCP, path: "reverse", encrypt: usePassphrase},
	{name: "onlyInboxPortOpen", build: onlyInboxPortOpen, path: "direct", encrypt: useKeys},
	{name: "ipv6Only", build: ipv6Only, path: "direct"},
	{name: "sameDocker0", build: sameDocker0, path: "direct"},

	// One --peer reaches that node.
	{name: "hostDropsEverything", build: hostDropsEverything, path: "reverse"},
	{name: "containerBehindNAT", build: containerBehindNAT, path: "reverse", encrypt: useKeys},
	{name: "containersWithSameEndpoint", build: containersWithSameEndpoint, path: "direct"},
	{name: "vpn", build: vpn, path: "direct"},

	// One --peer reaches the whole mesh if that node has --relay.
	{name: "hostDropsEverythingWithRelay", build: hostDropsEverythingWithRelay, path: "reverse"},
	{name: "containerBehindNATWithRelay", build: containerBehindNATWithRelay, path: "reverse"},
	{name: "vpnWithRelay", build: vpnWithRelay, path: "relay"},

	// --relay on one node.
	{name: "clientIsolation", build: clientIsolation, path: "relay", encrypt: usePassphrase},
	{name: "gateway", build: gateway, path: "relay"},

	// --relay on one node, and --peer to it.
	{name: "routedVLANs", build: routedVLANs, path: "direct", encrypt: useKeys},
	{name: "severalBehindNAT", build: severalBehindNAT, path: "relay", encrypt: useKeys},
	{name: "severalBehindFirewalls", build: severalBehindFirewalls, path: "relay"},
}

func TestSituations(t *testing.T) {
	for _, s := range situations {
		t.Run(s.name, func(t *testing.T) { s.run(newLab(t)) })
		if s.encrypt != nil {
			t.Run(s.name+"Encrypted", func(t *testing.T) {
				l := newLab(t)
				s.encrypt(l)
				s.run(l)
			})
		}
	}
}

func (s situation) run(l *lab) {
	a, b := s.build(l)
	pair{l, a, b}.checkEverything(s.path)
}

// twoHosts adds the hosts a and b, with the addresses 10.1.0.1 and 10.1.0.2 on a new subnet.
func twoHosts(l *lab) (a, b *host, lan *netlab.Bridge) {
	lan = l.subnet()
	a = l.host("a").plug("eth0", lan, "10.1.0.1/24")
	b = l.host("b").plug("eth0", lan, "10.1.0.2/24")
	return a, b, lan
}

// listenOnPort gives the nodes of the host a fixed inbox port.
func (h *host) listenOnPort() { h.flags = append(h.flags, "--listen", port) }

// peer makes the nodes of h dial the fixed port of another host, which they reach at addr.
func (h *host) peer(other *host, addr string) {
	endpoint := "tcp://" + addr + ":" + port
	if other.key != "" {
		endpoint += "|" + other.key
	}
	h.flags = append(h.flags, "--peer", endpoint)
}

// startRelay starts a relay that runs until the test ends.
func (h *host) startRelay() {
	p := h.startReady("listen", "--relay")
	go func() {
		for p.Lines.Scan() { // a full pipe would block the node; the end of the test closes it
		}
	}()
}

// addNamedRelay adds a relay with the fixed port at 10.1.0.3.
func addNamedRelay(l *lab, lan *netlab.Bridge) *host {
	relay := l.host("relay").plug("eth0", lan, "10.1.0.3/24")
	relay.listenOnPort()
	relay.startRelay()
	return relay
}

func hostDropsTCP(l *lab) (a, b *host) {
	a, b, _ = twoHosts(l)
	a.firewall(dropTCP)
	return a, b
}

// onlyInboxPortOpen opens the documented ports on both hosts, so that neither can reach another
// listener of the other by any means but the inbox.
func onlyInboxPortOpen(l *lab) (a, b *host) {
	a, b, _ = twoHosts(l)
	for _, h := range []*host{a, b} {
		h.firewall("udp dport 5670 accept", "tcp dport "+port+" accept", dropEverything)
		h.listenOnPort()
	}
	return a, b
}

func ipv6Only(l *lab) (a, b *host) {
	lan := l.subnet()
	return l.host("a").plug("eth0", lan, "fd00:1::1/64"), l.host("b").plug("eth0", lan, "fd00:1::2/64")
}

func sameDocker0(l *lab) (a, b *host) {
	a, b, _ = twoHosts(l)
	a.container("container-a")
	b.container("container-b")
	return a, b
}

func hostDropsEverything(l *lab) (a, b *host) {
	a, b, _ = twoHosts(l)
	a.firewall(dropEverything)
	a.peer(b, "10.1.0.2")
	b.listenOnPort()
	return a, b
}

func hostDropsEverythingWithRelay(l *lab) (a, b *host) {
	a, b, lan := twoHosts(l)
	relay := addNamedRelay(l, lan)
	a.firewall(dropEverything)
	a.peer(relay, "10.1.0.3")
	return a, b
}

func containerBehindNAT(l *lab) (container, b *host) {
	a, b, _ := twoHosts(l)
	container = a.container("container")
	container.peer(b, "10.1.0.2")
	b.listenOnPort()
	return container, b
}

func containerBehindNATWithRelay(l *lab) (container, b *host) {
	a, b, lan := twoHosts(l)
	relay := addNamedRelay(l, lan)
	container = a.container("container")
	container.peer(relay, "10.1.0.3")
	return container, b
}

// twoContainers adds a container to each of two hosts. Both listen on 172.17.0.2 and the same port.
func twoContainers(a, b *host) (first, second *host) {
	first = a.container("first")
	first.listenOnPort()
	second = b.container("second")
	second.listenOnPort()
	return first, second
}

func containersWithSameEndpoint(l *lab) (first, second *host) {
	a, b, _ := twoHosts(l)
	first, second = twoContainers(a, b)
	a.publishPort(port)
	b.publishPort(port)
	first.peer(second, "10.1.0.2")
	return first, second
}

func severalBehindNAT(l *lab) (first, second *host) {
	a, b, lan := twoHosts(l)
	relay := addNamedRelay(l, lan)
	first, second = twoContainers(a, b)
	first.peer(relay, "10.1.0.3")
	second.peer(relay, "10.1.0.3")
	return first, second
}

func severalBehindFirewalls(l *lab) (a, b *host) {
	a, b, lan := twoHosts(l)
	relay := addNamedRelay(l, lan)
	for _, h := range []*host{a, b} {
		h.firewall(dropEverything)
		h.peer(relay, "10.1.0.3")
	}
	return a, b
}

// joinVPN adds an interface that delivers no beacons, like that of WireGuard, and returns h.
func (h *host) joinVPN(tunnel *netlab.Bridge, addr string) *host {
	h.ipv4Only().plug("wg0", tunnel, addr)
	h.firewall("iifname wg0 meta pkttype { broadcast, multicast } drop")
	return h
}

// vpn connects two sites that use the same private subnet.
func vpn(l *lab) (a, b *host) {
	tunnel := l.subnet()
	a = l.host("a").plug("eth0", l.subnet(), "192.168.1.10/24").joinVPN(tunnel, "100.64.0.1/24")
	b = l.host("b").plug("eth0", l.subnet(), "192.168.1.20/24").joinVPN(tunnel, "100.64.0.2/24")
	a.peer(b, "100.64.0.2")
	b.listenOnPort()
	return a, b
}

// vpnWithRelay connects a host at home with one in an office, where only the relay is on the VPN.
func vpnWithRelay(l *lab) (a, b *host) {
	tunnel := l.subnet()
	office := l.subnet()
	a = l.host("a").plug("eth0", l.subnet(), "192.168.1.10/24").joinVPN(tunnel, "100.64.0.1/24")
	b = l.host("b").plug("eth0", office, "192.168.1.20/24")
	relay := l.host("relay").plug("eth0", office, "192.168.1.30/24").joinVPN(tunnel, "100.64.0.2/24")
	relay.listenOnPort()
	relay.startRelay()
	a.peer(relay, "100.64.0.2")
	return a, b
}

func clientIsolation(l *lab) (a, b *host) {
	a, b, lan := twoHosts(l)
	l.must(l.net.Split(l.Context(), "eth0", []*netlab.Host{a.Host}, []*netlab.Host{b.Host}))
	l.host("relay").plug("eth0", lan, "10.1.0.3/24").startRelay()
	return a, b
}

// twoSubnets adds a on 10.1.0.0/24, b on 10.2.0.0/24, and a host with the address .254 on both.
func twoSubnets(l *lab) (a, b, between *host, first *netlab.Bridge) {
	first = l.subnet()
	second := l.subnet()
	a = l.host("a").plug("eth0", first, "10.1.0.1/24")
	b = l.host("b").plug("eth0", second, "10.2.0.2/24")
	between = l.host("between").plug("eth0", first, "10.1.0.254/24").plug("eth1", second, "10.2.0.254/24")
	return a, b, between, first
}

// gateway has no route between the subnets.
func gateway(l *lab) (a, b *host) {
	a, b, between, _ := twoSubnets(l)
	between.startRelay()
	return a, b
}

// routedVLANs needs the relay only for introductions.
func routedVLANs(l *lab) (a, b *host) {
	a, b, router, first := twoSubnets(l)
	router.forward()
	a.route("10.1.0.254")
	b.route("10.2.0.254")
	relay := l.host("relay").plug("eth0", first, "10.1.0.3/24").route("10.1.0.254")
	relay.listenOnPort()
	relay.startRelay()
	b.peer(relay, "10.1.0.3")
	return a, b
}
