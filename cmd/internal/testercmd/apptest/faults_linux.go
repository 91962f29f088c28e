package apptest

import (
	"context"
	"slices"

	"github.com/zyremesh/go-zyre/tester/netlab"
)

// applyStep adds a step to the timeline and performs it.
func (l *lab) applyStep(ctx context.Context, s step) error {
	f := s.fault
	begins, ends := f.describe()
	event := Event{Type: Fault, Kind: f.Kind, Hosts: f.Hosts, Text: begins}
	perform := l.inject
	if s.ends {
		event.Type = Healed
		event.Text = ends
		perform = l.heal
	}
	l.emit(event)
	l.faultMu.Lock()
	defer l.faultMu.Unlock()
	return perform(ctx, f)
}

// stopping returns the processes that a restart fault has asked to stop. f must be active.
func (l *lab) stopping(f *fault) []*process {
	if f.Kind != Restart {
		return nil
	}
	var processes []*process
	for _, h := range l.hostsByNumber(f.Hosts) {
		processes = append(processes, h.current)
	}
	return processes
}

func (l *lab) inject(ctx context.Context, f *fault) error {
	targets := l.hostsByNumber(f.Hosts)
	switch f.Kind {
	case Split, Cut:
		l.partitions = append(l.partitions, f)
		return l.applyPartitions(ctx)
	case Loss:
		return l.network.Lose(ctx, f.Percent*10)
	case Slow:
		return forEach(targets, func(h *host) error { return h.Throttle(ctx, iface, f.Kbits*1000) })
	case Delay:
		return forEach(targets, func(h *host) error { return h.Delay(iface, f.Latency, f.Jitter) })
	case Address:
		return forEach(targets, func(h *host) error { return l.changeAddress(ctx, h, h.nextOffset()) })
	case Reset:
		return forEach(targets, func(h *host) error { return h.resetConnections(ctx) })
	case Restart:
		for _, h := range targets {
			l.stopHost(ctx, h)
		}
		return nil
	}
	// A kill also freezes all its targets first, so that none sees another one die.
	for _, h := range targets {
		h.freeze()
	}
	if f.Kind.stopsProgram() {
		for _, h := range targets {
			h.kill()
		}
	}
	if f.Kind == Power {
		return forEach(targets, func(h *host) error { return h.disk.cutPower() })
	}
	return nil
}

func (l *lab) heal(ctx context.Context, f *fault) error {
	targets := l.hostsByNumber(f.Hosts)
	switch f.Kind {
	case Split, Cut:
		l.partitions = slices.DeleteFunc(l.partitions, func(active *fault) bool { return active == f })
		return l.applyPartitions(ctx)
	case Loss:
		return l.network.Lose(ctx, 0)
	case Slow:
		return forEach(targets, func(h *host) error { return h.Throttle(ctx, iface, 0) })
	case Delay:
		return forEach(targets, func(h *host) error { return h.Delay(iface, 0, 0) })
	case Address:
		return forEach(targets, func(h *host) error { return l.changeAddress(ctx, h, 0) })
	case Kill, Restart, Power:
		return l.startPrograms(targets...)
	case Freeze:
		for _, h := range targets {
			h.resume()
		}
	}
	return nil
}

// applyPartitions blocks exactly the paths that the active splits and cuts cover.
func (l *lab) applyPartitions(ctx context.Context) error {
	var pairs [][2]*netlab.Host
	block := func(from, to int) {
		pairs = append(pairs, [2]*netlab.Host{l.hosts[from-1].Host, l.hosts[to-1].Host})
	}
	for _, f := range l.partitions {
		if f.Kind == Cut {
			block(f.Hosts[0], f.Hosts[1])
			continue
		}
		for _, a := range f.Hosts {
			for _, b := range f.Others {
				block(a, b)
				block(b, a)
			}
		}
	}
	return l.network.SetCuts(ctx, iface, pairs)
}

// changeAddress moves a host and its name to the address at an offset from its original one.
func (l *lab) changeAddress(ctx context.Context, h *host, offset int) error {
	old := h.address()
	h.offset = offset
	if err := h.Renumber(ctx, iface, old, h.address()); err != nil {
		return err
	}
	if err := h.addRoute(ctx); err != nil {
		return err
	}
	l.emit(Event{Type: Note, Source: h.name, Text: "the address is now " + h.address().Addr().String()})
	return updateNames(l.hosts)
}

func (l *lab) hostsByNumber(numbers []int) []*host {
	var hosts []*host
	for _, n := range numbers {
		hosts = append(hosts, l.hosts[n-1])
	}
	return hosts
}

func forEach(hosts []*host, do func(*host) error) error {
	for _, h := range hosts {
		if err := do(h); err != nil {
			return err
		}
	}
	return nil
}
