//go:build long

package soak

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/zyre/topic"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// A persona is how the attacker behaves from one restart to the next.
type persona struct {
	limits        string // Limits.Message and Limits.Frames, as announced
	isBloated     bool   // has almost as many groups and headers as are allowed
	forgesHeaders bool   // announces malformed endpoints and sessions
	floodsFilters bool
	stealsID      bool // uses the ID of an honest node
}

// personas returns the attacker's runs. To save CPU time, each seed has half of all personas.
func (s *siege) personas() []persona {
	const usual = "67108864,1024"
	if s.seed%2 == 1 {
		return []persona{
			{limits: "8,1024"},
			{limits: "300,1024", isBloated: true},
			{limits: "-1,0", forgesHeaders: true},
			{limits: usual},
		}
	}
	return []persona{
		{limits: "32,2"},
		{limits: usual, stealsID: true},
		{limits: "1,1", forgesHeaders: true},
		{limits: "9223372036854775807,9223372036854775807", floodsFilters: true},
	}
}

// honestGroups are the groups through which the honest members find each other's layers.
var honestGroups = []string{
	talkGroup, naming.TopicGroup, "@twice", "@full", "@inbox", "@print", naming.MapGroup + "map", naming.LeaseGroup + "job",
}

// The attacker injects a burst of recorded messages into each of its connections at this interval.
const (
	injectInterval = 200 * time.Millisecond
	injectBurst    = 15
)

// attacker is the filter of the hostile member. The program behind it is an ordinary one that ignores the
// rules, so its sessions reach the states in which mutated messages matter.
type attacker struct {
	persona
	siege *siege

	mu       sync.Mutex
	rng      *rand.Rand
	channels []*channel
	tokens   map[int]uint64 // that sign preambles, by host
}

// attack is the program of the hostile host.
func (s *siege) attack(ctx context.Context, dir string) error {
	var run int
	s.locked(func() {
		run = s.attacks
		s.attacks++
	})
	rng := rand.New(rand.NewPCG(s.seed, uint64(run)))
	a := &attacker{
		persona: s.personas()[run],
		siege:   s,
		rng:     rand.New(rand.NewPCG(rng.Uint64(), 0)),
		tokens:  map[int]uint64{},
	}
	m := &member{world: s.world, host: honestHosts, dir: dir, run: fmt.Sprint("attack ", run), rng: rng}
	m.ctx, m.end = context.WithCancel(ctx)
	defer m.close()
	s.watchLog(m)
	cfg := s.images.Unchecked(hostileName)
	cfg.ID = zyre.ID{honestHosts, byte(rng.IntN(3))} // sometimes that of an earlier run
	if a.stealsID {
		cfg.ID = hostID(rng.IntN(honestHosts))
	}
	cfg.Listen = fmt.Sprint(inboxPort)
	cfg.Contest = []string{talkGroup}
	cfg.Relay = true
	cfg.Discard = true
	cfg.Logger = m.log
	cfg.Network = s.newProxy(m, cfg.ID, a)
	if err := startHostileLayers(m, cfg); err != nil {
		return err
	}
	for ; m.ctx.Err() == nil; clock.Sleep(m.ctx, injectInterval) {
		a.inject()
	}
	return nil
}

// startHostileLayers tries to use the layers. Refusals are expected, and are ignored.
func startHostileLayers(m *member, cfg zyre.Config) (err error) {
	if m.node, err = zyre.Start(m.ctx, cfg); err != nil {
		return err
	}
	m.atEnd(func(context.Context) error { return m.node.Shutdown(m.ctx) }) // m.ctx has ended, so this does not wait
	if m.mesh, err = service.Attach(m.node, service.Options{Logger: m.log}); err != nil {
		return err
	}
	opts := content.Options{Inbox: filepath.Join(m.dir, m.run, "in"), Outbox: filepath.Join(m.dir, m.run, "out"), Logger: m.log}
	if err := errors.Join(os.MkdirAll(opts.Inbox, 0o700), os.MkdirAll(opts.Outbox, 0o700)); err != nil {
		return err
	}
	files, err := content.Attach(m.node, opts)
	if err != nil {
		return err
	}
	files.PublishReader(strings.NewReader("forged"), "h0-0")
	if _, err := m.node.Subscribe("#"); err != nil {
		return err
	}
	m.work.Go(func() {
		if sm, err := shared.Open(m.ctx, m.mesh, "map", shared.Options{Logger: m.log}); err == nil {
			sm.Set(m.ctx, "own/0/0", []byte("forged"))
		}
	})
	reporter := zrelog.Attach(m.node, zrelog.Options{Logger: m.log})
	m.every(1, func(rng *rand.Rand, n int) {
		reporter.Log(zrelog.Info, fmt.Sprint(m.run, "/", n), nil)
		m.node.Publish(m.ctx, "readings/0", []byte("1"))
		host := rng.IntN(honestHosts)
		m.work.Go(func() { m.mesh.Call(m.ctx, "twice", nil, service.To(hostID(host)), service.NoWait()) })
		m.work.Go(func() { callEcho(m, host, []byte("forged")) })
	})
	return nil
}

func (a *attacker) opened(c *channel) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.channels = append(a.channels, c)
}

func (a *attacker) message(c *channel, frames [][]byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case c.protocol == protocolZRE && !c.saidHello:
		c.saidHello = true
		a.send(c, a.hello(c, frames))
	case a.rng.IntN(5) == 0:
		a.sendMutated(c, frames)
	default:
		a.send(c, frames)
	}
}

// inject sends mutations of what any member has sent.
func (a *attacker) inject() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.channels = slices.DeleteFunc(a.channels, func(c *channel) bool { return c.isClosed.Load() })
	for _, c := range a.channels {
		count := 0
		if c.saidHello {
			count = injectBurst
		} else if c.protocol != protocolZRE && a.rng.IntN(4) == 0 { // some of these close at the first error
			count = 1
		}
		for range count {
			if frames := a.siege.corpus.sample(a.rng, c.protocol); frames != nil {
				a.sendMutated(c, frames)
			}
		}
	}
	if a.floodsFilters {
		a.floodFilters()
	}
}

func (a *attacker) sendMutated(c *channel, frames [][]byte) {
	a.siege.countMutation(layerOf(c.protocol, frames))
	if c.protocol == protocolZRE || c.protocol == protocolReports {
		a.send(c, mutateZRE(a.rng, frames))
	} else {
		a.send(c, mutateFrames(a.rng, frames))
	}
}

// send keeps ZRE's sequence numbers valid, so that the session survives injected messages.
func (a *attacker) send(c *channel, frames [][]byte) {
	if m, err := zre.Parse(frames); err == nil && c.protocol == protocolZRE {
		if m.Kind == zre.KindHello {
			c.seq = m.Seq - 1
		}
		c.seq++
		zre.PutSeq(frames[0], c.seq)
	}
	c.send(frames)
}

// hello makes a HELLO announce the persona.
func (a *attacker) hello(c *channel, frames [][]byte) [][]byte {
	m, err := zre.Parse(frames)
	if err != nil || m.Kind != zre.KindHello {
		return frames
	}
	h := m.Hello
	session, _ := h.Headers.Get("X-ZYRE-SESSION")
	var token uint64
	fmt.Sscanf(session, "%x", &token)
	a.tokens[c.host] = token

	// The first of several headers with one name counts.
	forged := zre.Headers{{Name: "X-ZYRE-LIMITS", Value: a.limits}}
	if a.forgesHeaders {
		h.Name = pick(a.rng, "h0", mutateString(a.rng, h.Name))
		for _, name := range []string{"X-ZYRE-ENDPOINTS", "X-ZYRE-INCARNATION", "X-ZYRE-SESSION", content.Header, zrelog.Header} {
			value, isSet := h.Headers.Get(name)
			if !isSet {
				value = h.Endpoint
			}
			forged = append(forged, zre.Header{Name: name, Value: mutateString(a.rng, value)})
		}
	}
	h.Groups = append(h.Groups, honestGroups...)
	if a.isBloated {
		for i := range zre.DefaultHeaders - 20 {
			forged = append(forged, zre.Header{Name: fmt.Sprint("X-", i), Value: strings.Repeat("x", 250)})
		}
		for i := range zre.DefaultGroups - 100 {
			h.Groups = append(h.Groups, fmt.Sprintf("%s%060d", pick(a.rng, naming.ServiceGroup, naming.MapGroup, naming.LeaseGroup), i))
		}
	}
	h.Headers = append(forged, h.Headers...)
	return encodeZRE(&m)
}

// floodFilters sends each publisher a list of the filters that have the most levels.
func (a *attacker) floodFilters() {
	const filters = 900 // fit in one message
	var body []byte
	for range filters {
		body = fmt.Appendf(body, "+%x%s\n", a.rng.Uint32(), strings.Repeat("/a", topic.MaxLevels-1))
	}
	for _, c := range a.channels {
		if c.saidHello {
			a.send(c, encodeZRE(&zre.Msg{Kind: zre.KindWhisper, Content: [][]byte{[]byte(topic.Filters), body}}))
		}
	}
}

// preamble turns some requests for streams into other requests, with a valid signature.
func (a *attacker) preamble(host int, p *preamble.Preamble) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.rng.IntN(2) == 0 {
		return
	}
	p.Kind = preamble.Kind(a.rng.IntN(int(preamble.Stream) + 2))
	p.Peer = pick(a.rng, zre.ID{}, p.From, hostID(0), hostID(1))
	p.Port = pick[uint16](a.rng, 0, inboxPort, 1<<16-1)
	p.Number = pick[uint64](a.rng, 0, 1, 1<<64-1)
	p.Sign(a.tokens[host])
	a.siege.countMutation("preambles")
}

func (a *attacker) bytes(b []byte) []byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.rng.IntN(2) == 0 {
		return b
	}
	a.siege.countMutation("streams")
	return mutateBytes(a.rng, bytes.Clone(b))
}
