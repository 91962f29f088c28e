package lossy

import (
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// A scene changes a pair before its nodes start.
type scene struct {
	name    string
	arrange func(p *pair)
	// pinned are seeds that detect a mutant in tester/internal/mutants/fades_test.go. Even a quick run plays them.
	pinned []uint64
}

var scenes = []scene{
	{"light", func(*pair) {}, []uint64{216, 372}},
	{"saturating", saturating, []uint64{3, 32, 2756, 3737}},
	{"firstPublications", firstPublications, []uint64{29}},
	{"lateEnter", lateEnter, []uint64{2}},
	{"flapping", flapping, []uint64{45, 48}},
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

// firstPublications makes a or b publish for the first time during a spell: 2 MiB at once. In half of the pairs, both
// begin with an ENTER after the first spell, if there is one, so that the filters of the other node are late.
func firstPublications(p *pair) {
	from := p.during(p.spells[1])
	i := p.rng.IntN(2)
	if p.rng.IntN(2) == 0 {
		p.fadesAtEnter = true
		from = p.spells[0].until
	}
	p.traffic[i] = traffic{kinds: []kind{publication}, size: 64 << 10, pace: time.Millisecond, from: from, limit: 32, flushes: 0.05}
}

// lateEnter lets a hear beacons while its own packets are lost. The next spell begins with the first ENTER, before
// the other node has reported its own, and is shorter than Expired.
func lateEnter(p *pair) {
	p.radio = p.a
	deafFor := 5*time.Second + upTo(p.rng, 20*time.Second)
	from := deafFor + 10*time.Second
	p.spells = [2]spell{
		{until: deafFor, direction: outgoing},
		{from: from, until: from + 15*time.Second + upTo(p.rng, 14*time.Second), direction: pick(p.rng, 0, outgoing|incoming)},
	}
	p.fadesAtEnter = true
	p.closeAt = 0
}

// flapping resets the connections that one station dials, twice in a row: the second time at about the end of
// the new handshake, and with a short fade. Its other connections survive and can be late, so answers from before
// the first reset arrive after the second.
func flapping(p *pair) {
	const from, until = 5 * time.Second, 25 * time.Second
	const latency = 10 * time.Millisecond
	p.radio = pick(p.rng, p.a, p.b)
	p.spells = [2]spell{{until: 1 + upTo(p.rng, 3*time.Second)}, {from: until, until: until + upTo(p.rng, maxFade)}}
	p.closeAt = 0
	p.link = memnet.Link{Delay: latency}
	p.after(from, func() { p.net.SetLoss(memnet.Loss{TCP: 0.1}) })
	p.after(until, func() { p.net.SetLoss(memnet.Loss{}) })
	reset := func() {
		p.note("the connections that %s has dialed are reset", p.radio.name)
		for _, other := range p.stations {
			p.net.ResetDialed(p.radio.host, other.host)
		}
	}
	for at := from; at < until-time.Second; at += upTo(p.rng, 2*time.Second) {
		p.after(at, reset)
		at += 4*latency + upTo(p.rng, pick(p.rng, latency, latency, 8*latency))
		p.after(at, reset)
		p.after(at, func() { p.fade(outgoing) })
		at += 1 + upTo(p.rng, 500*time.Millisecond)
		p.after(at, p.endFade)
	}
	for i := range p.traffic {
		p.traffic[i].pace = 3 * latency
		p.traffic[i].from = from
		p.traffic[i].flushes = 0.5
	}
}
