package netlab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// namePrefix begins the names of our namespaces.
const namePrefix = "zyre-lab-"

// owner is the process that a namespace belongs to. Its start time, in kernel ticks, distinguishes
// it from a later process with the same PID.
type owner struct {
	pid     int
	started string
	// pidSpace is the number of the PID namespace in which pid counts. It is empty if the kernel
	// has none.
	pidSpace string
}

func thisProcess() (owner, error) {
	pid := os.Getpid()
	started, err := startOf(pid)
	// The link reads "pid:[4026531836]". A kernel without PID namespaces has none.
	link, _ := os.Readlink("/proc/self/ns/pid")
	return owner{pid: pid, started: started, pidSpace: strings.Trim(link, "pid:[]")}, err
}

// startOf is field 22 of /proc/PID/stat. Field 2, in parentheses, may hold
// blanks and parentheses.
func startOf(pid int) (string, error) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return "", err
	}
	fields := strings.Fields(string(b[strings.LastIndexByte(string(b), ')')+1:]))
	if len(fields) < 20 {
		return "", fmt.Errorf("netlab: /proc/%d/stat has only %d fields", pid, len(fields))
	}
	return fields[19], nil
}

// namespaceName is the name of one namespace of a lab.
func (o owner) namespaceName(lab int64, part string) string {
	return fmt.Sprintf("%s%d-%s-%d-%s-%s", namePrefix, o.pid, o.started, lab, part, o.pidSpace)
}

// ownerOf reads what namespaceName wrote.
func ownerOf(name string) (owner, bool) {
	rest, ours := strings.CutPrefix(name, namePrefix)
	parts := strings.Split(rest, "-")
	if !ours || len(parts) != 5 {
		return owner{}, false
	}
	pid, err := strconv.Atoi(parts[0])
	return owner{pid: pid, started: parts[1], pidSpace: parts[4]}, err == nil && pid > 0
}

func (o owner) alive() bool {
	started, err := startOf(o.pid)
	return err == nil && started == o.started
}

// Sweep removes the namespaces of runs that were killed, and kills any processes left in them. It
// skips active runs, and runs in other PID namespaces, whose processes it cannot see.
func Sweep(ctx context.Context) error {
	self, err := thisProcess()
	if err != nil {
		return err
	}
	list, err := pipe(ctx, "", "ip", "netns", "list")
	if err != nil {
		return err
	}
	var errs []error
	for line := range strings.Lines(list) {
		name, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		o, ours := ownerOf(name)
		visible := o.pidSpace == self.pidSpace
		if ours && visible && !o.alive() {
			errs = append(errs, removeNamespace(ctx, name))
		}
	}
	return errors.Join(errs...)
}

// removeNamespace kills the processes in a namespace and removes it. A missing namespace is not an
// error, because two runs may sweep at the same time.
func removeNamespace(ctx context.Context, name string) error {
	pids, err := pipe(ctx, "", "ip", "netns", "pids", name)
	if err == nil {
		for field := range strings.FieldsSeq(pids) {
			if pid, err := strconv.Atoi(field); err == nil && pid != os.Getpid() {
				_ = kill(pid) // it may have exited already
			}
		}
	}
	err = ip(ctx, "", "netns del "+name)
	if _, gone := os.Stat("/run/netns/" + name); errors.Is(gone, os.ErrNotExist) {
		return nil
	}
	return err
}

func kill(pid int) error {
	p, err := os.FindProcess(pid)
	if err != nil {
		return err
	}
	return p.Signal(syscall.SIGKILL)
}
