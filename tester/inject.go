package tester

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
)

// inject causes a fault.
func (w *World) inject(f *Fault) {
	if f.A >= len(w.hosts) || f.B >= len(w.hosts) {
		return
	}
	w.report.Faults[f.Kind]++
	w.injected = append(w.injected, Fault{At: w.since(), Kind: f.Kind, A: f.A, B: f.B, For: f.For, X: f.X})
	w.record(&history.Record{Kind: history.Fault, Node: w.hosts[f.A].id, Life: w.hosts[f.A].life, Text: f.String()})
	a, b := w.hosts[f.A], w.hosts[f.B]
	end := w.now.Add(f.For).Min(epoch.Add(w.sc.Span))
	switch f.Kind {
	case Cut, HalfOpen, Stall:
		w.breakConn(f, a, b, end)
	case Crash, Stop, Unplug:
		a.endNode(f)
	case Sleep:
		a.slept += max(0, end.Sub(max(w.now, a.asleepUntil)))
		a.asleepUntil = max(a.asleepUntil, end)
	case Suspend:
		a.suspend(end)
	case Slow:
		a.slowUntil = max(a.slowUntil, end)
		a.cost = time.Duration(1+f.X%4) * time.Millisecond
		if other, isForeign := a.protocol.(*foreign); isForeign {
			other.reader.perMessage = 100 * a.cost
			other.reader.until = a.slowUntil - mono.Time(a.skew)
		}
	case Busy:
		if a.alive && a.talkerApp.reading {
			a.talkerApp.stopReading(end)
		}
	case Dark:
		w.blockPackets(a, b, end)
		w.blockPackets(b, a, end)
	case OneWay:
		w.blockPackets(a, b, end)
	case Island:
		for i, h := range w.hosts {
			for j, o := range w.hosts {
				if f.X>>(i%64)&1 != f.X>>(j%64)&1 {
					w.blockPackets(h, o, end)
				}
			}
		}
	case Deafness:
		w.loss = 1
		w.at(end, nil, func() { w.loss = w.sc.Air.Loss })
	case Refuse:
		a.refuseUntil = max(a.refuseUntil, end)
	case Address:
		w.readdress(a)
	default:
		w.attack(f, a, b)
	}
}

func (w *World) blockPackets(from, to *host, until mono.Time) {
	if from.addr != to.addr {
		w.blockedUntil[from.n][to.n] = max(w.blockedUntil[from.n][to.n], until)
	}
}

// breakConn breaks the latest connection from a to b.
func (w *World) breakConn(f *Fault, a, b *host, end mono.Time) {
	for i := len(a.conns) - 1; i >= 0; i-- {
		c := a.conns[i]
		if c.from != a || c.to != b || !c.fromOpen || !c.toOpen || c.in == 0 {
			continue
		}
		switch f.Kind {
		case Stall:
			c.stalledUntil = max(c.stalledUntil, end)
		default:
			c.sever(f.Kind == HalfOpen)
		}
		return
	}
}

// endNode ends the node of a host, and restarts it later.
func (h *host) endNode(f *Fault) {
	switch {
	case f.Kind == Unplug:
		for _, o := range h.hosts {
			if o.spec.Machine == h.spec.Machine {
				o.unplug()
			}
		}
	case !h.alive:
		return
	case f.Kind == Crash:
		h.die(history.Crashed, "crash")
	case h.isBlocked():
		return
	default:
		h.stop()
	}
	h.at(h.now.Add(f.For), nil, func() { h.restart(f.X) })
}

// stop stops the node gracefully.
func (h *host) stop() {
	h.talkerApp.quiet = true
	h.talkerApp.isLeaving = true
	_ = h.do(&node.StopNode{})
	h.awaitStop(h.now.Add(2 * flushTimeout))
}

// isStopping reports whether the node still has messages to flush, or a timer pending.
func (h *host) isStopping() bool {
	flushing := slices.ContainsFunc(h.conns, func(c *conn) bool {
		return c.from == h && !c.dead && !c.silentlyDead && c.queue.len()+c.flight.len() > 0
	})
	return flushing || h.protocol.Next() != mono.Never
}

// awaitStop ends the process when its mailboxes are empty, as Close does, or at giveUp.
func (h *host) awaitStop(giveUp mono.Time) {
	if h.now < giveUp && h.isStopping() {
		h.at(h.now.Add(5*time.Millisecond), h, func() { h.awaitStop(giveUp) })
		return
	}
	h.die(history.Closed, "stop")
}

// restart starts a node again, with the same or a new ID. After a loss of power, all
// nodes of the machine start together.
func (h *host) restart(x uint64) {
	if h.alive {
		return
	}
	if h.off {
		for _, o := range h.hosts {
			if o.spec.Machine == h.spec.Machine {
				o.off = false
				o.at(o.now, nil, o.start)
			}
		}
		return
	}
	if x&1 == 1 {
		h.newID()
	}
	if !h.sc.static() {
		switch x >> 1 & 3 {
		case 1:
			h.port = h.freshPort()
		case 2:
			h.takeEndpoint(int(x >> 8 % uint64(len(h.hosts))))
		}
	}
	h.start()
}

// freshPort returns a port that no node has had.
func (w *World) freshPort() uint16 {
	w.ports++
	return uint16(50000 + w.ports)
}

// takeEndpoint takes the address and port of another node, if that one is down.
func (h *host) takeEndpoint(n int) {
	n %= len(h.hosts)
	if o := h.hosts[n]; o != h && !o.alive && !o.off && h.listener(o.inbox()) == nil {
		h.addr = o.addr
		h.port = o.port
		o.port = h.freshPort()
	}
}

// suspend puts the machine to sleep, with its clock. When it wakes up, its node is told
// first.
func (h *host) suspend(until mono.Time) {
	if !h.alive || h.asleepUntil > h.now {
		return
	}
	h.suspended = true
	h.asleepUntil = until
	slept, run := until.Sub(h.now), h.run
	h.at(until, nil, func() {
		if h.run == run {
			h.suspended = false
			h.skew += slept
			h.watch.disturbed = true
			h.woke()
		}
	})
}

// woke notifies the node that its machine was suspended. That comes before any other input, but is
// delayed while the process itself is paused.
func (h *host) woke() {
	if h.asleepUntil <= h.now {
		h.step(&node.Woke{})
		return
	}
	if len(h.postponed) == 0 {
		h.wakeAt(h.asleepUntil)
	}
	first := simEvent{at: h.now, host: h, run: h.run, do: func() { h.step(&node.Woke{}) }}
	h.postponed = append([]simEvent{first}, h.postponed...)
}

// readdress changes the address of a machine. Its node is told later.
func (w *World) readdress(a *host) {
	if w.sc.static() || slices.ContainsFunc(w.hosts, func(h *host) bool {
		return h.addr == a.addr && h.spec.Kind != Ours
	}) {
		return
	}
	w.addrs++
	old, addr := a.addr, machineAddr(300+w.addrs)
	for _, h := range w.hosts {
		if h.addr != old {
			continue
		}
		h.addr = addr
		if h.alive {
			h.at(w.now.Add(between(w.rng, 0, time.Second)), h, h.addressed)
		}
	}
}

// endFaults ends all faults, and restarts the nodes that are down.
func (w *World) endFaults() {
	w.loss = 0
	w.record(&history.Record{Kind: history.Fault, Text: fmt.Sprintf("%s the faults are over", w.since())})
	for _, h := range w.hosts {
		h.refuseUntil = 0
		h.slowUntil = 0
		h.off = false
		clear(h.greets)
		switch {
		case !h.alive:
		case h.talkerApp.isLeaving:
			h.die(history.Closed, "stop")
		default:
			h.talkerApp.startReading()
		}
		h.start()
	}
}
