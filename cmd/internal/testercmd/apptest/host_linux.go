package apptest

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

const gateway = "10.77.0.254" // not assigned to any host

const (
	pollInterval = 10 * time.Millisecond
	killTimeout  = 10 * time.Second       // limits the wait for killed processes
	drainTimeout = 200 * time.Millisecond // limits the wait for output, because children may keep the pipe open
)

// A host is a virtual host of the test. Its processes are those in its network namespace.
type host struct {
	*netlab.Host
	name         string
	number       int
	moves        int    // the number of address faults so far
	offset       int    // the distance of its current address from the original one
	namespace    string // the target of /proc/PID/ns/net for its processes
	command      []string
	dir          string
	env          []string
	unprivileged bool
	output       *throttle
	disk         *hostDisk    // nil unless the test may use power faults
	current      *process     // the most recently started process, or nil
	isPaused     bool         // a freeze fault is active
	resumedAt    time.Time    // when the latest freeze fault ended
	lost         []connection // those that the latest power fault has dropped
}

// newHost adds a host to a network.
func newHost(ctx context.Context, lab *netlab.Lab, lan *netlab.Bridge, number int) (h *host, err error) {
	h = &host{number: number}
	h.Host, err = lab.Host(ctx)
	if err != nil {
		return nil, err
	}
	h.OnlyIPv4()
	if err := h.Plug(ctx, iface, lan, h.address()); err != nil {
		return nil, err
	}
	h.namespace, err = h.tool(ctx, "readlink", "/proc/self/ns/net")
	if err != nil {
		return nil, err
	}
	return h, h.addRoute(ctx)
}

func (h *host) address() netip.Prefix {
	return netip.PrefixFrom(hostAddress(h.number, h.offset), 24)
}

// addRoute adds a default route, which some programs need to find their interface or to broadcast.
func (h *host) addRoute(ctx context.Context) error {
	_, err := h.tool(ctx, "ip", "route", "replace", "default", "via", gateway, "dev", iface)
	return err
}

// nextOffset returns the offset for the host's next address fault.
func (h *host) nextOffset() int {
	offset := (1 + h.moves%spareAddresses) * addressStep
	h.moves++
	return offset
}

// tool runs a system utility on the host and returns its output.
func (h *host) tool(ctx context.Context, name string, args ...string) (string, error) {
	out, err := h.Command(ctx, name, args...).CombinedOutput()
	out = bytes.TrimSpace(out)
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, out)
	}
	return string(out), nil
}

// processes returns the IDs of the host's processes, except for the supervisor. The command is included
// even if it has moved to another network namespace.
func (h *host) processes() []int {
	entries, _ := os.ReadDir("/proc") // A partial result is still useful.
	var ids []int
	for _, entry := range entries {
		id, err := strconv.Atoi(entry.Name())
		if err != nil || id == h.current.supervisor {
			continue
		}
		namespace, _ := os.Readlink(filepath.Join("/proc", entry.Name(), "ns/net"))
		if namespace == h.namespace || h.current.isRunningAs(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// signal sends a signal to the processes of the host, and returns their IDs.
func (h *host) signal(sig syscall.Signal) []int {
	ids := h.processes()
	for _, id := range ids {
		_ = syscall.Kill(id, sig) // It may have exited.
	}
	return ids
}

// freeze stops all processes of the host. It repeats until it finds no new ones, because they may be
// forking.
func (h *host) freeze() {
	stopped := map[int]bool{}
	for known := -1; known < len(stopped); {
		known = len(stopped)
		for _, id := range h.signal(syscall.SIGSTOP) {
			stopped[id] = true
		}
	}
}

// resume continues the processes that freeze stopped.
func (h *host) resume() {
	h.signal(syscall.SIGCONT)
	h.isPaused = false
	h.resumedAt = time.Now()
}

// kill kills all processes of the host, and emits their remaining output. It freezes them first, so that
// none can react to the death of another, as in a power failure. It also waits until they are reaped,
// because a restarted server may check whether the process in its PID file still exists.
func (h *host) kill() {
	h.freeze()
	h.current.killed.Store(true)
	for deadline := time.Now().Add(killTimeout); time.Now().Before(deadline); {
		remaining := h.signal(syscall.SIGKILL)
		if lifecycle.ClosedWithin(context.Background(), h.current.reaped, pollInterval) && len(remaining) == 0 {
			break
		}
	}
	lifecycle.ClosedWithin(context.Background(), h.current.drained, killTimeout)
	h.output.flush()
}
