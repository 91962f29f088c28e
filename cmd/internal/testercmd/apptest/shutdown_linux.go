package apptest

import (
	"cmp"
	"fmt"
	"regexp"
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

	// crashLine matches what Go, Node.js and the sanitizers print when a process crashes, and what a shell
	// prints about such a child.
	crashLine = regexp.MustCompile(`^(panic: |Node\.js v[\d.]+$|==\d+== ?ERROR: \w+Sanitizer)|` +
		`(^|: +\d+ )(Segmentation fault|Aborted|Bus error|Illegal instruction|Floating point exception)($|  | ?\(core dumped\))`)
	// tracebackLine matches the start of a Python traceback. Programs also log those of handled exceptions.
	tracebackLine = regexp.MustCompile(`^[ +]*(Exception Group )?Traceback \(most recent call last\):`)
)

// A shutdown observes the processes of a command from SIGTERM on, to tell a crash from an ordinary exit.
type shutdown struct {
	mu        sync.Mutex
	targets   map[int]target // by process ID; nil before SIGTERM
	crashLine string         // the first line that matched, or ""
	traceback bool
}

// A target is a process that has received SIGTERM.
type target struct {
	name  string
	pidfd int // negative if unavailable
}

// begin records the processes that are about to receive SIGTERM. They must be frozen.
func (s *shutdown) begin(ids []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.targets == nil {
		s.targets = map[int]target{}
	}
	for _, id := range ids {
		if _, known := s.targets[id]; !known {
			pidfd, _ := unix.PidfdOpen(id, 0) // Without it, only the output can reveal a hidden crash.
			s.targets[id] = target{name: processName(id), pidfd: pidfd}
		}
	}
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
	if s.targets == nil || s.crashLine != "" {
		return
	}
	if crashLine.Match(line) {
		s.crashLine = lineText(line)
	}
	s.traceback = s.traceback || tracebackLine.Match(line)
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
	switch {
	case e.hasCrashSignal():
		return e.String()
	case e.Orphan && (e.Status.Signaled() || !wasSignaled):
		return "" // Its parent may have stopped it, or may have been about to handle its exit code.
	case e.Status.Signaled() && !slices.Contains(stopSignals, e.Status.Signal()):
		return e.String()
	case slices.Contains(crashSignals, syscall.Signal(code-signalCode)):
		return fmt.Sprintf("%s (a child's %s)", e, unix.SignalName(syscall.Signal(code-signalCode)))
	case code == goPanicCode || code == rustPanicCode:
		return fmt.Sprintf("%s (the code of a panic)", e)
	case code == 1 && s.traceback:
		return fmt.Sprintf("%s (an uncaught exception)", e)
	}
	return ""
}

// end describes a crash that the supervisor may not have seen, because the parent of the process collected
// its status. It returns "" if there was none. All processes must have been reaped.
func (s *shutdown) end() (crash string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.crashLine != "" {
		crash = `printed "` + s.crashLine + `"`
	}
	for id, t := range s.targets {
		if t.pidfd < 0 {
			continue
		}
		info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
		_ = unix.IoctlPidfdInfo(t.pidfd, &info) // Before Linux 6.15, the status remains 0.
		_ = unix.Close(t.pidfd)
		e := exit{Status: syscall.WaitStatus(info.Exit_code), PID: id, Orphan: true, Name: t.name}
		if e.Status.ExitStatus() != goPanicCode { // PostgreSQL's workers use that code for a fast stop.
			crash = cmp.Or(s.crashOfLocked(e), crash)
		}
	}
	clear(s.targets)
	return crash
}

func (e exit) hasCrashSignal() bool { return slices.Contains(crashSignals, e.Status.Signal()) }
