package diagnosis

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// The finding codes, which docs/reference/findings.md explains. The codes for paths are in unreachable.go.
const (
	findNoInterface   = "no-interface"
	findNoList        = "interfaces-unknown"
	findNoBeacon      = "no-beacon"
	findUnmatched     = "unmatched-interface"
	findCannotListen  = "cannot-listen"
	findCannotSend    = "cannot-send"
	findOwnUnheard    = "own-beacons-unheard"
	findElsewhere     = "heard-on-unused-interface"
	findNobody        = "nobody-heard"
	findLeafAlone     = "leaf-alone"
	findForeign       = "foreign-datagrams"
	findMechanism     = "security-mismatch"
	findSecureBeacon  = "secure-beacon"
	findPlainBeacon   = "plain-beacon"
	findUnauthorized  = "not-authorized"
	findOtherKey      = "other-key"
	findStaleList     = "stale-list"
	findCluster       = "other-cluster"
	findClusters      = "several-clusters"
	findDuplicateName = "duplicate-name"
	findDuplicateID   = DuplicateIDCode
	findStatic        = "static-unreachable"
	findHub           = "hub-unreachable"
	findSeed          = "seed-unreachable"
	findStuck         = "not-receiving"
	findClock         = "clock-jump"
	findFull          = "inbox-full"
	findInterface     = "inbox-interface"
)

// Findings returns what the rules conclude from r, the most serious first. The result is never nil.
func (r *Evidence) Findings() []Finding {
	r.findings = []Finding{}
	r.checkInterfaces()
	r.checkListening()
	for i := range r.Peers {
		r.checkPeer(&r.Peers[i])
	}
	r.checkDetours()
	r.checkCarriers()
	r.checkLimits()
	r.checkSecurity()
	r.checkIDs()
	r.checkApplication()
	r.checkNames()
	r.checkClusters()
	r.checkStatics()
	r.checkHubs()
	r.checkSeeds()
	r.checkInbox()
	if r.Clock.Jumps > 0 {
		r.add(Remark, Finding{Code: findClock,
			Text:   fmt.Sprintf("The clock jumped %d times, last by %s: the machine slept, or its clock was set.", r.Clock.Jumps, r.Clock.Last),
			Advice: "The node immediately checked which peers still respond. No action is needed."})
	}
	r.checkLeaf()
	r.checkNoPeers()
	order.SortStable(r.findings, func(a, b Finding) int { return cmp.Compare(severityRank(a.Severity), severityRank(b.Severity)) })
	return r.findings
}

func severityRank(s Severity) int { return slices.Index([]Severity{Problem, Warning, Remark}, s) }

//go:noinline // saves space
func (r *Evidence) add(s Severity, f Finding) {
	f.Severity = s
	r.findings = append(r.findings, f)
}

func (r *Evidence) has(code string) bool {
	return slices.ContainsFunc(r.findings, func(f Finding) bool { return f.Code == code })
}

// title returns the text that identifies a peer in a finding.
func (p *Peer) title() string {
	short := p.ID.String()[:6]
	if p.Name == "" || p.Name == short {
		return "Peer " + short
	}
	return p.Name + " (" + short + ")"
}

// checkPeer explains why a peer has not entered, or has no direct path.
func (r *Evidence) checkPeer(p *Peer) {
	host, _ := p.address()
	failed := p.State == StateUnreachable
	switch {
	case p.State == StateRefused:
		r.add(r.outsiderSeverity(p.ID), Finding{Code: findCluster, Peer: p.ID,
			Text:   fmt.Sprintf("%s at %s is in cluster %q, and this node is in %q, so they cannot connect.", p.title(), host, p.Cluster, r.Cluster),
			Advice: "To connect them, give both the same Config.Cluster (--cluster), or none."})
	case failed && errors.Is(p.Cause, link.ErrMechanism):
		r.add(r.outsiderSeverity(p.ID), Finding{Code: findMechanism, Peer: p.ID,
			Text:   fmt.Sprintf("%s at %s uses a different security mechanism: %s.", p.title(), host, p.Error),
			Advice: r.adviceOn(OnlyPeerPlain, "Secure and insecure nodes cannot connect to each other. Give both Config.Security (--allow, --secret-file), or none.")})
	case failed && errors.Is(p.Cause, access.ErrOtherKey):
		r.add(Problem, Finding{Code: findOtherKey, Peer: p.ID,
			Text:   fmt.Sprintf("%s at %s is refused: %s.", p.title(), host, p.Error),
			Advice: "If the peer has a new key, remove its line from the known-peers file (Security.Known, --known). Otherwise, another node is impersonating this peer."})
	case failed && r.mismatchOf(p.ID, &p.Dial) != "":
		r.unauthorized(p, host)
	case p.isObstructed():
		r.checkPath(p)
	}
}

func portOf(addr string) string {
	if a, err := netip.ParseAddrPort(addr); err == nil {
		return fmt.Sprint(a.Port())
	}
	return "unknown"
}

// checkSecurity finds peers that cannot connect because only one side uses security.
func (r *Evidence) checkSecurity() {
	for _, t := range r.Troubles {
		switch t.Text {
		case node.NoteSecureBeacon:
			r.add(r.outsiderSeverity(t.Peer), Finding{Code: findSecureBeacon, Peer: t.Peer,
				Text: fmt.Sprintf("Peer %s at %s uses security (CURVE), and this node does not, so they cannot connect.",
					t.Peer.String()[:6], t.Info),
				Advice: "Join its roster (zyre roster join), or set Config.Security on this node (--cert, --allow, --secret-file), or remove it from the other node."})
		case node.NotePlainBeacon:
			r.add(r.outsiderSeverity(t.Peer), Finding{Code: findPlainBeacon, Peer: t.Peer,
				Text: fmt.Sprintf("Peer %s at %s uses no security, and this node does (CURVE), so they cannot connect.",
					t.Peer.String()[:6], t.Info),
				Advice: r.adviceOn(OnlyPeerPlain, "Set Config.Security on the other node (--cert, --allow, --secret-file), or remove it from this node.")})
		case NoteStaleAllow, NoteStaleKnown:
			if r.Time.Sub(t.Last) > 3*r.ReloadInterval {
				continue // the file can be read again
			}
			r.add(Warning, Finding{Code: findStaleList,
				Text:   fmt.Sprintf("An access control file cannot be read, so its previous version remains in effect: %s.", t.Info),
				Advice: "Repair the file, or restore it. The node reads it again within a second."})
		}
	}
}

// checkApplication finds an application that, within the last minute, waited to send and
// did not receive.
func (r *Evidence) checkApplication() {
	for _, t := range r.Troubles {
		if t.Text != NoteStuck || r.Time.Sub(t.Last) > time.Minute {
			continue
		}
		whom := "members of a group"
		if !t.Peer.IsZero() {
			whom = "peer " + t.Peer.String()[:6]
		}
		r.add(Warning, Finding{Code: findStuck, Peer: t.Peer,
			Text: fmt.Sprintf("The application is blocked sending to %s, and %s. If the other side does the same, and their event queues use up their reserves, one disconnects the other (reason overflow).",
				whom, t.Info),
			Advice: "Send and receive in different goroutines, so that the application always receives."})
	}
}

// checkLimits finds the limits that have kept a peer out within the last minute.
func (r *Evidence) checkLimits() {
	for _, limit := range []struct{ note, advice string }{
		{"Limits.Peers", "Raise Limits.Peers, or run devices as leaves (--leaf)."},
		{"too many introduced peers", "Raise Limits.Peers, or run fewer relays."},
		{"too many addresses", "Use gossip or SWIM for a mesh of this size."},
		{"Limits.Groups", "Raise Limits.Groups, or make that peer join fewer groups."},
		{"too many headers and groups", "Give those nodes fewer headers and groups, or separate keys."},
	} {
		isRecent := func(t Trouble) bool { return strings.Contains(t.Text, limit.note) && r.Time.Sub(t.Last) <= time.Minute }
		if i := slices.IndexFunc(r.Troubles, isRecent); i >= 0 {
			r.add(Problem, Finding{Code: LimitReached, Advice: limit.advice,
				Text: fmt.Sprintf("A limit of this node keeps peers out (%s).", r.Troubles[i].Text)})
		}
	}
}

// checkNames finds names that several nodes share.
func (r *Evidence) checkNames() {
	byName := map[string][]string{r.Name: {"this node"}}
	names := []string{r.Name}
	for _, p := range r.Peers {
		isMembersName := p.Member != "" && p.Name == p.Member // It means all nodes of the member.
		if p.Name == "" || p.State == StateRefused || isMembersName {
			continue
		}
		if byName[p.Name] == nil {
			names = append(names, p.Name)
		}
		byName[p.Name] = append(byName[p.Name], p.ID.String()[:6])
	}
	for _, name := range names {
		if nodes := byName[name]; len(nodes) > 1 {
			r.add(Warning, Finding{Code: findDuplicateName,
				Text:   fmt.Sprintf("%d nodes are called %q: %s.", len(nodes), name, strings.Join(nodes, ", ")),
				Advice: "A lookup by that name is ambiguous. Give each node a unique name, or use IDs."})
		}
	}
}

// checkClusters warns a node without a cluster name that it has seen several clusters.
func (r *Evidence) checkClusters() {
	var clusters []string
	for _, p := range r.Peers {
		if p.Cluster != "" && !slices.Contains(clusters, p.Cluster) {
			clusters = append(clusters, p.Cluster)
		}
	}
	slices.Sort(clusters)
	if r.Cluster == "" && len(clusters) > 1 {
		r.add(Warning, Finding{Code: findClusters,
			Text:   fmt.Sprintf("This node has seen nodes from %d clusters, which cannot connect to each other: %q.", len(clusters), clusters),
			Advice: "To connect them, give all of them the same Config.Cluster (--cluster)."})
	}
}

func (r *Evidence) checkStatics() {
	for _, s := range r.Static {
		cause := s.Error
		switch {
		case !s.Peer.IsZero() || s.Own:
			continue
		case s.Dialling >= slowAnswer && cause == "":
			cause = fmt.Sprintf("no answer for %s", s.Dialling.Round(slowAnswer/10))
		case cause == "":
			continue
		}
		advice := "Check the host, the port (the TCP port of the inbox, not the UDP port of beacons), that the node is running, and that no firewall blocks it. " +
			"This node keeps dialing, so there is no need to restart it."
		if kind := r.mismatchOf(zre.ID{}, &s.Dial); kind != "" {
			cause = r.Setup.Reason(kind)
			advice = r.Setup.Advice(kind)
		}
		if s.Error == leaves.StaticIsLeaf {
			advice = "Use the address of a node that is not a leaf, or remove --leaf (Config.Leaf) from one of the two."
		}
		severity := Problem
		if s.OfName != "" {
			advice = "It is one of the addresses of " + s.OfName + ". " + advice
			if r.Setup.Secure {
				advice += " A node with another key needs a --peer of its own."
			}
			if r.hasPeers() {
				severity = Warning // It may be another address of a connected host.
			}
		}
		r.add(severity, Finding{Code: findStatic, Advice: advice + r.permissionAdvice(cause),
			Text: fmt.Sprintf("No peer is connected at %s, which this node is configured to dial: %s.", s.Endpoint, cause)})
	}
}

func (r *Evidence) checkHubs() {
	for _, h := range r.Hubs {
		if h.Connected || h.Own || r.Uptime < 2*slowAnswer {
			continue
		}
		cause := cmp.Or(h.Error, "no answer for "+r.Uptime.Round(slowAnswer/10).String())
		advice := "Check the host, the port, that the hub is running, and that no firewall blocks it. This node keeps dialing, so there is no need to restart it."
		if kind := r.Setup.OfDial(cause); kind != "" {
			cause = r.Setup.Reason(kind)
			advice = r.Setup.Advice(kind)
		}
		r.add(Problem, Finding{Code: findHub, Advice: advice + r.permissionAdvice(cause),
			Text: fmt.Sprintf("The gossip hub at %s is not connected: %s.", h.Endpoint, cause)})
	}
}

// checkSeeds finds seeds that did not answer: a problem for a node that knows no other
// member.
func (r *Evidence) checkSeeds() {
	if r.Swim == nil {
		return
	}
	severity := Problem
	known := "no other member is known"
	if n := r.Swim.Members; n > 1 {
		severity = Warning
		known = fmt.Sprintf("%d members are known from other sources", n)
	}
	for _, s := range r.Swim.Seeds {
		if s.Error != "" {
			r.add(severity, Finding{Code: findSeed,
				Text: fmt.Sprintf("The SWIM seed %s does not answer, and %s: %s.", s.Seed, known, s.Error),
				Advice: "Check the host, the port (TCP and UDP, 7946 by default), that the seed is running, that no firewall blocks it, and that all members have the same key. " +
					"This node keeps trying, so there is no need to restart it." + r.permissionAdvice(s.Error)})
		}
	}
}

func (r *Evidence) checkInbox() {
	in := &r.Inbox
	if in.Mechanism > 0 && !r.has(findMechanism) {
		r.add(Warning, Finding{Code: findMechanism,
			Text:   fmt.Sprintf("This node refused %d connections that used a different security mechanism.", in.Mechanism),
			Advice: r.adviceOn(OnlyPeerPlain, "Secure and insecure nodes cannot connect to each other. Set Config.Security on all of them, or on none.")})
	}
	if in.Full > 0 {
		r.add(Warning, Finding{Code: findFull,
			Text:   fmt.Sprintf("This node refused %d connections because it had too many.", in.Full),
			Advice: "Raise Limits.Conns and Limits.HalfOpen or, if many nodes share an address, Limits.ConnsPerAddr and Limits.HalfOpenPerAddr."})
	}
	if in.AcceptErrors > 0 {
		r.add(Warning, Finding{Code: findFull,
			Text:   fmt.Sprintf("This node refused %d connections because the system had no resources.", in.AcceptErrors),
			Advice: "Raise the process's open file limit: each peer needs 2 descriptors."})
	}
	if in.Interface > 0 {
		r.add(Remark, Finding{Code: findInterface,
			Text:   fmt.Sprintf("This node refused %d connections to addresses that the interface selection %q excludes.", in.Interface, r.Beacon.Selector),
			Advice: "If they came from peers, select that interface too."})
	}
}
