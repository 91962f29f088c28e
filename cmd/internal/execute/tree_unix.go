//go:build unix

package execute

import (
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// A tree is a command's process and all its descendants.
type tree struct {
	exited chan struct{} // closed when the command's own process has exited
	result error         // valid once exited is closed
	empty  chan struct{} // closed when no process is left

	signaled bool // valid once exited is closed; see Command.Signaled

	sharedGroup int // zyre's process group, if the command is in it

	mu            sync.Mutex
	guard         *guardProcess  // guarded by mu; nil once the guard may be reused for another command
	members       processSet     // guarded by mu
	pendingSignal syscall.Signal // guarded by mu; arrived before the command started
	started       bool           // guarded by mu
	terminated    bool           // guarded by mu; SIGTERM was sent
	killed        bool           // guarded by mu; the guard was told to exit
}

// newTree returns the tree for a request that was sent to a guard.
func newTree(pool *guardPool, r *guardProcess, o request) *tree {
	t := &tree{exited: make(chan struct{}), empty: make(chan struct{}), guard: r, sharedGroup: o.Group}
	t.members.rootPID = r.process.Process.Pid
	if !guardIsSubreaper {
		t.members.mark = r.mark
	}
	go t.follow(pool, r, o)
	return t
}

// follow reads the guard's responses, and finally returns the guard to the pool or shuts it down.
func (t *tree) follow(pool *guardPool, r *guardProcess, o request) {
	last, isAlive := <-r.responses
	if last.Group != 0 {
		t.begin(last.Group)
		defer t.members.lineage.stop() // Only begin sets the field.
		last, isAlive = <-r.responses
	}
	t.result = resultOf(last, o)
	t.signaled = last.Signaled
	if !isAlive {
		t.result = ErrGuardDied
	}
	if last.Left {
		close(t.exited)
		_, isAlive = <-r.responses
	}
	switch {
	case !isAlive:
		t.retire(r)
	case t.release() && !last.Overdue:
		pool.keep(r)
	default:
		_ = r.shutDown() // It has no processes.
	}
	close(t.empty)
	if !clock.IsClosed(t.exited) {
		close(t.exited)
	}
}

func resultOf(r response, o request) error {
	switch {
	case r.Overdue:
		return ErrOverdue
	case r.Errno != 0:
		return &StartError{explainStart(r.Errno, string(o.Dir), string(o.Path))}
	case r.Status.Signaled():
		return &FailedError{Code: 128 + int(r.Status.Signal()), Signal: unix.SignalName(r.Status.Signal())}
	case r.Status.ExitStatus() != 0:
		return &FailedError{Code: r.Status.ExitStatus()}
	}
	return nil
}

func (t *tree) begin(group int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.started = true
	if t.sharedGroup == 0 {
		t.members.group = group
	}
	if !guardIsSubreaper {
		t.members.lineage = newLineage(t.members.rootPID, os.Getpid(), t.members.group, t.sharedGroup)
		go t.members.lineage.track()
	}
	if t.pendingSignal != 0 {
		t.members.signal(t.pendingSignal)
	}
}

// release detaches the tree from its guard. It reports whether the guard can be reused.
func (t *tree) release() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.guard = nil
	return !t.killed
}

// retire waits for an exiting guard. If the guard itself was killed, retire kills the orphans.
func (t *tree) retire(r *guardProcess) {
	t.release()
	if r.shutDown() == nil {
		return
	}
	t.mu.Lock()
	orphans := processSet{group: t.members.group, mark: r.mark, lineage: t.members.lineage}
	t.mu.Unlock()
	orphans.signal(syscall.SIGKILL)
	orphans.killUntil(func() bool { return !orphans.isAlive() })
}

// signal sends a signal to all processes. After os.Kill, the guard keeps killing until none remains.
func (t *tree) signal(sig os.Signal) {
	t.mu.Lock()
	defer t.mu.Unlock()
	number, _ := sig.(syscall.Signal)
	t.terminated = t.terminated || number == syscall.SIGTERM
	switch {
	case t.guard == nil:
	case number == syscall.SIGKILL:
		t.killed = true
		t.guard.hangUp()
		t.members.signal(number)
	case !t.started:
		t.pendingSignal = number
	case number == syscall.SIGINT && t.isInForeground():
		// The terminal already sent SIGINT to the shared group, and many programs abort their cleanup
		// on a second one.
		others := t.members
		others.excludedGroup = t.sharedGroup
		others.signal(number)
	default:
		t.members.signal(number)
	}
}

// isInForeground reports whether the command is in the foreground of zyre's terminal.
func (t *tree) isInForeground() bool {
	group, ok := lifecycle.ForegroundGroup()
	return ok && t.sharedGroup != 0 && group == t.sharedGroup
}

// terminate sends SIGTERM to all processes, unless it was already sent.
func (t *tree) terminate() {
	t.mu.Lock()
	terminated := t.terminated
	t.mu.Unlock()
	if !terminated {
		t.signal(syscall.SIGTERM)
	}
}

// signalAttached signals the processes that are still in the command's process group. It reports
// whether there are any.
func (t *tree) signalAttached(sig syscall.Signal) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.guard == nil || t.members.group == 0 {
		return false
	}
	found := syscall.Kill(-t.members.group, sig) == nil
	if !found || sig == syscall.SIGKILL {
		t.members.group = 0 // The ID may be reused for another process.
	}
	return found
}

// hasUnreadPipe reports whether any process has unread data in an input pipe other than except.
func (t *tree) hasUnreadPipe(except os.FileInfo) bool {
	t.mu.Lock()
	f := t.members
	t.mu.Unlock()
	return slices.ContainsFunc(f.members(), func(p process) bool { return hasUnreadPipe(p.id, except) })
}

// extend sends a renewed deadline to the guard.
func (t *tree) extend(until time.Duration) {
	t.mu.Lock()
	r := t.guard
	t.mu.Unlock()
	if r != nil {
		_ = r.channel.send(request{Until: until}) // If the guard has died, follow notices that.
	}
}
