package node

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// Limits of the engine in TestUnknownPeersCannotOverflowTables, and of its driver.
const (
	fewPeers, fewGroups, fewConns = 20, 5, 40

	memberships = fewPeers * fewGroups
)

// tableBounds is the maximum size of each table of the engine, whatever the network sends.
var tableBounds = map[string]int{
	"peerTable.byID": fewPeers, "peerTable.sorted": fewPeers, "tickSchedule.duePeers": fewPeers,
	"Engine.ports": 1 << 16, "linkTable.outbound": 3*fewPeers + maxStatics, "linkTable.inbound": fewConns,
	"Engine.slowPeers": fewPeers, "introducer.postponed": fewPeers, "Engine.scratchPeers": fewPeers, "flushState.unconfirmed": fewPeers,
	"linkTable.awaitingHello": 2*fewConns + maxAwaitingHello + 1,
	"duplicateDetector.runs":  maxRuns, "duplicateDetector.rivals": maxRuns, "joinedGroups.names": 2, "localHost.addrs": 1, "nameAddrs.all": maxStatics,
	"Engine.statics": 1,
	"Engine.members": memberships, "groupView.members": memberships,
	"elections.byGroup": memberships + 1, "elections.sorted": memberships + 1, "elections.dirty": memberships + 1,
	"election.contenders": fewPeers, "election.newMembers": fewPeers, "wave.voters": fewPeers,

	"addresses.beacons": maxBeaconAddrs, "addresses.offered": 2 + maxOffered, "addresses.hints": 2 + maxDialRelays, "hint.endpoints": maxBeaconAddrs,
	"mailbox.endpoints": 2*maxBeaconAddrs + maxOffered + 3, "Attempt.Targets": 2*maxBeaconAddrs + maxOffered + 3,
	"recvState.pending": maxPending, "profile.headers": zre.DefaultHeaders, "profile.groups": fewGroups, "ledger.batches": maxBatchMarks,
	"sendQueue.controls": controlFactor*DefaultQueueMsgs + 1,

	"leafState.deferred": maxDeferredBeacons, "leafState.others": fewPeers,
	"staleBeacons.list": maxStaleBeacons, "staleBeacons.index": maxStaleBeacons, "Engine.successors": fewPeers,

	"helloBuilder.featureHeaders": 2, "Engine.listenerPorts": maxListeners, "introductionIndex.relays": fewPeers, "introducer.queued": fewPeers,
	"pathExtra.introductions": fewPeers, "pathExtra.listenerPorts": maxListeners, "introduction.endpoints": maxOffered,
}

// Unknown peers send everything that they can, under new names all the time.
func TestUnknownPeersCannotOverflowTables(t *testing.T) {
	t.Parallel()
	e, err := New(Config{
		ID: zre.ID{15: 1}, Port: 9, Beacon: true, Contest: []string{"G1"}, Groups: []string{"G2"}, Limits: Limits{Peers: fewPeers, Groups: fewGroups},
		Static: []Target{{Endpoint: zre.Endpoint{Host: "10.9.9.9", Port: 1}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	s := &strangers{e: e, rng: rand.New(rand.NewPCG(1, 2))}
	e.Start(0, &s.fx)
	s.step(&Addrs{Own: []netip.Prefix{netip.MustParsePrefix("10.0.0.1/8")}})
	most := map[string]int{}
	for i := range long.Pick(15_000, 40_000) {
		s.act()
		if i%long.Pick(100, 20) == 0 {
			eachField(e, func(name string, v reflect.Value) {
				if v.Kind() == reflect.Slice || v.Kind() == reflect.Map {
					most[name] = max(most[name], v.Len())
				}
			})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(most)) {
		bound, known := tableBounds[name]
		switch {
		case strings.HasPrefix(name, "Config."): // the user's
		case !known:
			t.Errorf("%s had %d entries: bound it, and add the bound to tableBounds", name, most[name])
		case most[name] > bound:
			t.Errorf("%s had %d entries, want at most %d", name, most[name], bound)
		}
	}
	for name := range tableBounds {
		if _, seen := most[name]; !seen {
			t.Errorf("%s does not exist, or was never reached", name)
		}
	}
}

// strangers plays unknown peers, and the driver that they connect to.
type strangers struct {
	e     *Engine
	rng   *rand.Rand
	now   mono.Time
	fx    Effects
	conns []*Accepted
	seqs  map[Link]uint16
	next  Link
}

func (s *strangers) step(in Input) {
	s.fx.Reset()
	s.e.Step(s.now, in, &s.fx)
	for _, c := range s.fx.Closes {
		s.conns = slices.DeleteFunc(s.conns, func(a *Accepted) bool { return a.Link == c.Link })
	}
	for _, d := range slices.Clone(s.fx.Dials) {
		if s.rng.IntN(3) > 0 && len(d.Endpoints) > 0 {
			addr := addrOf(d.Endpoints[0])
			s.step(&Up{Link: d.Link, Local: netip.MustParseAddrPort("10.0.0.1:3"), Remote: addr, Peer: d.Peer, Preambles: true})
		}
	}
}

func (s *strangers) id() zre.ID {
	id := zre.ID{6: 0x40, 8: 0x80}
	id[0], id[1] = byte(s.rng.IntN(256)), byte(s.rng.IntN(2))
	return id
}

func (s *strangers) addr() netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 1, byte(s.rng.IntN(4)), byte(s.rng.IntN(256))}), uint16(1+s.rng.IntN(1<<16-1)))
}

func (s *strangers) group() string { return fmt.Sprint("G", s.rng.IntN(500)) }

// act plays one action of a stranger.
func (s *strangers) act() {
	s.now = s.now.Add(time.Duration(s.rng.IntN(20)) * time.Millisecond)
	switch s.rng.IntN(8) {
	case 0:
		at := s.addr()
		age := time.Duration(at.Port()%3) * time.Second
		s.step(aged(&Heard{Beacon: zre.Beacon{ID: s.id(), Port: at.Port()}, From: at.Addr()}, age))
	case 1:
		s.step(&Found{ID: s.id(), Source: []string{"gossip", "swim"}[s.rng.IntN(2)], Endpoints: []zre.Endpoint{endpointOf(s.addr()), endpointOf(s.addr())}})
	case 2:
		s.connect()
	default:
		s.talk()
	}
}

func (s *strangers) connect() {
	if len(s.conns) == fewConns {
		s.step(&Lost{Link: s.conns[0].Link, Why: "reset"})
		s.conns = s.conns[1:]
	}
	s.next += 2
	c := &Accepted{Link: s.next, Peer: s.id(), Remote: s.addr()}
	s.conns = append(s.conns, c)
	s.step(c)
	if s.rng.IntN(4) == 0 {
		return
	}
	if s.seqs == nil {
		s.seqs = map[Link]uint16{}
	}
	s.seqs[c.Link] = 1
	s.step(&Read{Link: c.Link, Msgs: []zre.Msg{{Kind: zre.KindHello, Seq: 1, Hello: &zre.Hello{
		Endpoint: endpointOf(s.addr()).String(), Name: "x", Groups: []string{s.group(), s.group()},
		Headers: zre.Headers{{Name: incarnationHeader, Value: fmt.Sprint(s.rng.IntN(1000))}},
	}}}})
}

func (s *strangers) talk() {
	if len(s.conns) == 0 {
		return
	}
	c := s.conns[s.rng.IntN(len(s.conns))]
	s.seqs[c.Link]++
	m := zre.Msg{Seq: s.seqs[c.Link], Group: s.group(), Node: c.Peer.String(), Content: [][]byte{{1}}}
	m.Kind = []zre.Kind{zre.KindWhisper, zre.KindJoin, zre.KindJoin, zre.KindLeave, zre.KindElect, zre.KindLeader}[s.rng.IntN(6)]
	if p := s.e.peers.get(c.Peer); p != nil && len(p.profile.groups) > 0 && m.Kind != zre.KindJoin {
		m.Group = p.profile.groups[0]
	}
	if s.rng.IntN(4) == 0 {
		m.Kind = zre.KindLeader
		m.Group = pathGroup
		m.Node = fmt.Sprintf("%s %s - %s", verbPeer, s.id(), endpointOf(s.addr()))
		if s.rng.IntN(4) == 0 {
			m.Node = verbPorts + strings.Repeat(" 80", 2*maxListeners)
		}
	}
	s.step(&Read{Link: c.Link, Msgs: []zre.Msg{m}})
}
