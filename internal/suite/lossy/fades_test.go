package lossy

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

const (
	maxFade = 6 * time.Second
	maxGap  = 300 * time.Millisecond // between two fades of a spell
	// connectWithin is how soon after the last spell the nodes must have a session.
	connectWithin = 10 * time.Second
	// recoverFor follows the last spell, and is long enough for a session that has silently broken to expire.
	recoverFor = 45 * time.Second
)

func TestDenseFades(t *testing.T) {
	for _, s := range scenes {
		t.Run(s.name, func(t *testing.T) {
			var pairs, ended, messages int
			simulateSeeds(t, chooseSeeds(long.Pick[uint64](0, 30), s.pinned...), func(m *mesh) {
				p := newPair(m)
				s.arrange(p)
				messages += p.play()
				pairs++
				if p.hasEndedASession {
					ended++
				}
			})
			t.Logf("%d pairs have sent %d messages, and a session has ended in %d", pairs, messages, ended)
		})
	}
}

// A pair is the stations a and b, which send to each other while the radio of one station fades. Any other
// stations are relays.
type pair struct {
	*mesh
	a, b    *station
	radio   *station
	link    memnet.Link
	spells  [2]spell
	traffic [2]traffic    // of a and b
	closeAt time.Duration // when the first of them closes its node; zero for after the recovery
	// fadesAtEnter moves the second spell forward, to the first ENTER that involves a after the first spell.
	fadesAtEnter bool

	contacts         *contacts
	hasEndedASession bool // before either of its nodes began to close
}

// A spell is a series of fades.
type spell struct {
	from, until time.Duration
	direction   direction // of all its fades; zero if each has its own
}

// A direction selects the packets that a fade drops.
type direction int

const (
	outgoing direction = 1 << iota
	incoming
)

func (d direction) String() string {
	return [...]string{outgoing: "outgoing", incoming: "incoming", outgoing | incoming: "all"}[d]
}

// newPair returns a pair with light traffic and two spells. The first begins before the nodes start.
func newPair(m *mesh) *pair {
	p := &pair{mesh: m}
	v := variant{isSecure: m.rng.IntN(4) == 0, hasIPv6: m.rng.IntN(2) == 0}
	relays := pick(m.rng, 0, 0, 0, 0, 1, 1, 2)
	m.addStations(2+relays, v)
	p.a = m.stations[0]
	p.b = m.stations[1]
	for _, s := range m.stations[2:] {
		s.cfg.Relay = true
		s.cfg.Groups = nil
		p.a.host.Isolate(true)
		p.b.host.Isolate(true)
	}
	hasFirewall := m.rng.IntN(2) == 0
	p.a.host.BlockIncoming(hasFirewall)
	p.radio = pick(m.rng, m.stations...)
	latency := pick(m.rng, 200*time.Microsecond, 2*time.Millisecond, 5*time.Millisecond)
	p.link = memnet.Link{Delay: latency / 2, Jitter: latency}
	m.note("%+v, %d relays, firewall on a: %t, latency %v, the radio of %s fades", v, relays, hasFirewall, latency, p.radio.name)

	var at time.Duration
	for i := range p.spells {
		s := spell{from: at, until: at + time.Second + upTo(m.rng, 45*time.Second)}
		s.direction = pick(m.rng, 0, 0, outgoing, incoming, outgoing|incoming)
		p.spells[i] = s
		at = s.until + maxGap + upTo(m.rng, pick(m.rng, time.Second, 8*time.Second))
	}
	for i := range p.traffic {
		p.traffic[i] = lightTraffic(m.rng)
	}
	if m.rng.IntN(4) == 0 {
		p.closeAt = p.during(p.spells[1])
	}
	return p
}

// during returns a random time within a spell.
func (p *pair) during(s spell) time.Duration { return s.from + upTo(p.rng, s.until-s.from) }

// scheduleFades fills a spell with fades.
func (p *pair) scheduleFades(s spell) {
	for at := s.from; at < s.until; at += 1 + upTo(p.rng, maxGap) {
		d := cmp.Or(s.direction, pick(p.rng, outgoing, incoming, outgoing|incoming))
		p.after(at-p.age(), func() { p.fade(d) })
		at = min(at+1+upTo(p.rng, maxFade), s.until)
		p.after(at-p.age(), p.endFade)
	}
}

func (p *pair) endFade() {
	p.note("the fade ends")
	p.net.Heal()
	p.setLinks(p.link)
}

func (p *pair) fade(d direction) {
	p.note("a fade drops %v packets of %s", d, p.radio.name)
	for _, other := range p.stations {
		if other != p.radio && d&outgoing != 0 {
			p.net.Cut(p.radio.host, other.host)
		}
		if other != p.radio && d&incoming != 0 {
			p.net.Cut(other.host, p.radio.host)
		}
	}
}

// play runs the nodes and their applications, and checks the result. It returns the number of messages.
func (p *pair) play() int {
	p.setLinks(p.link)
	p.contacts = watchContacts(p.mesh)
	p.scheduleFades(p.spells[0])
	entered := make(chan struct{})
	var receiving, sending sync.WaitGroup
	sendCtx, stopSending := context.WithCancel(p.t.Context())
	defer stopSending()
	accounts := make([]*account, len(p.stations))
	for _, i := range p.rng.Perm(len(accounts)) {
		time.Sleep(1 + upTo(p.rng, pick(p.rng, time.Millisecond, 200*time.Millisecond)))
		p.start(p.stations[i])
		accounts[i] = openAccount(p.mesh, p.stations[i], entered, &receiving)
	}
	for i, t := range p.traffic {
		s := &sender{account: accounts[i], to: p.stations[1-i], traffic: t, rng: rand.New(rand.NewPCG(p.rng.Uint64(), 0))}
		until := p.spells[1].until
		sending.Go(func() { s.run(sendCtx, until) })
	}
	if p.fadesAtEnter {
		p.moveSpellTo(entered)
	}
	p.scheduleFades(p.spells[1])
	if p.closeAt == 0 {
		p.checkConnected(connectWithin)
		p.checkConnected(recoverFor)
	}
	p.runUntil(p.closeAt)
	stopSending()
	sending.Wait()
	p.closeAll(accounts)
	receiving.Wait()
	for _, from := range accounts {
		for _, to := range accounts {
			p.checkExits(from, to)
		}
	}
	p.checkMessages(accounts[0], accounts[1])
	p.checkMessages(accounts[1], accounts[0])
	return len(accounts[0].sent) + len(accounts[1].sent)
}

// moveSpellTo waits for an event between the spells, and lets the second one begin at that moment.
func (p *pair) moveSpellTo(event <-chan struct{}) {
	s := &p.spells[1]
	p.runUntil(p.spells[0].until)
	select {
	case <-event:
	case <-time.After(s.from - p.age()):
	}
	s.until -= s.from - p.age()
	s.from = p.age()
}

// closeAll closes a or b, lets the other one notice that, and then closes the rest.
func (p *pair) closeAll(accounts []*account) {
	first := accounts[p.rng.IntN(2)]
	first.close()
	if p.closeAt != 0 {
		time.Sleep(recoverFor)
	}
	for _, acc := range slices.DeleteFunc(slices.Clone(accounts), func(acc *account) bool { return acc == first }) {
		time.Sleep(time.Second)
		acc.close()
	}
}
