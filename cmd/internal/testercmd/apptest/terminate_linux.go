package apptest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/tester/netlab"
)

// wakeTimeout limits the wait for the threads of a resumed host, because a busy one never sleeps.
const wakeTimeout = 500 * time.Millisecond

// terminate sends SIGTERM to all processes of hosts, as kill(1) does.
//
// It must not suspend them first. The kernel prefers the main thread of a running process, but gives a
// pending signal to any thread that resumes. Python, for one, then does not wake its main thread, which
// is the only one that runs handlers.
func terminate(hosts ...*host) {
	for _, h := range hosts {
		h.awaitAwake()
	}
	for _, h := range hosts {
		h.current.shutdown.begin(h.processes())
	}
	var targets []int
	for _, h := range hosts {
		targets = append(targets, killTargets(h.processes())...)
	}
	for _, target := range targets {
		_ = syscall.Kill(target, syscall.SIGTERM) // It may have exited.
	}
}

// killTargets returns the arguments for kill(2) that reach each process once, oldest first. They are
// process groups, because a signal to a group also reaches a child that is just being forked.
func killTargets(ids []int) (targets []int) {
	slices.Sort(ids)
	for _, id := range ids {
		target := id
		if group, err := syscall.Getpgid(id); err == nil && group > 1 && group != syscall.Getpgrp() {
			target = -group
		}
		if !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
	}
	return targets
}

// awaitAwake waits until the threads of a host that has just been resumed have run, and are asleep again.
func (h *host) awaitAwake() {
	for time.Since(h.resumedAt) < wakeTimeout && slices.ContainsFunc(h.processes(), hasRunnableThread) {
		time.Sleep(pollInterval)
	}
}

func hasRunnableThread(id int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", id)) // The pattern is valid.
	return slices.ContainsFunc(threads, func(path string) bool {
		status, _ := os.ReadFile(path) // It may have exited.
		return bytes.Contains(status, []byte("\nState:\tR"))
	})
}

// terminateTogether is like terminate, but no program can see a peer exit before it has its own SIGTERM,
// which might make it fail. The hosts are disconnected from each other meanwhile.
func (l *lab) terminateTogether(hosts []*host) {
	ctx := context.Background() // The test may have been interrupted.
	var pairs [][2]*netlab.Host
	for _, from := range hosts {
		for _, to := range hosts {
			if from != to {
				pairs = append(pairs, [2]*netlab.Host{from.Host, to.Host})
			}
		}
	}
	// The programs must be stopped even if the network cannot be changed.
	if len(pairs) > 0 && l.network.SetCuts(ctx, iface, pairs) == nil {
		defer func() { _ = l.applyPartitions(ctx) }()
	}
	for _, h := range hosts {
		if h.isPaused {
			h.resume()
		}
	}
	terminate(hosts...)
}
