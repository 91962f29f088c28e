package apptest

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// causeFaults executes the schedule, and returns at the end of the duration with all faults healed.
func (l *lab) causeFaults(ctx context.Context) error {
	var delay time.Duration // On a busy host, a slow step postpones the later ones, so that no fault is shortened.
	var lastStart time.Time // of a restarted program
	for _, s := range steps(schedule(&l.Config)) {
		if err := lifecycle.Pause(ctx, time.Until(l.began.Add(s.at+delay))); err != nil {
			return err
		}
		began := time.Now()
		if err := l.applyStep(ctx, s); err != nil {
			return fmt.Errorf("fault %s: %w", s.fault.kind, err)
		}
		if time.Since(began) > punctualStep {
			delay += time.Since(began)
		}
		if time.Since(began) > lateStep {
			l.emit(Event{Type: Note, Text: fmt.Sprintf("the faults are %.1f s late: the computer or the reader of this output is slow", delay.Seconds())})
		}
		if s.ends && s.fault.kind == Kill {
			lastStart = time.Now()
		}
	}
	return lifecycle.Pause(ctx, max(time.Until(l.began.Add(l.Duration+delay)), time.Until(lastStart.Add(minRestartedRunTime))))
}

const (
	// A step that takes longer than punctualStep delays the schedule. Beyond lateStep, the user is
	// warned.
	punctualStep = 200 * time.Millisecond
	lateStep     = 2 * time.Second
	// minRestartedRunTime is how long a restarted program runs at least before the check, so that it can fail.
	minRestartedRunTime = 3 * time.Second
)

// applyStep adds a step to the timeline and performs it.
func (l *lab) applyStep(ctx context.Context, s step) error {
	f := s.fault
	victim := l.hosts[f.hosts[0]-1]
	begins, ends := f.describe()
	if s.ends {
		l.emit(Event{Type: Healed, Kind: f.kind, Hosts: f.hosts, Text: ends})
		return l.heal(ctx, f, victim)
	}
	l.emit(Event{Type: Fault, Kind: f.kind, Hosts: f.hosts, Text: begins})
	return l.cause(ctx, f, victim)
}

func (l *lab) cause(ctx context.Context, f *fault, victim *host) error {
	switch f.kind {
	case Split:
		return l.network.Split(ctx, iface, l.side(f.hosts), l.side(f.others))
	case Cut:
		return l.hosts[f.hosts[1]-1].CutFrom(ctx, iface, victim.Host, iface)
	case Loss:
		return l.network.Lose(ctx, f.percent*10)
	case Slow:
		return victim.Throttle(ctx, iface, f.kbits*1000)
	case Freeze:
		victim.freeze()
	case Kill:
		victim.kill()
		l.outputs[victim.number-1].flush()
	case Address:
		return victim.move(ctx)
	}
	return nil
}

func (l *lab) heal(ctx context.Context, f *fault, victim *host) (err error) {
	switch f.kind {
	case Split, Cut, Loss:
		err = l.network.MendAll(ctx) // these never overlap
	case Slow:
		err = victim.Throttle(ctx, iface, 0)
	case Freeze:
		victim.thaw()
	case Kill:
		err = l.startProgram(victim)
	}
	return err
}

func (l *lab) side(numbers []int) []*netlab.Host {
	var hosts []*netlab.Host
	for _, n := range numbers {
		hosts = append(hosts, l.hosts[n-1].Host)
	}
	return hosts
}
