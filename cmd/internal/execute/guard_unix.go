//go:build unix

package execute

import (
	"cmp"
	"errors"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"
)

// Any executable that imports this package can act as its own guard. The guard runs before main, so it
// skips the setup of the command line.
func init() {
	if len(os.Args) != 2 || os.Args[0] != guardName {
		return
	}
	if err := runGuard(os.Args[1]); err != nil {
		warn("%s: %v", guardName, err)
		syscall.Exit(1)
	}
	syscall.Exit(0)
}

// A guard is the parent process of one command at a time. It exits with 0 only if no process of that
// command remains.
type guard struct {
	zyre         *channel
	isSubreaper  bool // orphans become children of the guard
	members      processSet
	deadline     deadline
	command      int  // the command's PID, until it exits
	overdue      bool // the guard is stopping the command because of its deadline
	hasLeftovers bool // the command has exited, but some descendants have not

	sigterms       <-chan os.Signal
	reportsSIGTERM bool // zyre has asked for that
	signaled       bool // see Command.Signaled
}

// An incoming is a request together with the file descriptors that preceded it.
type incoming struct {
	request
	files []int
}

func runGuard(mark string) error {
	// Only SIGKILL may stop a guard. Catching these signals, unlike ignoring them, also gives commands
	// the default dispositions, even if zyre was started with them ignored.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM,
		syscall.SIGPIPE, syscall.SIGTSTP, syscall.SIGTTIN, syscall.SIGTTOU, syscall.SIGCONT)
	sigterms := make(chan os.Signal, 1)
	signal.Notify(sigterms, syscall.SIGTERM)
	children := make(chan os.Signal, 1)
	signal.Notify(children, syscall.SIGCHLD)
	zyre, err := newChannel(os.Stdin)
	if err != nil {
		return err
	}
	g := &guard{zyre: zyre, isSubreaper: becomeGuard(), members: processSet{rootPID: os.Getpid()}, sigterms: sigterms}
	if !g.isSubreaper {
		g.members.mark = mark
	}
	requests := make(chan incoming)
	go g.listen(requests)
	g.watch(requests, children)
	g.members.killUntil(g.reap)
	return nil
}

func (g *guard) listen(requests chan<- incoming) {
	defer close(requests)
	for {
		var a incoming
		if g.zyre.receive(&a.request) != nil {
			return
		}
		if len(a.Args) > 0 {
			a.files = g.zyre.files
		}
		requests <- a
	}
}

// watch is the guard's main loop. It returns when zyre closes the socket, or the deadline passes.
func (g *guard) watch(requests <-chan incoming, children <-chan os.Signal) {
	for {
		var poll <-chan time.Time
		switch {
		case g.deadline.until != 0:
			poll = time.After(clockPollInterval)
		case g.hasLeftovers && !g.isSubreaper:
			poll = time.After(lingerTime)
		}
		select {
		case a, ok := <-requests:
			if !ok {
				return
			}
			if a.ReportSIGTERM {
				g.reportsSIGTERM = true
			}
			g.handle(a)
		case <-g.sigterms:
			g.noteSIGTERM()
		case <-children:
		case <-poll:
		}
		g.pollSIGTERM() // Once the command is reaped, nothing shows whether it ignored the signal.
		if empty := g.reap(); empty && g.hasLeftovers {
			g.hasLeftovers = false
			g.send(response{})
		}
		if g.deadline.mustKill() {
			g.overdue = true
			return
		}
		if g.deadline.mustTerminate() && !g.overdue {
			g.overdue = true
			g.members.signal(syscall.SIGTERM)
		}
	}
}

// noteSIGTERM records that a shutdown has signaled the guard, and therefore its command too.
func (g *guard) noteSIGTERM() {
	if g.reportsSIGTERM {
		g.send(response{GotSIGTERM: true})
	}
	isImmune := func(p process) bool { return p.id == g.command && p.ignoredSignals&(1<<(syscall.SIGTERM-1)) != 0 }
	if !slices.ContainsFunc(listProcesses(), isImmune) {
		g.signaled = true
	}
}

// pollSIGTERM handles a SIGTERM that has already arrived.
func (g *guard) pollSIGTERM() {
	if len(g.sigterms) > 0 {
		<-g.sigterms
		g.noteSIGTERM()
	}
}

func (g *guard) send(r response) {
	_ = g.zyre.send(r) // If zyre has died, listen notices that.
}

// handle starts a command, or renews the deadline if the request has no arguments.
func (g *guard) handle(a incoming) {
	if len(a.Args) == 0 {
		if g.deadline.until != 0 {
			g.deadline = newDeadline(a.Until)
		}
		return
	}
	g.deadline = newDeadline(a.Until)
	g.overdue = false
	g.signaled = false
	var r response
	if g.deadline.mustKill() {
		r.Overdue = true
	} else {
		r = g.start(a)
	}
	// Send this first: if the guard is killed, zyre may need the group to find the command.
	g.send(r)
	for _, fd := range a.files {
		_ = syscall.Close(fd) // The command has its own copy.
	}
	if r.Group == 0 {
		g.deadline = deadline{}
	}
}

func (g *guard) start(a incoming) response {
	attr := &syscall.ProcAttr{Dir: string(a.Dir), Env: convert[string](a.Env), Sys: commandAttr()}
	for _, fd := range a.files {
		attr.Files = append(attr.Files, uintptr(fd))
	}
	group := a.Group
	if a.Until != 0 && group == 0 {
		group = startGroupLeader()
		defer stopGroupLeader(group)
	}
	// Use a new session by default: without a terminal a password prompt fails, whereas in the
	// background of one it would hang.
	attr.Sys.Setsid = group == 0
	attr.Sys.Setpgid = group != 0
	attr.Sys.Pgid = group
	process, err := syscall.ForkExec(string(a.Path), convert[string](a.Args), attr)
	if err != nil {
		errno, _ := errors.AsType[syscall.Errno](err)
		return response{Errno: cmp.Or(errno, syscall.EINVAL)}
	}
	g.command = process
	group = cmp.Or(group, process)
	if a.Group == 0 {
		g.members.group = group
	}
	if !g.isSubreaper {
		g.members.lineage = newLineage(os.Getpid(), os.Getppid(), cmp.Or(g.members.group, process), a.Group)
		go g.members.lineage.track()
	}
	return response{Group: group}
}

// startGroupLeader starts a placeholder process that leads a new process group, and returns its PID or
// zero. A command under a lease must not lead its own group, as under flock(1), because "setsid
// program" would then fork and return immediately.
func startGroupLeader() int {
	self, err := selfPath()
	if err != nil {
		return 0
	}
	leader, _ := syscall.ForkExec(self, []string{guardName, ""}, &syscall.ProcAttr{Sys: &syscall.SysProcAttr{Setpgid: true}})
	return leader
}

func stopGroupLeader(leader int) {
	if leader != 0 {
		_ = syscall.Kill(leader, syscall.SIGKILL) // It has no socket, so it would also exit on its own.
		_, _ = syscall.Wait4(leader, nil, 0, nil)
	}
}

// hasOrphans reports whether processes of the command were adopted by init instead of the guard.
func (g *guard) hasOrphans() bool { return !g.isSubreaper && g.members.isAlive() }

// reap collects the children that have exited, and notifies zyre if the command is one of them. It
// reports whether no process remains.
func (g *guard) reap() (empty bool) {
	var end *response
	for {
		var status syscall.WaitStatus
		process, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if process <= 0 {
			empty = errors.Is(err, syscall.ECHILD) && !g.hasOrphans()
			break
		}
		if process == g.command {
			g.command = 0
			end = &response{Status: status, Overdue: g.overdue}
		}
	}
	if empty {
		g.members.group = 0 // The ID may be reused for another process.
		g.members.lineage.stop()
		g.members.lineage = nil
		g.deadline = deadline{}
	}
	if end != nil {
		end.Left = !empty
		g.hasLeftovers = !empty
		g.pollSIGTERM() // It may explain the exit, so zyre must learn of it first.
		end.Signaled = g.signaled
		g.send(*end)
	}
	return empty
}
