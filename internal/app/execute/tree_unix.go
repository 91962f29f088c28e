//go:build unix

package execute

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// errGuardDied is the result of a command whose guard was killed.
var errGuardDied = errors.New("the command was stopped, because its process " + guardName + " was killed")

// A tree is the process of a command, and all that this has started.
type tree struct {
	exited chan struct{} // closed when the command's own process has exited
	result error         // set before that
	empty  chan struct{} // closed when no process is left

	sharedGroup int // zyre's process group, if the command is in it

	mu     sync.Mutex
	root   *root          // guarded by mu; nil once the guard may have another command
	family family         // guarded by mu
	early  syscall.Signal // guarded by mu; has come before the command has started
	begun  bool           // guarded by mu
	asked  bool           // guarded by mu; SIGTERM was sent
	killed bool           // guarded by mu; the guard was told to exit
}

// plant returns the tree of a guard that has got an order.
func plant(rs *roots, r *root, o order) *tree {
	t := &tree{exited: make(chan struct{}), empty: make(chan struct{}), root: r, sharedGroup: o.Group}
	t.family.root = r.process.Process.Pid
	if !guardsAdopt {
		t.family.mark = r.mark
	}
	go t.follow(rs, r, string(o.Path))
	return t
}

// follow reads the reports of the guard.
func (t *tree) follow(rs *roots, r *root, path string) {
	var last report
	err := r.channel.receive(&last)
	if err == nil && last.Group != 0 {
		t.begin(last.Group)
		err = r.channel.receive(&last)
	}
	t.result = resultOf(last, path)
	switch {
	case err != nil:
		t.result = errGuardDied
		t.retire(r)
	case last.Left:
		close(t.exited)
		_ = r.channel.receive(&last) // The guard says no more: this waits for its exit.
		t.retire(r)
	case t.release() && !last.Overdue:
		rs.keep(r)
	default:
		_ = r.dismiss() // It has no processes.
	}
	close(t.empty)
	if !isClosed(t.exited) {
		close(t.exited)
	}
}

func resultOf(r report, path string) error {
	switch {
	case r.Overdue:
		return ErrOverdue
	case r.Errno == syscall.ENOEXEC:
		return fmt.Errorf("%s is no program: a script needs a first line such as #!/bin/sh", path)
	case r.Errno == syscall.ENOENT:
		return fmt.Errorf("%s, or the program that its first line names, does not exist", path)
	case r.Errno != 0:
		return fmt.Errorf("starting %s: %w", path, r.Errno)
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
	t.begun = true
	if t.sharedGroup == 0 {
		t.family.group = group
	}
	if t.early != 0 {
		t.family.signal(t.early)
	}
}

// release separates the tree from its guard. It reports whether the guard can be used again.
func (t *tree) release() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.root = nil
	return !t.killed
}

// retire waits for a guard that exits. If it was killed, retire kills the orphans.
func (t *tree) retire(r *root) {
	t.release()
	if r.dismiss() == nil {
		return
	}
	t.mu.Lock()
	orphans := family{group: t.family.group, mark: r.mark}
	t.mu.Unlock()
	orphans.signal(syscall.SIGKILL)
	orphans.killUntil(func() bool { return !orphans.lives() })
}

// signal sends a signal to all processes. After os.Kill, the guard sees to it that none is left.
func (t *tree) signal(sig os.Signal) {
	t.mu.Lock()
	defer t.mu.Unlock()
	number, _ := sig.(syscall.Signal)
	t.asked = t.asked || number == syscall.SIGTERM
	switch {
	case t.root == nil:
	case number == syscall.SIGKILL:
		t.killed = true
		t.root.hangUp()
		t.family.signal(number)
	case !t.begun:
		t.early = number
	case number == syscall.SIGINT && t.getsKeys():
		// The terminal has sent it to one group, and many programs give up their cleanup at a second one.
		others := t.family
		others.spared = t.sharedGroup
		others.signal(number)
	default:
		t.family.signal(number)
	}
}

// getsKeys reports whether the command is in the foreground of zyre's terminal.
func (t *tree) getsKeys() bool {
	group, ok := foregroundGroup()
	return ok && t.sharedGroup != 0 && group == t.sharedGroup
}

// ask sends SIGTERM to all processes, unless they have got it.
func (t *tree) ask() {
	t.mu.Lock()
	asked := t.asked
	t.mu.Unlock()
	if !asked {
		t.signal(syscall.SIGTERM)
	}
}

// signalAttached signals the processes that are still in the command's process group. It reports
// whether there are any.
func (t *tree) signalAttached(sig syscall.Signal) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.root == nil || t.family.group == 0 {
		return false
	}
	found := syscall.Kill(-t.family.group, sig) == nil
	if !found || sig == syscall.SIGKILL {
		t.family.group = 0 // Its number may be given to another process.
	}
	return found
}

// hasUnreadPipe reports whether a process has bytes in a pipe as its input, other than except.
func (t *tree) hasUnreadPipe(except os.FileInfo) bool {
	t.mu.Lock()
	f := t.family
	t.mu.Unlock()
	return slices.ContainsFunc(f.members(), func(p process) bool { return hasUnreadPipe(p.id, except) })
}

// extend tells the guard a new result of Command.Until.
func (t *tree) extend(until time.Duration) {
	t.mu.Lock()
	r := t.root
	t.mu.Unlock()
	if r != nil {
		_ = r.channel.send(order{Until: until}) // If the guard has died, follow notices that.
	}
}
