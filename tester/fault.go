package tester

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// Fault is a failure injected at one node, or between two.
type Fault struct {
	At   time.Duration // since the start of the run
	Kind FaultKind
	A, B int           // nodes, by their number in the scenario
	For  time.Duration // duration, for kinds that have one
	X    uint64        // further random choices
}

// FaultKind is the type of a [Fault].
type FaultKind uint8

// The faults.
const (
	Cut       FaultKind = iota // the connection from A to B breaks and loses its data
	HalfOpen                   // the connection breaks, and only A notices, when it next sends
	Stall                      // the connection delivers nothing for a while
	Forget                     // A closes a session for no reason that its peer can see
	Crash                      // A crashes and restarts, with the same or a new ID and port, or another node's old port
	Stop                       // A stops gracefully and restarts
	Unplug                     // A's host loses power, without notifying any peer
	Sleep                      // A's process is paused for a while
	Suspend                    // A's host is suspended, and its clock stops
	Slow                       // A runs slowly
	Busy                       // A's application stops receiving
	Dark                       // all traffic between A and B is dropped
	OneWay                     // all traffic from A to B is dropped
	Island                     // the network is partitioned in two
	Deafness                   // all beacons are lost
	Refuse                     // A's inbox refuses connections
	Address                    // A's machine gets another address
	Stranger                   // A gets a HELLO from a node that does not exist
	Malformed                  // one of A's connections carries data that is not ZRE
	Early                      // A reads messages that precede HELLO
	Spoof                      // A receives a forged beacon that announces B's departure
	Impostor                   // an unknown node sends A a HELLO with B's ID
	Liar                       // an unknown node sends A a HELLO with B's endpoint
)

var faultNames = [...]string{
	Cut: "cut", HalfOpen: "half-open", Stall: "stall", Forget: "forget", Crash: "crash", Stop: "stop", Unplug: "unplug",
	Sleep: "sleep", Suspend: "suspend", Slow: "slow", Busy: "busy", Dark: "dark", OneWay: "one-way", Island: "island",
	Deafness: "deafness", Refuse: "refuse", Address: "address", Stranger: "stranger", Malformed: "malformed",
	Early: "early", Spoof: "spoof", Impostor: "impostor", Liar: "liar",
}

// String returns the one-word name of the kind.
func (k FaultKind) String() string { return faultNames[k] }

// String describes the fault, its nodes and its duration.
func (f *Fault) String() string {
	s := fmt.Sprintf("%s %s of n%c", f.At, f.Kind, 'a'+f.A%26)
	if f.B != f.A {
		s += fmt.Sprintf(" and n%c", 'a'+f.B%26)
	}
	return s + fmt.Sprintf(" for %s", f.For)
}

// drawFaults draws the faults. None begins in the last second, so that all end in time.
func (sc *Scenario) drawFaults(rng *rand.Rand, p *profile) {
	every := between(rng, p.every[0], p.every[1])
	for at := between(rng, 0, 2*every); at < sc.Span-time.Second; at += between(rng, 0, 2*every) {
		f := Fault{
			At: at, Kind: p.faults[rng.IntN(len(p.faults))], A: rng.IntN(len(sc.Nodes)), B: rng.IntN(len(sc.Nodes) - 1),
			X: rng.Uint64(),
		}
		if f.B >= f.A {
			f.B++
		}
		f.For = between(rng, 20*time.Millisecond, 4*time.Second)
		if rng.IntN(6) == 0 {
			f.For *= 4
		}
		sc.Faults = append(sc.Faults, f)
	}
}
