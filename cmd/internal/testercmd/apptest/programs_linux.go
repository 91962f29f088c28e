package apptest

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// The time between SIGTERM and SIGKILL.
const (
	programGracePeriod = 2 * time.Second  // at the end of the test
	stopGracePeriod    = 10 * time.Second // for the workload and a restart fault; allows for a pending request, and for saving data
)

// whileStopping ends the description of a crash after SIGTERM.
const whileStopping = " while stopping"

// stillRunning is the format of the note that a grace period has expired.
const stillRunning = "still running %v after SIGTERM; sending SIGKILL"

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
	killed := p.killed.Load()
	switch {
	case killed && e.Status.Signal() == syscall.SIGKILL:
	case p.shutdown.hasBegun():
		if code := e.Status.ExitStatus(); code == 1 || code == goPanicCode { // The last lines decide whether it is a crash.
			lifecycle.ClosedWithin(context.Background(), p.drained, drainTimeout)
		}
		if crash := p.shutdown.crashOf(e); crash != "" {
			l.fail(h, p, crash+whileStopping)
		}
	case killed && e.Orphan && !e.hasCrashSignal():
		// Its frozen parent may have been about to handle the exit code.
	case e.isFailure():
		l.fail(h, p, e.String())
	case !e.Orphan:
		lifecycle.ClosedWithin(context.Background(), p.drained, drainTimeout)
		h.output.flush()
		l.emit(Event{Type: Note, Source: h.name, Text: e.String()})
	case e.Status != 0:
		h.output.note(e.String())
	}
}

// fail reports the failure of a program or the workload after its last output, and aborts the test.
func (l *lab) fail(h *host, p *process, what string) {
	failure := fmt.Sprintf("%s %s after %.1f s", h.name, what, time.Since(l.began).Seconds())
	first := &l.programFailure
	if h == l.workload {
		first = &l.workloadFailure
	}
	first.CompareAndSwap(nil, &failure)
	p.failed.Store(true)
	lifecycle.ClosedWithin(context.Background(), p.drained, drainTimeout)
	h.output.flush()
	l.emit(Event{Type: Failed, Source: h.name, Text: what})
	l.abort()
}

// finishStop kills what remains of a host after SIGTERM, and reports a crash that a parent process has
// hidden.
func (l *lab) finishStop(h *host) {
	h.kill()
	if crash := h.current.shutdown.end(); crash != "" && !h.current.failed.Swap(true) {
		l.fail(h, h.current, crash+whileStopping)
	}
}

// noteFirstFault records whether any process of the workload is still running. Only the first call counts.
func (l *lab) noteFirstFault() {
	switch {
	case l.workload == nil || l.workloadSuccess != "":
	case clock.IsClosed(l.workload.current.reaped):
		l.workloadSuccess = "ended before the first fault, so no fault tested it"
	default:
		l.workloadSuccess = "did not fail during the faults"
	}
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
	terminate(h)
	p.stopping = make(chan struct{})
	go func() {
		code := 0
		select {
		case <-ctx.Done():
			return // stopPrograms takes over.
		case <-p.reaped:
			code = p.status.ExitStatus()
		case <-time.After(stopGracePeriod):
			h.output.note(fmt.Sprintf(stillRunning, stopGracePeriod))
		}
		l.faultMu.Lock()
		defer l.faultMu.Unlock()
		l.finishStop(h)
		const shellTerminated = signalCode + int(syscall.SIGTERM)
		if code > 0 && code != shellTerminated && !p.failed.Load() {
			h.output.note(fmt.Sprintf("ignoring exit code %d after SIGTERM", code))
		}
		close(p.stopping)
	}()
}

// haveStopped reports whether awaitStopped would return immediately.
func haveStopped(processes []*process) bool {
	return !slices.ContainsFunc(processes, func(p *process) bool { return !clock.IsClosed(p.stopping) })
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
	started := slices.DeleteFunc(slices.Clone(hosts), func(h *host) bool { return h.current == nil })
	l.terminateTogether(started)
	deadline := time.Now().Add(programGracePeriod)
	for _, h := range started {
		if !lifecycle.ClosedWithin(context.Background(), h.current.reaped, max(time.Until(deadline), pollInterval)) {
			h.output.note(fmt.Sprintf(stillRunning, programGracePeriod))
		}
	}
	for _, h := range started {
		h.freeze()
	}
	for _, h := range started {
		l.finishStop(h)
	}
}
