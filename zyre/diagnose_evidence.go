package zyre

import (
	"errors"

	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/node"
)

// evidence returns the input of the diagnosis rules. known and statics are the engine's state
// behind r.Peers and r.Static, in the same order. It may make system calls, so the caller must not
// hold mu.
func (n *Node) evidence(r *Report, known []node.Known, statics []node.KnownStatic) *diagnosis.Evidence {
	e := &diagnosis.Evidence{
		Time: r.Time, ID: r.ID, Name: r.Name, Cluster: r.Cluster, Leaf: r.Leaf, Uptime: r.Uptime, Endpoints: r.Endpoints,
		Beacon: r.Beacon, Interfaces: r.Interfaces, Hubs: r.Hubs, Swim: r.Swim, Inbox: r.Inbox, Clock: r.Clock, Troubles: r.Troubles,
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
	if n.network == nil { // the routes of the operating system do not apply to a Config.Network
		e.InspectRoutes()
	}
	return e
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

// convert returns the result of f for each element of list. The result is never nil.
func convert[From, To any](list []From, f func(From) To) []To {
	converted := make([]To, len(list))
	for i, v := range list {
		converted[i] = f(v)
	}
	return converted
}
