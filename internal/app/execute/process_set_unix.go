//go:build unix

package execute

import (
	"errors"
	"slices"
	"syscall"
	"time"
)

// markVariable is in the environment of all processes of a command, unless they remove it.
const markVariable = "ZYRE_JOB"

// A family describes the processes of a command. Each field that is set adds some, and their
// descendants. Where the guard adopts orphans, root alone finds them all.
type family struct {
	root  int    // the guard, which is no member itself
	group int    // the command's own process group
	mark  string // the value of markVariable

	spared int // a process group whose members get no signal
}

// process is an entry of the system's list of processes.
type process struct {
	id     int
	parent int
	group  int
	zombie bool
}

func (f family) members() []process {
	children := map[int][]process{}
	var found []process
	for _, p := range listProcesses() {
		isChild := f.root != 0 && p.parent == f.root
		inGroup := f.group != 0 && p.group == f.group
		if isChild || inGroup || f.mark != "" && hasVariable(p.id, markVariable+"="+f.mark) {
			found = append(found, p)
		} else {
			children[p.parent] = append(children[p.parent], p)
		}
	}
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i].id]...)
		delete(children, found[i].id)
	}
	return found
}

// lives reports whether a member still runs.
func (f family) lives() bool {
	members := f.members()
	if len(members) == 0 && f.group != 0 {
		return syscall.Kill(-f.group, 0) == nil // The system may have no list of processes.
	}
	return slices.ContainsFunc(members, func(p process) bool { return !p.zombie })
}

// signal sends a signal to each member, once. It returns those that it has no right to signal.
func (f family) signal(sig syscall.Signal) (refused []int) {
	members := f.members()
	send := func(id int) {
		err := syscall.Kill(id, sig)
		if errors.Is(err, syscall.EPERM) && id > 0 {
			refused = append(refused, id)
		}
		_ = syscall.Kill(id, syscall.SIGCONT) // A stopped process would not handle the signal.
	}
	if f.group != 0 {
		send(-f.group)
	}
	for _, p := range members {
		reached := p.group == f.group && sig != syscall.SIGKILL
		if !reached && (f.spared == 0 || p.group != f.spared) {
			send(p.id)
		}
	}
	return refused
}

// killUntil kills the members until done reports true. One round is not enough, because a member
// may start a process between the list and the signal.
func (f family) killUntil(done func() bool) {
	said := false
	for pause := time.Millisecond; !done(); pause = min(2*pause, time.Second) {
		refused := f.signal(syscall.SIGKILL)
		if pause == time.Second && !said {
			said = true
			sayStuck(refused)
		}
		time.Sleep(pause)
	}
}

func sayStuck(refused []int) {
	if len(refused) == 0 {
		say("waiting for a process that was killed, and has not ended yet")
		return
	}
	say("waiting for process %d, which zyre may not kill: it belongs to another user", refused[0])
}
