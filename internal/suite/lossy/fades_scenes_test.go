package lossy

import (
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/memnet"
)

// A scene changes a pair before its nodes start.
type scene struct {
	name    string
	arrange func(p *pair)
}

var scenes = []scene{
	{"light", func(*pair) {}},
	{"saturating", saturating},
	{"firstPublications", firstPublications},
	{"lateEnter", lateEnter},
	{"flapping", flapping},
}

func lightTraffic(rng *rand.Rand) traffic {
	return traffic{
		kinds:   pick(rng, []kind{whisper}, []kind{whisper, shout}, []kind{whisper, shout, publication}),
		size:    100,
		pace:    pick(rng, 200*time.Millisecond, time.Second, 10*time.Second),
		flushes: pick(rng, 0, 0.1, 0.5),
	}
}

// saturating makes a or b send more than the link carries, so that its queue is full.
func saturating(p *pair) {
	i := p.rng.IntN(2)
	p.link.Rate = 250_000
	p.stations[i].cfg.Limits.QueueBytes = 64 << 10
	kinds := pick(p.rng, []kind{whisper}, []kind{shout}, []kind{publication}, []kind{whisper, shout, publication})
	p.traffic[i] = traffic{kinds: kinds, size: 16 << 10, pace: 30 * time.Millisecond, flushes: pick(p.rng, 0, 0.02)}
}

// firstPublications makes a or b publish for the first time during a spell: 2 MiB at once, before it knows the
// filters of the other one.
func firstPublications(p *pair) {
	from := p.during(p.spells[1])
	p.traffic[p.rng.IntN(2)] = traffic{kinds: []kind{publication}, size: 64 << 10, pace: time.Millisecond, from: from, limit: 32, flushes: 0.05}
}

// lateEnter lets a, which accepts no connections, hear beacons while its own packets are lost. The next spell
// begins while the nodes connect, so that often only one of them has reported ENTER.
func lateEnter(p *pair) {
	p.a.host.BlockIncoming(true)
	p.radio = p.a
	deafFor := 5*time.Second + upTo(p.rng, 20*time.Second)
	from := deafFor + upTo(p.rng, 1500*time.Millisecond)
	p.spells = []spell{
		{until: deafFor, direction: outgoing},
		{from: from, until: from + 15*time.Second + upTo(p.rng, 14*time.Second), direction: outgoing | incoming},
	}
	p.closeAt = 0
}

// flapping resets connections in quick succession during short spells, while each connection can be late on its own.
func flapping(p *pair) {
	p.spells = []spell{{until: time.Second + upTo(p.rng, 3*time.Second)}, {from: 15 * time.Second, until: 20 * time.Second}}
	p.closeAt = 0
	p.after(5*time.Second, func() { p.net.SetLoss(memnet.Loss{TCP: 0.2}) })
	p.after(20*time.Second, func() { p.net.SetLoss(memnet.Loss{}) })
	for at := 6 * time.Second; at < 20*time.Second; at += 1 + upTo(p.rng, 300*time.Millisecond) {
		other := pick(p.rng, p.stations...)
		p.after(at, func() { p.resetOne(p.radio, other) })
	}
	for i := range p.traffic {
		p.traffic[i].pace = 50 * time.Millisecond
		p.traffic[i].flushes = 0.5
	}
}
