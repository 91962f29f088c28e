package node

import (
	"math/bits"
	"net/netip"
	"slices"
	"testing"
	"time"
	"unsafe"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// startingMesh is an engine that has sent HELLO to many peers at time 0, none of which has answered.
type startingMesh struct {
	e   *Engine
	fx  Effects
	now mono.Time

	// When the last peer, which never answers, first got each.
	offeredAt, redialedAt time.Duration
}

func meshPeer(i int) (zre.ID, netip.Addr) {
	return zre.ID{2, byte(i), byte(i >> 8)}, netip.AddrFrom4([4]byte{10, byte(i >> 8), 1, byte(i)})
}

func startMesh(peers int) *startingMesh {
	m := &startingMesh{e: check.Must(New(Config{ID: zre.ID{1}, Port: 9, Beacon: true}))}
	m.e.Start(0, &m.fx)
	for i := range peers {
		id, addr := meshPeer(i)
		m.step(&Heard{Beacon: zre.Beacon{ID: id, Port: 7}, From: addr})
		m.step(&Up{Link: m.fx.Dials[0].Link, Remote: netip.AddrPortFrom(addr, 7), Peer: id, Preambles: true})
		m.step(&Wrote{Link: m.fx.Sends[0].Link, Msgs: 1})
	}
	return m
}

func (m *startingMesh) step(in Input) {
	m.fx.Reset()
	m.e.Step(m.now, in, &m.fx)
	if m.now == 0 {
		return
	}
	last, _ := meshPeer(len(m.e.peers.sorted) - 1)
	if m.offeredAt == 0 && slices.ContainsFunc(m.fx.Callbacks, func(c Callback) bool { return c.Peer == last }) {
		m.offeredAt = time.Duration(m.now)
	}
	if m.redialedAt == 0 && slices.ContainsFunc(m.fx.Dials, func(d Dial) bool { return d.Peer == last }) {
		m.redialedAt = time.Duration(m.now)
	}
}

func (m *startingMesh) runUntil(d time.Duration) {
	for m.e.Next() <= mono.Time(d) {
		m.now = m.e.Next()
		m.step(&Tick{})
	}
	m.now = mono.Time(d)
}

// answer lets peer i connect to the engine, and enter.
func (m *startingMesh) answer(i int, path Path) {
	id, addr := meshPeer(i)
	in := Link(2*i + 2)
	m.step(&Accepted{Link: in, Peer: id, Remote: netip.AddrPortFrom(addr, 1), Path: path})
	hello := &zre.Hello{Endpoint: endpointOf(netip.AddrPortFrom(addr, 7)).String(), Name: "bob"}
	m.step(&Read{Link: in, Msgs: []zre.Msg{{Kind: zre.KindHello, Seq: 1, Hello: hello}}})
}

func TestPeersMayAnswerLateWhileOthersKeepEntering(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		peers, answers int // one answers every 100 ms
		path           Path
		extra          time.Duration
	}{
		"behind a firewall":             {200, 0, Direct, 0},
		"only reverse connections work": {200, 30, Reverse, 0},
		"small mesh":                    {manyPeers, 10, Direct, 0},
		"until the others have entered": {200, 20, Direct, 2000*ms + 1250*ms},
		"limited by the size":           {40, 39, Direct, 1000 * ms},
		"limited in total":              {240, 200, Direct, maxLateAnswer},
	} {
		t.Run(name, func(t *testing.T) {
			m := startMesh(c.peers)
			for i := range c.answers {
				m.runUntil(time.Duration(i+1) * 100 * ms)
				m.answer(i, c.path)
				id, _ := meshPeer(i)
				check.Equal(t, "the extra time of a peer that has entered", m.e.peers.get(id).rtt.crowded, 0)
			}
			m.runUntil(25 * time.Second)
			check.Equal(t, "time of the first reverse connection", m.offeredAt, reverseDelay+c.extra)
			check.Equal(t, "time of the second dial", m.redialedAt, helloTimeout+c.extra)
		})
	}
}

// A session with a leaf keeps the extra time that the number of leaves gives it.
func TestLateAnswersKeepTheExtraTimeOfLeaves(t *testing.T) {
	const forLeaves = 7 * time.Second
	for _, leaf := range []string{"this node", "the peer"} {
		e := startMesh(2 * manyPeers).e
		p := e.peers.sorted[0]
		e.cfg.Leaf = leaf == "this node"
		p.profile.isLeaf = leaf == "the peer"
		p.rtt.crowded = forLeaves
		e.allowForLateAnswer(p)
		check.Equal(t, "the extra time if "+leaf+" is a leaf", p.rtt.crowded, forLeaves)
	}
}

// Memory per peer limits the size of a mesh, and allocating it is much of the time to connect.
func TestPeerFitsItsSizeClass(t *testing.T) {
	const class, header = 896, 8
	if size := unsafe.Sizeof(peer{}); bits.UintSize == 64 && size > class-header {
		t.Errorf("a peer has %d bytes, want at most %d: allocate rarely used fields on demand", size, class-header)
	}
}

// A peer that has not been sent HELLO is not late, so a dial of it turns to a relay at the usual time.
func TestALargeMeshDoesNotDelayRelays(t *testing.T) {
	m := startMesh(200)
	m.answer(0, Direct)
	relay, _ := meshPeer(0)
	introduced := zre.ID{3}
	m.runUntil(20 * time.Second)
	m.fx.Reset()
	m.e.peerIntroduced(m.now, m.e.peers.get(relay), introduced.String()+" - tcp://10.9.9.9:9", &m.fx)
	for dials := 0; dials < 2; {
		i := slices.IndexFunc(m.fx.Dials, func(d Dial) bool { return d.Peer == introduced })
		if i < 0 {
			m.now = m.e.Next()
			m.step(&Tick{})
			check.Equal(t, "the peer is still known", m.e.peers.get(introduced) != nil, true)
			continue
		}
		dials++
		check.Equal(t, "the delay of the relay", m.fx.Dials[i].RelayAfter, relayDelay)
		m.step(&Lost{Link: m.fx.Dials[i].Link, Why: "timeout"})
	}
}
