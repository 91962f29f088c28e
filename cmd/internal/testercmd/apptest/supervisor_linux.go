package apptest

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

const (
	// outputDescriptor is the supervisor's descriptor for the output of its command.
	outputDescriptor = 3
	// cannotExecute is the status with which shells report a command that they could not start.
	cannotExecute = syscall.WaitStatus(126 << 8)
)

// A startRequest tells a supervisor what to run.
type startRequest struct {
	Command      []string // starts with an absolute path
	Env          []string
	Unprivileged bool
}

// An exit is a supervisor's report of a process that has terminated.
type exit struct {
	Status   syscall.WaitStatus
	PID      int    // the orphan's process ID; 0 for the command
	Orphan   bool   // the process is not the command, but a descendant that outlived its parent
	Detached bool   // the orphan left the command's session, or outlived the command
	Name     string // the name of the orphan's executable
}

// runAsSupervisor starts the requested command and sends its process ID. It then sends an exit for
// the command and for every orphaned descendant, until none is left.
func runAsSupervisor(requests io.Reader, replies io.Writer) error {
	var request startRequest
	if err := gob.NewDecoder(requests).Decode(&request); err != nil {
		return err
	}
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("becoming a subreaper: %w", err)
	}
	syscall.CloseOnExec(outputDescriptor)
	output := os.NewFile(outputDescriptor, "output")
	command, startErr := request.start(output)
	if startErr != nil {
		fmt.Fprintf(output, "cannot start %s: %v\n", request.Command[0], startErr)
	}
	encoder := gob.NewEncoder(replies)
	if err := errors.Join(output.Close(), encoder.Encode(command)); err != nil {
		return err
	}
	if startErr != nil {
		return encoder.Encode(exit{Status: cannotExecute})
	}
	return reportExits(command, encoder)
}

// start starts the command, and returns its process ID.
func (r *startRequest) start(output *os.File) (int, error) {
	input, err := os.Open(os.DevNull)
	if err != nil {
		return 0, err
	}
	defer input.Close()
	sys := &syscall.SysProcAttr{Setsid: true} // "kill 0" in a script must not reach the supervisor.
	if r.Unprivileged {
		// Unlike setuid, a user namespace works for unprivileged callers too, and keeps the caller's
		// files accessible. The command loses all capabilities when it is executed.
		sys.Cloneflags = syscall.CLONE_NEWUSER
		sys.UidMappings = []syscall.SysProcIDMap{{ContainerID: nobodyID, HostID: os.Geteuid(), Size: 1}}
		sys.GidMappings = []syscall.SysProcIDMap{{ContainerID: nobodyID, HostID: os.Getegid(), Size: 1}}
	}
	attr := &syscall.ProcAttr{Env: r.Env, Files: []uintptr{input.Fd(), output.Fd(), output.Fd()}, Sys: sys}
	pid, err := syscall.ForkExec(r.Command[0], r.Command, attr)
	namespaceDenied := errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.ENOSPC)
	switch {
	case r.Unprivileged && namespaceDenied:
		return 0, fmt.Errorf("--user needs user namespaces; check the sysctl user.max_user_namespaces: %w", err)
	case !errors.Is(err, syscall.ENOEXEC):
		return pid, err
	case strings.ContainsRune(firstLine(r.Command[0]), 0):
		return 0, fmt.Errorf("%w: the binary is damaged, or built for another system or architecture", err)
	}
	// Like a shell, treat a text file without a #! line as a shell script.
	return syscall.ForkExec(shellPath, slices.Concat([]string{shellPath}, r.Command), attr)
}

// reportExits reaps all children. command is the process ID of the command, and so also its session ID.
func reportExits(command int, replies *gob.Encoder) error {
	commandExited := false
	for {
		pid, err := awaitZombie()
		switch {
		case errors.Is(err, syscall.EINTR):
			continue
		case errors.Is(err, syscall.ECHILD):
			return nil
		case err != nil:
			return err
		}
		var e exit
		if pid == command && !commandExited {
			commandExited = true
		} else {
			// The session and the name are available until the zombie is reaped.
			session, _ := unix.Getsid(pid)
			e = exit{PID: pid, Orphan: true, Detached: commandExited || session != command, Name: processName(pid)}
		}
		if _, err := syscall.Wait4(pid, &e.Status, 0, nil); err != nil {
			return err
		}
		if err := replies.Encode(e); err != nil {
			return err
		}
	}
}

// processName returns the name of a process's executable, or "" if it has been reaped.
func processName(pid int) string {
	name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
	return strings.TrimSpace(string(name))
}

// awaitZombie waits until a child has terminated, and returns its ID without reaping it.
func awaitZombie() (int, error) {
	// This is the kernel's siginfo_t for SIGCHLD. unix.Siginfo does not expose the process ID.
	var info struct {
		_   [3]int32
		_   [0]uintptr // aligns the union
		pid int32
		_   [unsafe.Sizeof(unix.Siginfo{})]byte
	}
	err := unix.Waitid(unix.P_ALL, 0, (*unix.Siginfo)(unsafe.Pointer(&info)), unix.WEXITED|unix.WNOWAIT, nil)
	return int(info.pid), err
}
