//go:build unix

package execute

import (
	"errors"
	"slices"
	"syscall"
	"time"
)

// markVariable tags all processes of a command through their environment, unless they remove it.
const markVariable = "ZYRE_JOB"

// A processSet selects the processes of a command. Each of rootPID, group, mark and lineage that is set
// adds some processes and their descendants. If the guard is a subreaper, rootPID alone finds them all.
type processSet struct {
	rootPID int    // the guard, which is not a member itself
	group   int    // the command's own process group
	mark    string // the value of markVariable
	lineage *lineage

	excludedGroup int // a process group that signal skips
}

// process is an entry of the system's list of processes.
type process struct {
	id      int
	parent  int
	group   int
	session int
	started int64 // in a unit that depends on the system
	zombie  bool

	ignoredSignals uint64 // bit 0 is for signal 1
}

func (set processSet) members() []process {
	if set.lineage != nil {
		return set.lineage.members(listProcesses, set.selects)
	}
	return withDescendants(listProcesses(), set.selects)
}

func (set processSet) selects(p process) bool {
	isChild := set.rootPID != 0 && p.parent == set.rootPID
	inGroup := set.group != 0 && p.group == set.group
	return isChild || inGroup || set.isMarked(p)
}

// withDescendants returns the selected processes and their descendants.
func withDescendants(all []process, isSelected func(process) bool) []process {
	children := map[int][]process{}
	var found []process
	for _, p := range all {
		if isSelected(p) {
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

func (set processSet) isMarked(p process) bool {
	return set.mark != "" && hasVariable(p.id, markVariable+"="+set.mark)
}

// isAlive reports whether any member is still running.
func (set processSet) isAlive() bool {
	members := set.members()
	if len(members) == 0 && set.group != 0 {
		return syscall.Kill(-set.group, 0) == nil // Some systems cannot list processes.
	}
	return slices.ContainsFunc(members, func(p process) bool { return !p.zombie })
}

// signal sends a signal to each member once. It returns the PIDs that it lacks permission to signal.
func (set processSet) signal(sig syscall.Signal) (refused []int) {
	members := set.members()
	send := func(id int) {
		err := syscall.Kill(id, sig)
		if errors.Is(err, syscall.EPERM) && id > 0 {
			refused = append(refused, id)
		}
		_ = syscall.Kill(id, syscall.SIGCONT) // A stopped process would not handle the signal.
	}
	if set.group != 0 {
		send(-set.group)
	}
	for _, p := range members {
		reached := p.group == set.group && sig != syscall.SIGKILL
		isExcluded := set.excludedGroup != 0 && p.group == set.excludedGroup
		if !reached && !isExcluded {
			send(p.id)
		}
	}
	return refused
}

// killUntil kills the members until done returns true. One round is not enough, because a member may
// fork between the listing and the signal.
func (set processSet) killUntil(done func() bool) {
	warned := false
	for pause := exitBackoff.First; !done(); pause = exitBackoff.Next(pause) {
		refused := set.signal(syscall.SIGKILL)
		if pause == time.Second && !warned {
			warned = true
			go warnStuck(refused) // A guard writes to standard error directly, which may block.
		}
		time.Sleep(pause)
	}
}

func warnStuck(refused []int) {
	if len(refused) == 0 {
		warn("waiting for a process that was killed but has not exited yet")
		return
	}
	warn("waiting for process %d, which zyre cannot kill because it belongs to another user", refused[0])
}
