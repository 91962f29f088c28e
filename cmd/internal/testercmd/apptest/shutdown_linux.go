package apptest

import (
	"cmp"
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// Exit codes that indicate a crash. Servers use many others, such as 1 or 255, for an ordinary SIGTERM.
const (
	goPanicCode   = 2
	rustPanicCode = 101
	signalCode    = 128 // A shell adds the number of the signal that killed its child.
)

var (
	// crashSignals result from a bug in the process that receives them.
	crashSignals = []syscall.Signal{syscall.SIGSEGV, syscall.SIGABRT, syscall.SIGBUS, syscall.SIGILL, syscall.SIGFPE, syscall.SIGTRAP, syscall.SIGSYS}
	// stopSignals end a healthy process during a shutdown. Wrappers translate SIGTERM into the others, and
	// SIGPIPE occurs if a log filter exits first.
	stopSignals = []syscall.Signal{syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGPIPE}
)

// A shutdown observes the processes of a command from SIGTERM on, to tell a crash from an ordinary exit.
type shutdown struct {
	output os.FileInfo // identifies the pipe that the tester reads

	mu      sync.Mutex
	targets map[int]target // by process ID; nil before SIGTERM
	printed crashOutput
}

// A target is a process that has received SIGTERM.
type target struct {
	name       string
	pidfd      int  // negative if unavailable
	hidesPanic bool // only its exit code would reveal a Go panic
}

// begin records the processes that are about to receive SIGTERM.
func (s *shutdown) begin(ids []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.targets == nil {
		s.targets = map[int]target{}
	}
	for _, id := range ids {
		if _, known := s.targets[id]; !known {
			pidfd, _ := unix.PidfdOpen(id, 0) // Without it, only the output can reveal a hidden crash.
			s.targets[id] = target{name: processName(id), pidfd: pidfd, hidesPanic: hidesPanic(id, s.output)}
		}
	}
}

// hidesPanic reports whether a process may be a Go program whose standard error is not output.
func hidesPanic(id int, output os.FileInfo) bool {
	if stderr, err := os.Stat(fmt.Sprintf("/proc/%d/fd/2", id)); err == nil && os.SameFile(stderr, output) {
		return false
	}
	program, err := elf.Open(fmt.Sprintf("/proc/%d/exe", id))
	if err != nil {
		return !errors.Is(err, os.ErrNotExist)
	}
	defer program.Close()
	return program.Section(".go.buildinfo") != nil
}

func (s *shutdown) hasBegun() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.targets != nil
}

// onLine looks for signs of a crash in a line of output.
func (s *shutdown) onLine(line []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.targets != nil {
		s.printed.add(line)
	}
}

// crashOf describes the crash that an exit after SIGTERM indicates, or returns "" if it is ordinary.
func (s *shutdown) crashOf(e exit) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.crashOfLocked(e)
}

func (s *shutdown) crashOfLocked(e exit) string {
	_, wasSignaled := s.targets[e.PID]
	code := e.Status.ExitStatus()
	isGoPanic := code == goPanicCode && s.mayBeGoPanic(e)
	mayBeParentsDoing := e.Status.Signaled() || !wasSignaled
	switch {
	case e.hasCrashSignal():
		return e.String()
	case e.Orphan && mayBeParentsDoing:
		return "" // Its parent may have stopped it, or may have been about to handle its exit code.
	case e.Status.Signaled() && !slices.Contains(stopSignals, e.Status.Signal()):
		return e.String()
	case slices.Contains(crashSignals, syscall.Signal(code-signalCode)):
		return fmt.Sprintf("%s (a child's %s)", e, unix.SignalName(syscall.Signal(code-signalCode)))
	case code == rustPanicCode || isGoPanic:
		return fmt.Sprintf("%s (the code of a panic)", e)
	case code == 1 && s.printed.uncaughtPython:
		return fmt.Sprintf("%s (an uncaught exception)", e)
	}
	return ""
}

// mayBeGoPanic reports whether Go's exit code for a panic can have that meaning here. Other programs, such
// as PostgreSQL's workers, use the same code for an ordinary stop.
func (s *shutdown) mayBeGoPanic(e exit) bool {
	for id, t := range s.targets {
		mayBeItsCode := id == e.PID || !e.Orphan // A wrapper passes on the code of its child.
		if t.hidesPanic && mayBeItsCode {
			return true
		}
	}
	return s.printed.goTrace
}

// end describes a crash that the supervisor may not have seen, because the parent of the process collected
// its status. It returns "" if there was none. All processes must have been reaped.
func (s *shutdown) end() (crash string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	crash = s.printed.crash
	for id, t := range s.targets {
		if t.pidfd < 0 {
			continue
		}
		info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
		_ = unix.IoctlPidfdInfo(t.pidfd, &info) // Before Linux 6.15, the status remains 0.
		_ = unix.Close(t.pidfd)
		e := exit{Status: syscall.WaitStatus(info.Exit_code), PID: id, Orphan: true, Name: t.name}
		crash = cmp.Or(s.crashOfLocked(e), crash)
	}
	clear(s.targets)
	return crash
}

func (e exit) hasCrashSignal() bool { return slices.Contains(crashSignals, e.Status.Signal()) }
