package apptest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// injectFaults executes the schedule, and returns at the end of the duration with all faults healed.
func (l *lab) injectFaults(ctx context.Context) error {
	origin := time.Now()
	var delay time.Duration // On a busy host, a slow step postpones the later ones, so that no fault is shortened.
	var lastStart time.Time // of a restarted program
	for _, s := range steps(l.effectivePlan().Faults) {
		if err := lifecycle.Pause(ctx, time.Until(origin.Add(s.at+delay))); err != nil {
			return err
		}
		began := time.Now()
		if err := l.applyStep(ctx, s); err != nil {
			return fmt.Errorf("fault %s: %w", s.fault.Kind, err)
		}
		if time.Since(began) > slowStep {
			delay += time.Since(began)
		}
		if time.Since(began) > verySlowStep {
			l.emit(Event{Type: Note, Text: fmt.Sprintf("the faults are %.1f s behind schedule: a program is slow to stop, the machine is overloaded, or this output is not being read fast enough", delay.Seconds())})
		}
		if s.ends && s.fault.Kind.stopsProgram() {
			lastStart = time.Now()
		}
	}
	return lifecycle.Pause(ctx, max(time.Until(origin.Add(l.Duration+delay)), time.Until(lastStart.Add(minRestartedRunTime))))
}

const (
	// A step that takes longer than slowStep delays the schedule. Beyond verySlowStep, the user is
	// warned.
	slowStep     = 200 * time.Millisecond
	verySlowStep = 2 * time.Second
	// minRestartedRunTime is how long a restarted program runs at least before the check, so that it can fail.
	minRestartedRunTime = 3 * time.Second
)

// applyStep adds a step to the timeline and performs it.
func (l *lab) applyStep(ctx context.Context, s step) error {
	f := s.fault
	begins, ends := f.describe()
	if s.ends {
		if f.Kind == Restart {
			if err := forEach(l.hostsByNumber(f.Hosts), func(h *host) error { return h.awaitStop(ctx) }); err != nil {
				return err
			}
		}
		l.emit(Event{Type: Healed, Kind: f.Kind, Hosts: f.Hosts, Text: ends})
		return l.heal(ctx, f)
	}
	l.emit(Event{Type: Fault, Kind: f.Kind, Hosts: f.Hosts, Text: begins})
	return l.inject(ctx, f)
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
			h.stop(ctx)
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
