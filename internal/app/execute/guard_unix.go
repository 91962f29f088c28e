//go:build unix

package execute

import (
	"cmp"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// Every program with this package can be its own guard. A guard begins before main, and so skips
// the setup of all commands.
func init() {
	if len(os.Args) != 2 || os.Args[0] != guardName {
		return
	}
	if err := runGuard(os.Args[1]); err != nil {
		say("%s: %v", guardName, err)
		syscall.Exit(1)
	}
	syscall.Exit(0)
}

// A guard is the parent of one command at a time. It exits with 0 only if no process of that
// command is left.
type guard struct {
	zyre     *channel
	adopts   bool // orphans become children of the guard
	family   family
	deadline deadline
	command  int  // its process, until that has exited
	overdue  bool // the guard has begun to stop the command
	lingers  bool // the command has exited, and has left processes
}

// An arrival is an order with the files that came before it.
type arrival struct {
	order
	files []int
}

func runGuard(mark string) error {
	// No signal but SIGKILL ends a guard. Commands start with the default action for the signals
	// that are caught here, also if zyre was started with them ignored.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM,
		syscall.SIGPIPE, syscall.SIGTSTP, syscall.SIGTTIN, syscall.SIGTTOU, syscall.SIGCONT)
	children := make(chan os.Signal, 1)
	signal.Notify(children, syscall.SIGCHLD)
	zyre, err := newChannel(os.Stdin)
	if err != nil {
		return err
	}
	g := &guard{zyre: zyre, adopts: becomeGuard(), family: family{root: os.Getpid()}}
	if !g.adopts {
		g.family.mark = mark
	}
	arrivals := make(chan arrival)
	go g.listen(arrivals)
	g.watch(arrivals, children)
	g.family.killUntil(g.reap)
	return nil
}

func (g *guard) listen(arrivals chan<- arrival) {
	defer close(arrivals)
	for {
		var a arrival
		if g.zyre.receive(&a.order) != nil {
			return
		}
		if len(a.Args) > 0 {
			a.files = g.zyre.files
		}
		arrivals <- a
	}
}

// watch returns when zyre has hung up, when the time is up, or when the last process that a
// command has left is gone.
func (g *guard) watch(arrivals <-chan arrival, children <-chan os.Signal) {
	for {
		var look <-chan time.Time
		switch {
		case g.deadline.until != 0:
			look = time.After(lookEvery)
		case g.lingers && !g.adopts:
			look = time.After(lateTime)
		}
		select {
		case a, ok := <-arrivals:
			if !ok {
				return
			}
			g.obey(a)
		case <-children:
		case <-look:
		}
		if empty := g.reap(); empty && g.lingers {
			return
		}
		if g.deadline.mustKill() {
			g.overdue = true
			return
		}
		if g.deadline.mustAsk() && !g.overdue {
			g.overdue = true
			g.family.signal(syscall.SIGTERM)
		}
	}
}

func (g *guard) obey(a arrival) {
	if len(a.Args) == 0 {
		if g.deadline.until != 0 {
			g.deadline = newDeadline(a.Until)
		}
		return
	}
	g.deadline = newDeadline(a.Until)
	g.overdue = false
	var r report
	if g.deadline.mustKill() {
		r.Overdue = true
	} else {
		r = g.start(a)
	}
	for _, fd := range a.files {
		_ = syscall.Close(fd) // The command has its own copy.
	}
	if r.Group == 0 {
		g.deadline = deadline{}
	}
	_ = g.zyre.send(r) // If zyre has died, listen notices that.
}

func (g *guard) start(a arrival) report {
	attr := &syscall.ProcAttr{Dir: string(a.Dir), Env: convert[string](a.Env), Sys: commandAttr()}
	for _, fd := range a.files {
		attr.Files = append(attr.Files, uintptr(fd))
	}
	group := a.Group
	if a.Until != 0 && group == 0 {
		group = foundGroup()
		defer dismissFounder(group)
	}
	// Without a terminal, a prompt for a password fails. In the background of one, it would hang.
	attr.Sys.Setsid = group == 0
	attr.Sys.Setpgid = group != 0
	attr.Sys.Pgid = group
	process, err := syscall.ForkExec(string(a.Path), convert[string](a.Args), attr)
	if err != nil {
		errno, _ := errors.AsType[syscall.Errno](err)
		return report{Errno: cmp.Or(errno, syscall.EINVAL)}
	}
	g.command = process
	group = cmp.Or(group, process)
	if a.Group == 0 {
		g.family.group = group
	}
	return report{Group: group}
}

// foundGroup starts a process that only leads a new process group, and returns its number or zero.
// The job of a lease must not lead its group, as under flock: "setsid program" would then return
// at once.
func foundGroup() int {
	self, err := selfPath()
	if err != nil {
		return 0
	}
	founder, _ := syscall.ForkExec(self, []string{guardName, ""}, &syscall.ProcAttr{Sys: &syscall.SysProcAttr{Setpgid: true}})
	return founder
}

func dismissFounder(founder int) {
	if founder != 0 {
		_ = syscall.Kill(founder, syscall.SIGKILL) // Without a socket, it also exits by itself.
		_, _ = syscall.Wait4(founder, nil, 0, nil)
	}
}

// reap collects the children that have exited, and tells zyre if the command is one of them. It
// reports whether no process is left.
func (g *guard) reap() (empty bool) {
	var end *report
	for {
		var status syscall.WaitStatus
		process, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if process <= 0 {
			empty = errors.Is(err, syscall.ECHILD) && (g.adopts || !g.family.lives())
			break
		}
		if process == g.command {
			g.command = 0
			end = &report{Status: status, Overdue: g.overdue}
		}
	}
	if empty {
		g.family.group = 0 // Its number may be given to another process.
		g.deadline = deadline{}
	}
	if end != nil {
		end.Left = !empty
		g.lingers = !empty
		_ = g.zyre.send(end) // If zyre has died, listen notices that.
	}
	return empty
}
