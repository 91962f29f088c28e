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
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/tester/netlab"
)

// Host I has the address 10.77.0.I. Each move adds addressStep, and the fourth returns to it.
const (
	addressStep  = 50
	addressCount = 4
	gateway      = "10.77.0.254" // no host has it
)

const (
	pollInterval = 10 * time.Millisecond
	killTimeout  = 10 * time.Second       // limits the wait for killed processes
	drainTimeout = 200 * time.Millisecond // limits the wait for output, because children may keep the pipe open
)

// A host is a virtual host of the test. Its processes are those in its network namespace.
type host struct {
	*netlab.Host
	number    int
	moves     int    // how often its address has changed
	namespace string // the target of /proc/PID/ns/net for its processes
	dir       string
	env       []string
	last      *process // the most recently started process, or nil
}

// newHost adds a host to a network.
func newHost(ctx context.Context, lab *netlab.Lab, lan *netlab.Bridge, number int) (h *host, err error) {
	h = &host{number: number}
	if h.Host, err = lab.Host(ctx); err != nil {
		return nil, err
	}
	h.OnlyIPv4()
	if err := h.Plug(ctx, iface, lan, h.address()); err != nil {
		return nil, err
	}
	if h.namespace, err = h.tool(ctx, "readlink", "/proc/self/ns/net"); err != nil {
		return nil, err
	}
	return h, h.addRoute(ctx)
}

func (h *host) address() netip.Prefix {
	last := h.number + h.moves%addressCount*addressStep
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 77, 0, byte(last)}), 24)
}

// addRoute adds a default route, which some programs need to find their interface or to broadcast.
func (h *host) addRoute(ctx context.Context) error {
	_, err := h.tool(ctx, "ip", "route", "replace", "default", "via", gateway, "dev", iface)
	return err
}

// move gives the host its next address.
func (h *host) move(ctx context.Context) error {
	old := h.address()
	h.moves++
	if err := h.Renumber(ctx, iface, old, h.address()); err != nil {
		return err
	}
	return h.addRoute(ctx)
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

// A process is one run of the program or of the check.
type process struct {
	*os.Process
	killed  atomic.Bool        // the tester has sent SIGKILL
	status  syscall.WaitStatus // set before exited is closed
	exited  chan struct{}
	drained chan struct{} // closed at the end of the output
}

// start starts a command, and calls onLine for each line of its standard output and error.
func (h *host) start(command []string, onLine func(line []byte)) (*process, error) {
	ours, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	cmd := h.Command(context.Background(), command[0], command[1:]...)
	cmd.Dir = h.dir
	cmd.Env = h.env
	cmd.Stdout = theirs
	cmd.Stderr = theirs
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // "kill 0" in a script stays on its host
	if err := cmd.Start(); err != nil {
		_ = ours.Close()
		return nil, err
	}
	p := &process{Process: cmd.Process, exited: make(chan struct{}), drained: make(chan struct{})}
	go func() {
		defer close(p.drained)
		defer ours.Close()
		readLines(ours, onLine)
	}()
	go func() {
		defer close(p.exited)
		_ = cmd.Wait() // the status says the same
		p.status = cmd.ProcessState.Sys().(syscall.WaitStatus)
	}()
	h.last = p
	return p, nil
}

// awaitOutput waits until the output has ended, or for at most limit.
func (p *process) awaitOutput(limit time.Duration) {
	select {
	case <-p.drained:
	case <-time.After(limit):
	}
}

// wasKilled reports whether the tester killed the process, which must have exited.
func (p *process) wasKilled() bool { return p.killed.Load() && p.status.Signal() == syscall.SIGKILL }

func describeEnd(status syscall.WaitStatus) string {
	if status.Signaled() {
		return "signal " + unix.SignalName(status.Signal())
	}
	return fmt.Sprintf("exit code %d", status.ExitStatus())
}

// processes returns the IDs of the processes of the host.
func (h *host) processes() []int {
	entries, _ := os.ReadDir("/proc") // what it has read before an error is still useful
	var ids []int
	for _, entry := range entries {
		id, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if namespace, _ := os.Readlink(filepath.Join("/proc", entry.Name(), "ns/net")); namespace == h.namespace {
			ids = append(ids, id)
		}
	}
	return ids
}

// signal sends a signal to the processes of the host, and returns their IDs.
func (h *host) signal(sig syscall.Signal) []int {
	ids := h.processes()
	for _, id := range ids {
		_ = syscall.Kill(id, sig) // it may have ended
	}
	return ids
}

// freeze stops all processes of the host. It repeats until it finds no new ones, because they may be
// forking.
func (h *host) freeze() {
	if h.last != nil {
		_ = h.last.Signal(syscall.SIGSTOP) // it may have ended, or not have entered the namespace yet
	}
	stopped := map[int]bool{}
	for known := -1; known < len(stopped); {
		known = len(stopped)
		for _, id := range h.signal(syscall.SIGSTOP) {
			stopped[id] = true
		}
	}
}

// thaw resumes the processes that freeze stopped.
func (h *host) thaw() {
	h.signal(syscall.SIGCONT)
	if h.last != nil {
		_ = h.last.Signal(syscall.SIGCONT) // as in freeze
	}
}

// kill kills all processes of the host, and waits for their output. It freezes them first, so that
// none can react to the death of another, as in a power failure.
func (h *host) kill() {
	if h.last == nil {
		return
	}
	h.freeze()
	h.last.killed.Store(true)
	_ = h.last.Kill() // it may have ended
	for late := time.Now().Add(killTimeout); len(h.signal(syscall.SIGKILL)) > 0 && time.Now().Before(late); {
		time.Sleep(pollInterval)
	}
	h.last.awaitOutput(killTimeout)
}
