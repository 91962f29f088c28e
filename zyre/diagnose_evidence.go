package zyre

import (
	"errors"

	"github.com/zyremesh/go-zyre/internal/diagnosis"
	"github.com/zyremesh/go-zyre/node"
)

// evidence returns the input of the diagnosis rules. known and statics are the engine's state
// behind r.Peers and r.Static, in the same order. It may make system calls, so the caller must not
// hold mu.
func (n *Node) evidence(r *Report, known []node.Known, statics []node.KnownStatic) *diagnosis.Evidence {
	e := &diagnosis.Evidence{
		Time: r.Time, ID: r.ID, Name: r.Name, Cluster: r.Cluster, Leaf: r.Leaf, Uptime: r.Uptime, Endpoints: r.Endpoints,
		Beacon:         beaconEvidence(&r.Beacon),
		Interfaces:     convert(r.Interfaces, interfaceEvidence),
		Hubs:           convert(r.Hubs, func(h HubReport) diagnosis.Hub { return diagnosis.Hub(h) }),
		Inbox:          diagnosis.Inbox(r.Inbox),
		Clock:          diagnosis.Clock(r.Clock),
		Troubles:       convert(r.Troubles, func(t Trouble) diagnosis.Trouble { return diagnosis.Trouble(t) }),
		Setup:          n.setup(),
		HasKeyList:     n.auth != nil && n.auth.list != nil,
		ReloadInterval: keyringInterval,
	}
	for i := range known {
		e.Peers = append(e.Peers, peerEvidence(&r.Peers[i], &known[i]))
	}
	for i, s := range r.Static {
		dial := dialEvidence(&s.DialReport, statics[i].Attempt.Err)
		e.Static = append(e.Static, diagnosis.Static{Endpoint: s.Endpoint, Peer: s.Peer, Own: s.Own, OfName: statics[i].OfName, Dial: dial})
	}
	if r.Swim != nil {
		seeds := convert(r.Swim.Seeds, func(s SeedReport) diagnosis.Seed { return diagnosis.Seed(s) })
		e.Swim = &diagnosis.Swim{Members: r.Swim.Members, Seeds: seeds}
	}
	if n.network == nil { // the routes of the operating system do not apply to a Config.Network
		e.InspectRoutes()
	}
	return e
}

func beaconEvidence(b *BeaconReport) diagnosis.Beacon {
	return diagnosis.Beacon{
		Port: b.Port, Selector: b.Selector, Unmatched: b.Unmatched, Listening: b.Listening,
		Error: b.Error, ScanError: b.ScanError, Heard: b.Heard,
		Foreign: convert(b.Foreign, func(f ForeignReport) diagnosis.Foreign { return diagnosis.Foreign(f) }),
	}
}

func interfaceEvidence(i InterfaceReport) diagnosis.Interface {
	addresses := convert(i.Addresses, func(a AddressReport) diagnosis.Address { return diagnosis.Address(a) })
	return diagnosis.Interface{Name: i.Name, Loopback: i.Loopback, Addresses: addresses}
}

func peerEvidence(p *PeerReport, k *node.Known) diagnosis.Peer {
	return diagnosis.Peer{
		ID: p.ID, Name: p.Name, Member: p.Member, State: p.State, Cluster: p.Cluster, Leaf: p.Leaf,
		Endpoint: p.Endpoint, Hinted: p.Hinted, Offered: p.Offered,
		ReachesUs: p.ReachesUs, Reached: p.Reached, Path: p.Path, Relay: p.Relay, IsRelay: p.IsRelay,
		Out: k.Out, In: k.In, From: k.From.Unmap(),
		Heard: convert(p.Heard, func(h HeardReport) string { return h.Address }),
		Dial:  dialEvidence(&p.DialReport, k.Attempt.Err),
	}
}

func dialEvidence(d *DialReport, cause error) diagnosis.Dial {
	return diagnosis.Dial{
		Dialling: d.Dialling, Targets: d.Targets, Error: d.Error, Cause: cause,
		IsUnlisted:   errors.Is(cause, errUnlisted),
		IsRestricted: errors.Is(cause, errRestricted),
	}
}

// findings applies the diagnosis rules.
func findings(e *diagnosis.Evidence) []Finding {
	return convert(e.Findings(), func(f diagnosis.Finding) Finding {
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
