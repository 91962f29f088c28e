package zyre

import (
	"errors"

	"github.com/zyremesh/go-zyre/internal/diagnosis/rules"
	"github.com/zyremesh/go-zyre/node"
)

// evidence returns the input of the diagnosis rules. known and statics are the engine's state
// behind r.Peers and r.Static, in the same order. It may make system calls, so the caller must not
// hold mu.
func (n *Node) evidence(r *Report, known []node.Known, statics []node.KnownStatic) *rules.Evidence {
	e := &rules.Evidence{
		Time: r.Time, ID: r.ID, Name: r.Name, Cluster: r.Cluster, Leaf: r.Leaf, Uptime: r.Uptime, Endpoints: r.Endpoints,
		Beacon:         beaconEvidence(&r.Beacon),
		Interfaces:     convert(r.Interfaces, interfaceEvidence),
		Hubs:           convert(r.Hubs, func(h HubReport) rules.Hub { return rules.Hub(h) }),
		Inbox:          rules.Inbox(r.Inbox),
		Clock:          rules.Clock(r.Clock),
		Troubles:       convert(r.Troubles, func(t Trouble) rules.Trouble { return rules.Trouble(t) }),
		Setup:          n.setup(),
		HasKeyList:     n.auth != nil && n.auth.list != nil,
		ReloadInterval: keyringInterval,
	}
	for i := range known {
		e.Peers = append(e.Peers, peerEvidence(&r.Peers[i], &known[i]))
	}
	for i, s := range r.Static {
		dial := dialEvidence(&s.DialReport, statics[i].Attempt.Err)
		e.Static = append(e.Static, rules.Static{Endpoint: s.Endpoint, Peer: s.Peer, Own: s.Own, OfName: statics[i].OfName, Dial: dial})
	}
	if r.Swim != nil {
		seeds := convert(r.Swim.Seeds, func(s SeedReport) rules.Seed { return rules.Seed(s) })
		e.Swim = &rules.Swim{Members: r.Swim.Members, Seeds: seeds}
	}
	if n.network == nil { // the routes of the operating system do not apply to a Config.Network
		e.InspectRoutes()
	}
	return e
}

func beaconEvidence(b *BeaconReport) rules.Beacon {
	return rules.Beacon{
		Port: b.Port, Selector: b.Selector, Unmatched: b.Unmatched, Listening: b.Listening,
		Error: b.Error, ScanError: b.ScanError, Heard: b.Heard,
		Foreign: convert(b.Foreign, func(f ForeignReport) rules.Foreign { return rules.Foreign(f) }),
	}
}

func interfaceEvidence(i InterfaceReport) rules.Interface {
	addresses := convert(i.Addresses, func(a AddressReport) rules.Address { return rules.Address(a) })
	return rules.Interface{Name: i.Name, Loopback: i.Loopback, Addresses: addresses}
}

func peerEvidence(p *PeerReport, k *node.Known) rules.Peer {
	return rules.Peer{
		ID: p.ID, Name: p.Name, Member: p.Member, State: p.State, Cluster: p.Cluster, Leaf: p.Leaf,
		Endpoint: p.Endpoint, Hinted: p.Hinted, Offered: p.Offered,
		ReachesUs: p.ReachesUs, Reached: p.Reached, Path: p.Path, Relay: p.Relay, IsRelay: p.IsRelay,
		Out: k.Out, In: k.In, From: k.From.Unmap(),
		Heard: convert(p.Heard, func(h HeardReport) string { return h.Address }),
		Dial:  dialEvidence(&p.DialReport, k.Attempt.Err),
	}
}

func dialEvidence(d *DialReport, cause error) rules.Dial {
	return rules.Dial{
		Dialling: d.Dialling, Targets: d.Targets, Error: d.Error, Cause: cause,
		IsUnlisted:   errors.Is(cause, errUnlisted),
		IsRestricted: errors.Is(cause, errRestricted),
	}
}

// findings applies the diagnosis rules.
func findings(e *rules.Evidence) []Finding {
	return convert(e.Findings(), func(f rules.Finding) Finding {
		return Finding{Severity: Severity(f.Severity), Code: f.Code, Peer: f.Peer, Interface: f.Interface, Text: f.Text, Advice: f.Advice}
	})
}

// convert returns the result of f for each element of list. The result is never nil.
func convert[From, To any](list []From, f func(From) To) []To {
	converted := make([]To, len(list))
	for i, v := range list {
		converted[i] = f(v)
	}
	return converted
}
