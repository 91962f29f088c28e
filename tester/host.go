package tester

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// protocol is the protocol of a node: our engine, or the behavior of another
// implementation.
type protocol interface {
	Start(now mono.Time, fx *node.Effects)
	Step(now mono.Time, in node.Input, fx *node.Effects)
	Do(now mono.Time, c node.Command, fx *node.Effects) error
	Next() mono.Time
}

// host is a machine with one node on it, and the driver of that node.
type host struct {
	*World
	n    int
	spec *Spec
	rng  *rand.Rand // for the network, and for choices at its start
	run  int        // counts starts and ends

	alive       bool
	off         bool          // the machine has no power
	asleepUntil mono.Time     // the process does not run until then
	suspended   bool          // the machine is suspended: its clock stops, and it receives nothing
	busyUntil   mono.Time     // the process is busy until then
	cost        time.Duration // time that each event takes, if the host is slow
	slowUntil   mono.Time     // the host is slow until then
	slept       time.Duration // total time in which the process did not run
	skew        time.Duration // total time in which the clock stood still
	refuseUntil mono.Time     // the inbox refuses connections until then
	postponed   []simEvent    // events that wait for the process

	addr netip.Addr
	port uint16
	id   zre.ID
	life uint32
	upAt mono.Time

	protocol  protocol
	cfg       node.Config
	engine    *node.Engine // nil for another implementation
	fx        node.Effects
	watch     checker
	links     map[node.Link]*linkState
	lastIn    node.Link
	tickAt    mono.Time
	conns     []*conn
	batch     []zre.Msg // reused
	reading   node.Read
	greets    []int // number of HELLOs to each host
	talkerApp *app
}

// linkState is a link of the engine, as the driver knows it.
type linkState struct {
	conn *conn // nil while it is being dialed
	seen sentState
}

func newHost(w *World, n int, spec *Spec) *host {
	return &host{
		World: w, n: n, spec: spec, rng: rand.New(rand.NewPCG(w.sc.Seed, uint64(spec.N)+1)),
		addr: machineAddr(spec.Machine), port: uint16(49152 + spec.N),
		greets: make([]int, len(w.sc.Nodes)),
		id:     zre.ID{byte(spec.N + 1), byte(w.sc.Seed >> 8), byte(w.sc.Seed), 0, 6: 0x40, 8: 0x80},
	}
}

func machineAddr(n int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, 0, byte(n / 250), byte(1 + n%250)})
}

// newID gives the next node of the host an ID that no node has had.
func (h *host) newID() { h.id[3]++ }

// clock returns the time by the clock of the host.
func (h *host) clock() mono.Time { return h.now - mono.Time(h.skew) }

// start makes a node and starts it.
func (h *host) start() {
	if h.alive || h.off {
		return
	}
	cfg := h.spec.config(h)
	h.cfg = cfg
	h.engine = nil
	h.protocol = nil
	if h.spec.Kind == Ours {
		e, err := node.New(cfg)
		if err != nil {
			h.fail("config", h, "%v", err)
			return
		}
		h.engine = e
		h.protocol = e
	} else {
		h.protocol = newForeign(h.spec.Kind, &cfg)
	}
	h.run++
	h.lives[h.id]++
	h.life = h.lives[h.id]
	delete(h.ended, h.id)
	h.alive = true
	h.upAt = h.now
	h.tickAt = mono.Never
	h.lastIn = 0
	h.asleepUntil = 0
	h.busyUntil = 0
	h.slowUntil = 0
	h.postponed = nil
	h.suspended = false
	h.links = map[node.Link]*linkState{}
	h.conns = nil
	h.talkerApp = newApp(h)
	h.watch = newChecker(h, &cfg)
	h.record(&history.Record{
		Kind: history.Up, Node: h.id, Life: h.life, Name: cfg.Name, Mesh: h.spec.Mesh, Impl: h.spec.Kind.impl(),
	})
	for _, g := range slices.Concat(cfg.Groups, cfg.Contest) {
		h.talkerApp.joined(g, true)
	}
	h.digest.input(h.n, h.clock(), &node.Tick{})
	h.protocol.Start(h.clock(), &h.fx)
	h.perform("start")
	h.addressed()
	h.talkerApp.later()
}

// addressed tells the engine the address of the machine.
func (h *host) addressed() {
	h.step(&node.Addrs{Own: []netip.Prefix{netip.PrefixFrom(h.addr, 16)}})
}

// inbox returns where the node listens, or would listen.
func (h *host) inbox() netip.AddrPort { return netip.AddrPortFrom(h.addr, h.port) }

// die ends the process, and the system closes its sockets.
func (h *host) die(how history.Kind, cause string) {
	if !h.alive {
		return
	}
	h.recordEnd(how, cause)
	for _, c := range h.conns {
		if c.from == h && c.fromOpen {
			c.closeFrom(false)
		}
		if c.to == h && c.toOpen {
			c.closeTo()
		}
	}
	h.conns = nil
}

// unplug cuts the power of the machine, and no peer is told.
func (h *host) unplug() {
	h.off = true
	if !h.alive {
		return
	}
	h.recordEnd(history.Crashed, "power")
	for _, c := range h.conns {
		if c.from == h {
			c.fromOpen = false
			c.closing = false
			c.queue.clear()
			c.flight.clear()
		}
		if c.to == h {
			c.toOpen = false // when the power is back, later data is answered by a reset
		}
	}
	h.conns = nil
}

func (h *host) recordEnd(how history.Kind, cause string) {
	h.alive = false
	h.suspended = false
	h.run++
	h.ended[h.id] = ending{h.now, cause}
	h.record(&history.Record{Kind: how, Node: h.id, Life: h.life, Reason: cause})
}

// isBlocked reports whether events must wait.
func (h *host) isBlocked() bool {
	return max(h.asleepUntil, h.busyUntil) > h.now || len(h.postponed) > 0
}

// maxLate is how many unread beacons a socket keeps.
const maxLate = 200

// postpone keeps an event until the process runs again.
func (h *host) postpone(e simEvent) {
	h.watch.disturbed = true
	if len(h.postponed) == 0 {
		h.wakeAt(max(h.asleepUntil, h.busyUntil))
	}
	if e.kind != eventBeacon || len(h.postponed) < maxLate {
		h.postponed = append(h.postponed, e)
	}
}

func (h *host) wakeAt(t mono.Time) {
	run := h.run
	h.at(t, nil, func() {
		if h.run == run {
			h.runPostponed()
		}
	})
}

// runPostponed handles the postponed events in order.
func (h *host) runPostponed() {
	run := h.run
	for len(h.postponed) > 0 && h.failure == nil {
		if t := max(h.asleepUntil, h.busyUntil); t > h.now {
			h.wakeAt(t)
			return
		}
		e := h.postponed[0]
		h.postponed = h.postponed[1:]
		h.execute(&e)
		if h.run != run {
			return
		}
		h.chargeCost()
	}
	h.postponed = nil
}

// chargeCost makes a slow host busy after an event.
func (h *host) chargeCost() {
	if h.slowUntil > h.now {
		h.busyUntil = h.now.Add(h.cost)
	}
}

func (h *host) tick() {
	h.tickAt = mono.Never
	if h.clock() >= h.protocol.Next() {
		h.step(&tick)
	} else {
		h.alarm()
	}
}

var tick node.Tick

// step gives the engine an input and performs the effects.
func (h *host) step(in node.Input) {
	if h.failure != nil || !h.alive {
		return
	}
	now := h.clock()
	h.digest.input(h.n, now, in)
	h.watch.beforeInput(in)
	h.protocol.Step(now, in, &h.fx)
	line := ""
	if h.World.watch.Line != nil {
		line = in.String()
	}
	if h.World.watch.Record != nil {
		h.traceRead(in)
	}
	h.checkForeignAbort()
	h.watch.checkTick(in)
	h.perform(line)
}

// do gives the engine a command and performs the effects.
func (h *host) do(c node.Command) error {
	line := ""
	if h.World.watch.Line != nil {
		line = c.String()
	}
	h.digest.num(uint64(h.n))
	h.digest.text(line)
	err := h.protocol.Do(h.clock(), c, &h.fx)
	h.watch.checkCommand(c, err)
	h.perform(line)
	return err
}

// perform performs the effects in the order of their fields.
func (h *host) perform(line string) {
	fx := &h.fx
	if h.broken != nil && h.engine != nil {
		h.broken(fx)
	}
	if h.World.watch.Line != nil {
		h.World.watch.Line(h.n, h.clock().Sub(epoch), line, fx.String())
	}
	h.digest.effects(fx)
	h.watch.checkEffects(fx)
	for i := range fx.Dials {
		h.links[fx.Dials[i].Link] = &linkState{seen: sentState{peer: fx.Dials[i].Peer}}
		h.dial(fx.Dials[i].Link, slices.Clone(fx.Dials[i].Endpoints))
	}
	for i := range fx.Sends {
		h.send(&fx.Sends[i])
	}
	for i := range fx.Events {
		h.talkerApp.event(&fx.Events[i])
	}
	for i := range fx.Closes {
		h.close(&fx.Closes[i])
	}
	for i := range fx.Beacons {
		h.broadcast(fx.Beacons[i].Port)
	}
	fx.Reset()
	h.watch.checkTables()
	h.alarm()
}

// alarm schedules the deadline of the engine.
func (h *host) alarm() {
	if next := h.protocol.Next(); next < h.tickAt && next != mono.Never {
		h.tickAt = next
		h.schedule(simEvent{at: next + mono.Time(h.skew), host: h, kind: eventTick})
	}
}

func (h *host) send(s *node.Send) {
	w := h.links[s.Link]
	if w == nil || w.conn == nil {
		return // the checker has reported it
	}
	if !s.Link.Dialled() {
		w.conn.sendReport(*s.Msg)
		return
	}
	if h.World.watch.Record != nil {
		h.traceSend(w.conn, s)
	}
	w.conn.send(s.Msg, s.Seq)
}

func (h *host) close(c *node.Close) {
	w := h.links[c.Link]
	delete(h.links, c.Link)
	switch {
	case w == nil || w.conn == nil:
	case c.Link.Dialled() && c.Reset:
		w.conn.fromOpen = false
		w.conn.sever(false)
	case c.Link.Dialled():
		w.conn.closeFrom(c.Flush)
	default:
		w.conn.closeTo()
	}
}

// lose reports the end of a link, unless the engine closed it itself.
func (h *host) lose(link node.Link, why string) {
	if w := h.links[link]; w != nil {
		h.watch.noteLinkEnd(w, why)
		delete(h.links, link)
		in := &node.Lost{Link: link, Broken: why == "reset", Why: why}
		if why == "refused" {
			in.Why = ""
			in.Refused = true
		}
		h.step(in)
	}
}
