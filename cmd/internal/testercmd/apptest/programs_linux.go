package apptest

import (
	"context"
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

// The time between SIGTERM and SIGKILL.
const (
	programGracePeriod = 2 * time.Second  // at the end of the test
	stopGracePeriod    = 10 * time.Second // for the workload and a restart fault; allows for a pending request, and for saving data
)

// startPrograms starts the commands of hosts concurrently.
func (l *lab) startPrograms(hosts ...*host) error {
	var group errgroup.Group
	for _, h := range hosts {
		group.Go(func() error {
			onExit := func(p *process, e exit) { l.handleExit(h, p, e) }
			if _, err := h.start(h.command, h.output.onLine, onExit); err != nil {
				return fmt.Errorf("starting %s: %w", h.name, err)
			}
			return nil
		})
	}
	return group.Wait()
}

// handleExit reports an exit on a host, and aborts the test if it is a failure.
func (l *lab) handleExit(h *host, p *process, e exit) {
	killed := p.killed.Load() && (e.Orphan || p.wasKilled())
	if killed || p.terminated.Load() {
		return
	}
	if e.Orphan && !e.isFailure() {
		if e.Status != 0 {
			h.output.note(e.String())
		}
		return
	}
	event := Event{Type: Note, Source: h.name, Text: e.String()}
	if e.isFailure() {
		event.Type = Failed
		failure := fmt.Sprintf("%s %s after %.1f s", h.name, e, time.Since(l.began).Seconds())
		first := &l.programFailure
		if h == l.workload {
			first = &l.workloadFailure
		}
		first.CompareAndSwap(nil, &failure)
		defer l.abort()
	}
	closesWithin(p.drained, drainTimeout)
	h.output.flush()
	l.emit(event)
}

// stopWorkload stops the workload and waits for all its processes, so that the check sees complete
// files.
func (l *lab) stopWorkload(ctx context.Context) error {
	l.emit(Event{Type: Note, Text: "stopping the workload"})
	l.stopHost(ctx, l.workload)
	close(l.faultsOver)
	return awaitStopped(ctx, []*process{l.workload.current})
}

// stopHost sends SIGTERM to the processes of a host, and kills those that remain after stopGracePeriod.
// It does not wait for them, so that other faults begin and end on time.
func (l *lab) stopHost(ctx context.Context, h *host) {
	p := h.current
	h.terminate()
	p.stopping = make(chan struct{})
	go func() {
		select {
		case <-ctx.Done():
			return // stopPrograms takes over.
		case <-p.reaped:
			const shellTerminated = 128 + int(syscall.SIGTERM)
			if code := p.status.ExitStatus(); code > 0 && code != shellTerminated {
				h.output.note(fmt.Sprintf("ignoring exit code %d after SIGTERM", code))
			}
		case <-time.After(stopGracePeriod):
			h.output.note(fmt.Sprintf("still running %v after SIGTERM; sending SIGKILL", stopGracePeriod))
		}
		l.faultMu.Lock()
		defer l.faultMu.Unlock()
		h.kill()
		close(p.stopping)
	}()
}

// haveStopped reports whether awaitStopped would return immediately.
func haveStopped(processes []*process) bool {
	for _, p := range processes {
		select {
		case <-p.stopping:
		default:
			return false
		}
	}
	return true
}

// awaitStopped waits for processes for which stopHost has been called.
func awaitStopped(ctx context.Context, processes []*process) error {
	for _, p := range processes {
		select {
		case <-p.stopping:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// stopPrograms stops all processes of hosts, and emits their remaining output.
func (l *lab) stopPrograms(hosts []*host) {
	l.emit(Event{Type: Note, Text: "stopping the programs"})
	// A program may fail as soon as one of its peers stops, so excuse all of them first.
	var started []*host
	for _, h := range hosts {
		if h.current != nil {
			h.current.terminated.Store(true)
			started = append(started, h)
		}
	}
	for _, h := range started {
		h.terminate()
	}
	deadline := time.Now().Add(programGracePeriod)
	for _, h := range started {
		closesWithin(h.current.reaped, time.Until(deadline))
		h.kill()
	}
}
