package tester

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/node"
)

// Scenario contains everything that determines a run. It is plain data, so Shrink can minimize it.
type Scenario struct {
	Seed    uint64
	Profile string
	Nodes   []Spec
	Air     Air
	Talk    Talk
	Faults  []Fault
	Span    time.Duration // duration of traffic and faults, which is followed by recovery and idle phases
}

// Spec describes one node.
type Spec struct {
	N       int // its number when the scenario was drawn
	Kind    Kind
	Mesh    string // its cluster
	Machine int    // nodes on one machine share its address
	Start   time.Duration
	Static  bool // it uses no beacons, and knows the endpoints of all others
	Keeps   bool // it numbers its runs: see node.Config.Incarnation
	Unread  int  // maximum number of messages queued for its application

	Groups   []string // groups besides ALL
	Contests []string // groups whose elections it enters

	// These are as in node.Config; zero is the default.
	Interval, Evasive, Expired, SlowPeer time.Duration
	QueueMsgs                            int
}

// Air describes the network.
type Air struct {
	Loss   float64          // share of beacons that a receiver misses
	Twice  float64          // share of beacons that arrive twice
	Beacon [2]time.Duration // shortest and longest delay of a beacon
	Delay  [2]time.Duration // shortest and longest delay of TCP
	Rate   int              // bytes per second on one connection
	Buffer int              // maximum bytes in flight on one connection
	// Retry is when TCP retransmits after an outage, if that is earlier than exponential backoff
	// would allow. The default is 2 s.
	Retry time.Duration
}

// Talk describes what the applications do.
type Talk struct {
	Every   time.Duration // average time between two actions of a node; if zero, all are quiet
	Burst   int           // messages in each action
	Answers bool
	Size    int // size of the longest message
}

// Options constrain a scenario. Zero fields are chosen at random.
type Options struct {
	Profile string        // one of Profiles
	Nodes   int           // 5 to 12 if zero
	Span    time.Duration // 8 to 20 s if zero
	// Strain makes half of the scenarios harder: see drawStrain.
	Strain bool
}

// profile contains the ranges from which a scenario is generated.
type profile struct {
	name   string
	loss   [2]float64
	twice  float64
	beacon [2]time.Duration // bounds of the longest delay of beacons
	delay  [2]time.Duration // the same for TCP
	rate   [2]int
	every  [2]time.Duration // time between two faults
	faults []FaultKind      // a kind is drawn as often as it is listed
	others float64          // share of worlds with other implementations
}

var (
	quietFaults   = []FaultKind{Crash, Stop, Cut, HalfOpen, Busy, Sleep, Forget}
	networkFaults = []FaultKind{Dark, Dark, OneWay, OneWay, Island, Deafness, Stall, Slow, Sleep, Suspend, Refuse, Unplug}
	phoneFaults   = []FaultKind{Suspend, Suspend, Address, Address, Dark, OneWay, Unplug}
	hostileFaults = []FaultKind{Stranger, Malformed, Early, Spoof, Impostor, Liar, Address}
	profileTable  = []profile{
		{
			name: "lan", loss: [2]float64{0, 0.02}, twice: 0.01,
			beacon: [2]time.Duration{1 * time.Millisecond, 5 * time.Millisecond},
			delay:  [2]time.Duration{500 * time.Microsecond, 4 * time.Millisecond},
			rate:   [2]int{10 << 20, 100 << 20}, every: [2]time.Duration{1500 * time.Millisecond, 5 * time.Second},
			faults: quietFaults, others: 0.3,
		},
		{
			name: "wifi", loss: [2]float64{0.02, 0.4}, twice: 0.05,
			beacon: [2]time.Duration{5 * time.Millisecond, 120 * time.Millisecond},
			delay:  [2]time.Duration{3 * time.Millisecond, 60 * time.Millisecond},
			rate:   [2]int{200 << 10, 4 << 20}, every: [2]time.Duration{800 * time.Millisecond, 4 * time.Second},
			faults: slices.Concat(quietFaults, networkFaults), others: 0.3,
		},
		{
			name: "phone", loss: [2]float64{0.05, 0.5}, twice: 0.05,
			beacon: [2]time.Duration{20 * time.Millisecond, 300 * time.Millisecond},
			delay:  [2]time.Duration{20 * time.Millisecond, 250 * time.Millisecond},
			rate:   [2]int{50 << 10, 1 << 20}, every: [2]time.Duration{800 * time.Millisecond, 4 * time.Second},
			faults: slices.Concat(networkFaults, phoneFaults), others: 0.2,
		},
		{
			name: "hostile", loss: [2]float64{0, 0.6}, twice: 0.1,
			beacon: [2]time.Duration{1 * time.Millisecond, 300 * time.Millisecond},
			delay:  [2]time.Duration{1 * time.Millisecond, 100 * time.Millisecond},
			rate:   [2]int{100 << 10, 20 << 20}, every: [2]time.Duration{200 * time.Millisecond, 2 * time.Second},
			faults: slices.Concat(quietFaults, networkFaults, phoneFaults, hostileFaults), others: 0.4,
		},
	}
)

// Profiles returns the names of the network profiles.
func Profiles() []string {
	var names []string
	for _, p := range profileTable {
		names = append(names, p.name)
	}
	return names
}

// Draw generates the scenario for a seed. It returns an error if an option is invalid.
func Draw(seed uint64, o Options) (*Scenario, error) {
	rng := rand.New(rand.NewPCG(seed, 0x5eed))
	p := &profileTable[rng.IntN(len(profileTable))]
	if o.Profile != "" {
		i := slices.Index(Profiles(), o.Profile)
		if i < 0 {
			return nil, fmt.Errorf("tester: unknown profile %q: expected one of %v", o.Profile, Profiles())
		}
		p = &profileTable[i]
	}
	nodes := cmp.Or(o.Nodes, 5+rng.IntN(8))
	span := cmp.Or(o.Span, between(rng, 8*time.Second, 20*time.Second))
	if nodes < 2 || nodes > 250 || span < time.Second {
		return nil, fmt.Errorf("tester: %d nodes for %s: expected 2 to 250 nodes and at least 1s", nodes, span)
	}
	sc := &Scenario{Seed: seed, Profile: p.name, Span: span, Air: p.air(rng), Talk: drawTalk(rng, nodes)}
	sc.drawNodes(rng, p, nodes)
	sc.drawFaults(rng, p)
	if o.Strain {
		sc.drawStrain(rng)
	}
	return sc, nil
}

// drawStrain makes some scenarios harder, with combinations of related conditions.
func (sc *Scenario) drawStrain(rng *rand.Rand) {
	if sc.Talk.Burst > 1 {
		return // the queues of other implementations have no limit, and would still be full at the end
	}
	switch rng.IntN(8) {
	case 0, 1: // a slow network fills the queues of engines and applications at once
		sc.Air.Buffer = 64 << rng.IntN(2)
		for i := range sc.Nodes {
			s := &sc.Nodes[i]
			s.QueueMsgs = 4
			s.Unread = 1
			s.SlowPeer = 2 * time.Second
		}
	case 2: // the mesh is partitioned until the end, and TCP notices late
		sc.Air.Retry = 20 * time.Second
		sc.Faults = append(sc.Faults, Fault{At: sc.Span / 4, Kind: Island, B: 1, For: sc.Span, X: rng.Uint64()})
	case 3: // one application receives nothing for longer than peers may be silent
		for i := range sc.Nodes {
			s := &sc.Nodes[i]
			s.Evasive = time.Second
			s.Expired = 3 * time.Second
			s.Unread = 1
		}
		sc.Faults = append(sc.Faults, Fault{At: sc.Span / 4, Kind: Busy, B: 1, For: sc.Span / 2})
	}
}

func (p *profile) air(rng *rand.Rand) Air {
	a := Air{
		Loss:   p.loss[0] + rng.Float64()*(p.loss[1]-p.loss[0]),
		Beacon: [2]time.Duration{100 * time.Microsecond, between(rng, p.beacon[0], p.beacon[1])},
		Delay:  [2]time.Duration{100 * time.Microsecond, between(rng, p.delay[0], p.delay[1])},
		Rate:   p.rate[0] + rng.IntN(p.rate[1]-p.rate[0]),
		Buffer: 4<<10 + rng.IntN(128<<10),
	}
	if rng.IntN(2) == 0 {
		a.Twice = p.twice
	}
	return a
}

// drawTalk chooses how much each node sends, regardless of the number of nodes.
func drawTalk(rng *rand.Rand, nodes int) Talk {
	t := Talk{Every: between(rng, 60*time.Millisecond, 900*time.Millisecond), Burst: 1, Answers: rng.IntN(2) == 0}
	switch r := rng.IntN(32); {
	case nodes > 16:
		t.Every = between(rng, time.Second, 3*time.Second)
	case r == 0 && nodes <= 6: // enough for sequence numbers to wrap
		t = Talk{Every: between(rng, 20*time.Millisecond, 40*time.Millisecond), Burst: 64}
	case r < 8:
		t.Size = 1 << (6 + rng.IntN(8))
	}
	return t
}

func (sc *Scenario) drawNodes(rng *rand.Rand, p *profile, n int) {
	spec := Spec{
		Evasive:   [...]time.Duration{0, 0, 2 * time.Second, time.Second}[rng.IntN(4)],
		Expired:   [...]time.Duration{0, 10 * time.Second, 6 * time.Second}[rng.IntN(3)],
		SlowPeer:  [...]time.Duration{0, 0, 3 * time.Second}[rng.IntN(3)],
		QueueMsgs: [...]int{0, 0, 0, 64, 16}[rng.IntN(5)],
		Unread:    1 << rng.IntN(10),
	}
	spec.Interval = [...]time.Duration{0, 0, 0, 500 * time.Millisecond}[rng.IntN(4)]
	spec.Keeps = rng.IntN(2) == 0
	meshes, others, contest := rng.IntN(8) == 0, rng.Float64() < p.others, rng.IntN(3) == 0
	static, shared := !meshes && rng.IntN(10) == 0, rng.IntN(4) == 0
	for i := range n {
		s := spec
		s.N = i
		s.Machine = i
		s.Start = between(rng, 0, 2*time.Second)
		if shared {
			s.Machine = rng.IntN(1 + n/2)
		}
		switch {
		case meshes:
			s.Mesh = [...]string{"red", "blue"}[rng.IntN(2)]
		case others && i > 1 && rng.IntN(2) == 0:
			s.Kind = C + Kind(rng.IntN(4))
			s.Interval = node.DefaultInterval
		}
		s.Static = static && i == 0
		if contest && !others && rng.IntN(4) > 0 {
			s.Contests = []string{ledGroup}
		}
		sc.Nodes = append(sc.Nodes, s)
	}
	if contest && others {
		sc.drawVoters(rand.New(rand.NewPCG(sc.Seed, 0xe1ec7)))
	}
}

// ledGroup is the group that has a leader.
const ledGroup = "ELECT"

// drawVoters makes our nodes and C nodes contenders. It does so even alongside implementations without
// elections, provided that those survive the ELECT that C sends them. It uses a separate random source, so the
// rest of the scenario is unchanged.
func (sc *Scenario) drawVoters(rng *rand.Rand) {
	for i := range sc.Nodes {
		s := &sc.Nodes[i]
		switch draw := rng.IntN(4); {
		case draw == 0:
		case s.Kind == Ours || s.Kind == C:
			s.Contests = []string{ledGroup}
		case s.Kind == GoZeroMQ:
			s.Groups = []string{ledGroup}
		}
	}
}

// static reports whether nodes have no beacons. Then their endpoints must stay the same.
func (sc *Scenario) static() bool { return len(sc.Nodes) > 0 && sc.Nodes[0].Static }

func (s *Spec) evasive() time.Duration  { return cmp.Or(s.Evasive, node.DefaultEvasive) }
func (s *Spec) expired() time.Duration  { return cmp.Or(s.Expired, node.DefaultExpired) }
func (s *Spec) interval() time.Duration { return cmp.Or(s.Interval, node.DefaultInterval) }

// pingAfter returns how long one of n visible peers may be silent before it gets a PING. With 20 or
// more peers, the time grows with their number, as long as the peer's beacons arrive.
func (s *Spec) pingAfter(n int) time.Duration {
	longest := min(s.evasive()*time.Duration(n+2)/20, s.expired()/2) + s.evasive()/5
	return max(s.evasive(), longest)
}

// longest returns the maximum of a duration over all nodes.
func (sc *Scenario) longest(of func(*Spec) time.Duration) (d time.Duration) {
	for i := range sc.Nodes {
		d = max(d, of(&sc.Nodes[i]))
	}
	return d
}

// maxSteps is far more than a correct run takes. It ends runs that would not end.
func (sc *Scenario) maxSteps() int {
	n := len(sc.Nodes)
	perSecond := 400*n*n + 40*n*max(1, sc.Talk.Burst)*int(time.Second/cmp.Or(sc.Talk.Every, time.Second)+1)
	return perSecond * int((sc.Span+2*time.Minute)/time.Second)
}

// checkInterval returns the number of engine calls between two checks of its tables.
func (sc *Scenario) checkInterval() int {
	if len(sc.Nodes) <= 12 {
		return 8
	}
	return 2048
}

// Story describes the scenario, with one line for the network and for each node and fault.
func (sc *Scenario) Story() []string {
	lines := []string{fmt.Sprintf("network: %.0f%% of beacons lost, delays up to %s, %d KB/s", 100*sc.Air.Loss, sc.Air.Delay[1], sc.Air.Rate>>10)}
	for i := range sc.Nodes {
		s := &sc.Nodes[i]
		lines = append(lines, fmt.Sprintf("%s: %s, started at %s, evasive %s, expired %s", nodeName(s.N), s.Kind, s.Start, s.evasive(), s.expired()))
	}
	for i := range sc.Faults {
		f := &sc.Faults[i]
		line := fmt.Sprintf("%s %s of %s", f.At, f.Kind, nodeName(sc.Nodes[f.A].N))
		if f.B != f.A && f.B < len(sc.Nodes) {
			line += " and " + nodeName(sc.Nodes[f.B].N)
		}
		lines = append(lines, fmt.Sprintf("%s for %s", line, f.For))
	}
	return lines
}
