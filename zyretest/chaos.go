package zyretest

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Faults is a bit set of the fault types that [LAN.Chaos] injects. Combine them with |.
type Faults uint

// The fault types.
const (
	Partitions Faults = 1 << iota // LAN.Partition of up to half of the hosts
	Cuts                          // LAN.Cut
	SlowLinks                     // LAN.SetLink with up to 1 s delay, up to 20% loss, down to 64 kbit/s
	Resets                        // LAN.Reset
	Stops                         // Host.Stop
	Kills                         // Host.Kill
	PowerOffs                     // Host.PowerOff

	AllFaults Faults = 1<<iota - 1 // all of the above
)

// pauses are the upper limits of the time between two faults. They range from less than a handshake to
// more than the default of zyre.Config.Expired.
var pauses = []time.Duration{50 * time.Millisecond, 2 * time.Second, 10 * time.Second, 45 * time.Second}

// Chaos injects random faults for about d, on the given hosts or, if none are given, on all. The seed
// determines the faults. Each round injects one to three overlapping faults, up to 45 s apart. It then
// calls Heal, which also undoes faults that the test injected itself, and restarts the programs that the
// round stopped.
//
// Chaos returns immediately after a round, so give the programs time to recover before you check them.
// It returns early if the test has failed.
func (l *LAN) Chaos(d time.Duration, faults Faults, hosts ...*Host) {
	l.t.Helper()
	l.checkHosts(hosts...)
	if len(hosts) == 0 {
		hosts = l.hosts
	}
	if len(hosts) < 2 {
		faults &^= Cuts | SlowLinks | Resets
	}
	c := &chaos{
		lan:   l,
		rng:   rand.New(rand.NewPCG(l.seed, l.rng.Uint64())),
		hosts: slices.Clone(hosts),
		left:  d,
	}
	for kind := Partitions; kind < AllFaults; kind <<= 1 {
		if faults&kind != 0 {
			c.kinds = append(c.kinds, kind)
		}
	}
	if len(c.kinds) == 0 || len(hosts) == 0 {
		l.t.Fatal("zyretest: Chaos needs at least one fault kind and one host; Cuts, SlowLinks and Resets need two hosts")
	}
	for c.left > 0 && !l.t.Failed() {
		c.round()
	}
}

// chaos is one call of Chaos. Its choices do not depend on what the programs do.
type chaos struct {
	lan   *LAN
	rng   *rand.Rand
	kinds []Faults
	hosts []*Host
	left  time.Duration // remaining pause time, which excludes the time that programs take to stop
}

func (c *chaos) round() {
	c.pause()
	var ended []*Host
	for range 1 + c.rng.IntN(3) {
		if c.lan.t.Failed() {
			break
		}
		c.rng.Shuffle(len(c.hosts), func(i, j int) { c.hosts[i], c.hosts[j] = c.hosts[j], c.hosts[i] })
		victim := c.hosts[0]
		ran := victim.running()
		c.inject(c.kinds[c.rng.IntN(len(c.kinds))])
		if ran && !victim.running() {
			ended = append(ended, victim)
		}
		c.pause()
	}
	c.lan.Heal()
	for _, h := range ended {
		h.Start()
	}
}

func (c *chaos) pause() {
	bound := pauses[c.rng.IntN(len(pauses))]
	d := min(time.Duration(c.rng.Int64N(int64(bound))), c.left)
	c.left -= d
	time.Sleep(d)
}

// inject injects a fault at the first host.
func (c *chaos) inject(kind Faults) {
	switch victim := c.hosts[0]; kind {
	case Partitions:
		half := max(1, len(c.hosts)/2)
		c.lan.Partition(c.hosts[:1+c.rng.IntN(half)]...)
	case Cuts:
		c.lan.Cut(victim, c.hosts[1])
	case SlowLinks:
		delay := time.Second >> c.rng.IntN(11)
		c.lan.SetLink(victim, c.hosts[1], Link{
			Delay:  delay.Round(time.Millisecond),
			Jitter: delay.Round(time.Millisecond) / 2,
			Rate:   8000 << c.rng.IntN(10),
			Loss:   float64(c.rng.IntN(3)) / 10,
		})
	case Resets:
		c.lan.Reset(victim, c.hosts[1])
	case Stops:
		victim.Stop()
	case Kills:
		victim.Kill()
	case PowerOffs:
		victim.PowerOff()
	}
}
