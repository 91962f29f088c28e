package zyretest

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
)

// A Program is the main function of a simulated host. It must start its nodes with ctx or a context
// derived from it, keep its files in dir, and return when ctx is canceled. It may return nil
// earlier. Returning an error fails the test, unless ctx has been canceled.
type Program func(ctx context.Context, dir string) error

// A Host is a simulated machine with one address and one program.
type Host struct {
	lan     *LAN
	name    string
	net     *memnet.Host
	program Program
	dir     string
	skew    atomic.Int64 // nanoseconds by which the wall clock is ahead
	starts  int
	run     *run // the most recent run
}

// Host adds a host, starts its program, and returns once the program first blocks. Programs can use
// the name as a host name in endpoints, as in tcp://name:5000. Hosts are assigned the addresses
// 10.0.0.1, 10.0.0.2 and so on.
func (l *LAN) Host(name string, program Program) *Host {
	l.t.Helper()
	taken := slices.ContainsFunc(l.hosts, func(h *Host) bool { return strings.EqualFold(h.name, name) })
	if name == "" || taken {
		l.t.Fatalf("zyretest: host %q: expected a unique, non-empty name", name)
	}
	if program == nil {
		l.t.Fatalf("zyretest: host %s: expected a program, not nil", name)
	}
	h := &Host{lan: l, name: name, net: l.net.Add(name), program: program, dir: l.newDir()}
	h.Start()
	l.hosts = append(l.hosts, h)
	return h
}

func (l *LAN) newDir() string {
	dir, err := os.MkdirTemp(l.dir, "")
	if err != nil {
		l.t.Fatalf("zyretest: cannot create a directory for a host: %v", err)
	}
	return dir
}

// String returns the name of the host.
func (h *Host) String() string { return h.name }

func (h *Host) running() bool { return h.run != nil && h.run.ctx.Err() == nil }

// Start restarts the program unless it is running, and returns once the program first blocks. The host
// keeps its address, clock and files, but the directory passed to the [Program] can have a different
// path.
func (h *Host) Start() {
	l := h.lan
	// Programs that began at the same instant would race at each of their timers.
	time.Sleep(time.Duration(1 + l.rng.Int64N(int64(time.Millisecond))))
	if h.running() {
		return
	}
	l.note("start %s", h)
	h.starts++
	h.run = startRun(h)
	l.runs = append(slices.DeleteFunc(l.runs, (*run).returned), h.run)
	synctest.Wait()
	l.checkSockets(h)
}

// Stop cancels the program's context, and waits for it to return. The test fails if that takes five
// minutes of virtual time.
func (h *Host) Stop() {
	h.lan.note("stop %s", h)
	if h.running() {
		h.run.cancel()
		h.run.wait()
	}
}

// Kill terminates the program like SIGKILL: its connections close without a goodbye, and its ports
// refuse connections. The next run sees the files as they are at this moment.
//
// Because goroutines cannot be killed, the program's context is canceled and its deferred code still
// runs, but that code has no network, and its file changes are discarded. Kill does not wait for that
// code, and ignores any panic in it.
func (h *Host) Kill() { h.crash("kill", h.run.process.Exit) }

// PowerOff is like Kill, but the host does not respond at all until [Host.Start] is called. After the
// restart, peers find that their old connections have been reset.
func (h *Host) PowerOff() { h.crash("power off", h.run.process.PowerOff) }

func (h *Host) crash(what string, end func(stop func())) {
	synctest.Wait()
	h.lan.note("%s %s", what, h)
	if h.running() {
		dir := h.lan.newDir()
		if err := copyDir(dir, h.dir); err != nil {
			h.lan.t.Fatalf("zyretest: cannot copy the files of host %s: %v", h, err)
		}
		h.dir = dir
		h.run.crashed.Store(true)
	}
	end(h.run.cancel)
	synctest.Wait()
}

// BlockIncoming turns the host's firewall on or off. While it is on, the host silently drops
// connection requests from other hosts, so their dials hang. Established connections, outgoing
// connections and datagrams still work.
//
// The setting survives restarts, Heal and Chaos. To block connections from the start, call it
// immediately after LAN.Host.
func (h *Host) BlockIncoming(block bool) {
	h.lan.note("block incoming connections to %s: %t", h, block)
	h.net.BlockIncoming(block)
}

// Isolate turns client isolation on or off for the host, as a Wi-Fi access point does. No packet
// passes between two isolated hosts, as in a Partition, but both reach every host that is not
// isolated.
//
// The setting survives restarts, Heal and Chaos. To isolate the host from the start, call it
// immediately after LAN.Host.
func (h *Host) Isolate(isolated bool) {
	h.lan.note("isolate %s: %t", h, isolated)
	h.net.Isolate(isolated)
}

// SetClock sets the host's wall clock, which this library uses for map timestamps, letter expiry
// and log records. The clock keeps running from that time, even across restarts. It does not affect
// timers, file times, or the program's own calls of time.Now. The year must be between 1900 and
// 2200.
//
// To boot a host with a wrong clock, call PowerOff, SetClock and Start. For the first boot, begin
// the program with a sleep, and call SetClock while it sleeps.
func (h *Host) SetClock(now time.Time) {
	h.lan.t.Helper()
	if now.Year() < 1900 || now.Year() > 2200 {
		h.lan.t.Fatalf("zyretest: clock of host %s: %v: expected a year from 1900 to 2200", h, now)
	}
	synctest.Wait()
	h.lan.note("set the clock of %s to %s", h, now.UTC().Format(time.RFC3339))
	h.skew.Store(int64(time.Until(now)))
}
