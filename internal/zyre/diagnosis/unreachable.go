package diagnosis

import (
	"cmp"
	"fmt"
	"strings"
)

// The codes of the findings that explain why two nodes cannot dial each other. docs/reference/findings.md
// describes them.
const (
	Blocked      = "tcp-blocked"
	Refused      = "tcp-refused"
	DialFailed   = "dial-failed"
	Unanswered   = "hello-unanswered"
	PeerNAT      = "peer-behind-nat"
	OwnNAT       = "behind-nat"
	Isolation    = "client-isolation"
	VPNRoute     = "vpn-route"
	NoCarrier    = "no-carrier"
	LimitReached = "limit-reached"
	LocalNetwork = "local-network"
)

// SuggestedPorts is the range that advice proposes for nodes that have no fixed inbox port.
const SuggestedPorts = "41000-41010"

// Optional starts the advice about an obstacle that a reverse or relayed connection bypasses.
const Optional = "No action is needed. For a direct path: "

// FirewallCommands returns the commands that open inbox ports (a port or a range, or "" for none)
// and a beacon port (negative for none). Each command starts with a newline.
func FirewallCommands(inboxPorts string, beaconPort int) string {
	var ufw, firewalld, windows []string
	open := func(ports, protocol string) {
		ufw = append(ufw, fmt.Sprintf("sudo ufw allow %s/%s", strings.ReplaceAll(ports, "-", ":"), protocol))
		firewalld = append(firewalld, fmt.Sprintf("--add-port=%s/%s", ports, protocol))
		windows = append(windows, fmt.Sprintf("netsh advfirewall firewall add rule name=zyre dir=in action=allow protocol=%s localport=%s", protocol, ports))
	}
	if inboxPorts != "" {
		open(inboxPorts, "tcp")
	}
	if beaconPort > 0 {
		open(fmt.Sprint(beaconPort), "udp")
	}
	return "\nufw:       " + strings.Join(ufw, " && ") +
		"\nfirewalld: sudo firewall-cmd --permanent " + strings.Join(firewalld, " ") + " && sudo firewall-cmd --reload" +
		"\nWindows:   " + strings.Join(windows, "\n           ")
}

// NATAdvice returns how to make a node behind NAT reachable. node is its name, outside is the
// address of the NAT, and port is the inbox port to publish.
func NATAdvice(node, outside, port string) string {
	return natAdvice(node, outside, port, " --listen "+port+" --advertise "+outside)
}

func natAdvice(node, outside, port, missingFlags string) string {
	advice := fmt.Sprintf("forward TCP port %[3]s from %[2]s to %[1]s (with Docker: -p %[3]s:%[3]s)", node, outside, port)
	if missingFlags != "" {
		advice += ", and start it with" + missingFlags
	}
	return advice + ". A container can use the host's network instead (--network host), and a virtual machine a bridged network."
}

// OwnNATAdvice is NATAdvice for this node, whose inbox has a fixed port or range, or "". It omits
// the flags that the node already has.
func OwnNATAdvice(outside, fixedPorts string, isAdvertised bool) string {
	port, _, _ := strings.Cut(cmp.Or(fixedPorts, SuggestedPorts), "-")
	var flags string
	if fixedPorts == "" {
		flags += " --listen " + port
	}
	if !isAdvertised {
		flags += " --advertise " + outside
	}
	return natAdvice("this node", outside, port, flags)
}

// IsolationAdvice explains how to connect Wi-Fi clients that their access point isolates.
const IsolationAdvice = `turn off "AP isolation" or "client isolation" in the access point, or move both hosts off the guest network.`

// RelayAdvice explains how to connect two nodes that have no direct path.
const RelayAdvice = "run a node with --relay on a host that both can reach"

// RelayLimits replaces RelayAdvice in a mesh that already has a relay.
const RelayLimits = "check that both nodes can connect to the same one of the running relays: " +
	"go-zyre does not forward across two relays, beyond Limits.Relayed and Limits.RelayedPerPeer, or for other implementations"
