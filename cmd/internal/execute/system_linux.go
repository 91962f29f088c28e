package execute

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// selfPath returns a path to the running executable, even after an update has replaced its file.
func selfPath() (string, error) {
	const self = "/proc/self/exe"
	if _, err := os.Stat(self); err != nil {
		return os.Args[0], nil //nolint:nilerr // Without /proc, this is the only hint.
	}
	return self, nil
}

// becomeGuard prepares this process and thread to start commands. It reports whether the process
// will adopt their orphans.
func becomeGuard() bool {
	_ = os.WriteFile("/proc/self/comm", []byte(guardName), 0) // The name is only cosmetic.
	_ = unix.PthreadSigmask(unix.SIG_SETMASK, &unix.Sigset_t{}, nil)
	return guardIsSubreaper && unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == nil
}

func commandAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// listProcesses returns nothing if /proc is missing or belongs to another PID namespace.
func listProcesses() []process {
	if self, _ := os.Readlink("/proc/self"); self != strconv.Itoa(os.Getpid()) {
		return nil
	}
	entries, _ := os.ReadDir("/proc") // A partial listing is still useful.
	var all []process
	for _, entry := range entries {
		if p, ok := readProcess(entry.Name()); ok {
			all = append(all, p)
		}
	}
	return all
}

func readProcess(name string) (p process, ok bool) {
	id, err := strconv.Atoi(name)
	if err != nil {
		return p, false
	}
	stat, err := os.ReadFile("/proc/" + name + "/stat")
	if err != nil {
		return p, false // It has exited.
	}
	// The name of the program is in parentheses, and may have any character.
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	// The fields are counted from the state; see proc_pid_stat(5).
	const (
		startTimeField = 19
		sigignoreField = 30
	)
	if len(fields) <= sigignoreField {
		return p, false
	}
	var state string
	wanted := strings.Join(fields[:4], " ") + " " + fields[startTimeField] + " " + fields[sigignoreField]
	_, err = fmt.Sscan(wanted, &state, &p.parent, &p.group, &p.session, &p.started, &p.ignoredSignals)
	p.id = id
	p.zombie = state == "Z"
	return p, err == nil
}

// hasVariable reports whether a process was started with a setting in its environment.
func hasVariable(id int, setting string) bool {
	if !guardIsSubreaper {
		return false // as for the system programs of macOS
	}
	env, _ := os.ReadFile(fmt.Sprintf("/proc/%d/environ", id)) // It may be another user's.
	return slices.Contains(strings.Split(string(env), "\x00"), setting)
}

// hasUnreadPipe reports whether a process's standard input is a pipe, other than except, that contains
// data.
func hasUnreadPipe(id int, except os.FileInfo) bool {
	path := fmt.Sprintf("/proc/%d/fd/0", id)
	target, _ := os.Readlink(path) // Opening a named pipe or a device would have side effects.
	info, err := os.Stat(path)
	if !strings.HasPrefix(target, "pipe:") || err != nil || os.SameFile(info, except) {
		return false
	}
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return false
	}
	defer unix.Close(fd)
	unread, _ := unix.IoctlGetUint32(fd, unix.TIOCINQ)
	return unread > 0
}
