package zyretest

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"runtime/pprof"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// stopTimeout is the virtual time that a program or a goroutine may take to end.
const stopTimeout = 5 * time.Minute

// run is one call of a host's program.
type run struct {
	host      *Host
	dir       string
	process   *memnet.Process
	ctx       context.Context
	cancel    context.CancelFunc
	done      chan struct{} // closed when the program has returned
	crashed   atomic.Bool   // a real process would be gone
	abandoned bool          // the program has ignored its context
}

func startRun(h *Host) *run {
	r := &run{host: h, dir: h.dir, process: h.net.Boot(), done: make(chan struct{})}
	p := &virtual.Process{
		Network: r.process,
		Seed:    fmt.Sprintln(h.lan.seed, h.name, h.starts),
		Dir:     r.dir,
		Skew:    &h.skew,
	}
	ctx, leave := p.Enter(pprof.WithLabels(h.lan.labels, pprof.Labels(hostLabel, h.name)))
	r.ctx, r.cancel = context.WithCancel(r.refuseDials(ctx))
	go func() {
		defer close(r.done)
		defer leave()
		defer r.exit()
		pprof.SetGoroutineLabels(ctx)
		if err := h.program(r.ctx, r.dir); err != nil && r.ctx.Err() == nil {
			r.fail("the program returned an error: %v", err)
		}
	}()
	return r
}

// exit cleans up after the program. It must be deferred.
func (r *run) exit() {
	if cause := recover(); cause != nil && !r.crashed.Load() {
		r.fail("the program panicked: %s", describePanic(cause))
	}
	r.process.Exit(r.cancel)
	if r.crashed.Load() {
		_ = os.RemoveAll(r.dir) // the end of the test tries again, and reports an error
	}
}

func describePanic(cause any) string { return fmt.Sprintf("%v\n%s", cause, debug.Stack()) }

func (r *run) fail(format string, args ...any) {
	l := r.host.lan
	l.watchdog.haltIfAbandoned()
	l.t.Errorf("host %s, at %s: %s", r.host, l.faultLog.now(), fmt.Sprintf(format, args...))
}

func (r *run) returned() bool { return clock.IsClosed(r.done) }

// wait waits until a program whose context has ended returns.
func (r *run) wait() {
	if r.abandoned {
		return
	}
	select {
	case <-r.done:
	case <-time.After(stopTimeout):
		r.abandoned = true
		r.fail("the program is still running %v after its context has ended: return when ctx is done", stopTimeout)
		r.process.Exit(r.cancel)
	}
}
