//go:build long

package mirrors

import (
	"encoding/json"
	"errors"
	"log"
	"os"
	"os/exec"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const hostVariable = "ZYRE_TEST_HOST"

// A host is what a command sees in its own namespaces. File permissions apply to it even if the tests run as root.
type host struct {
	Name   string
	Mounts [][2]string // each directory, and where it is mounted
}

// enclose makes a command run on h.
func (h host) enclose(cmd *exec.Cmd) {
	cmd.Args[0] = cmd.Path
	cmd.Path = check.Must(os.Executable())
	cmd.Env = append(cmd.Environ(), hostVariable+"="+string(check.Must(json.Marshal(h))))
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS | syscall.CLONE_NEWUTS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
}

// enterHost sets up the host and executes the command, if this process was started by enclose.
func enterHost() {
	var h host
	if json.Unmarshal([]byte(os.Getenv(hostVariable)), &h) != nil {
		return
	}
	runtime.LockOSThread() // Capabilities belong to a thread.
	err := errors.Join(os.Unsetenv(hostVariable), unix.Sethostname([]byte(h.Name)))
	for _, m := range h.Mounts {
		err = errors.Join(err, unix.Mount(m[0], m[1], "", unix.MS_BIND, ""))
	}
	for _, capability := range []uintptr{unix.CAP_DAC_OVERRIDE, unix.CAP_DAC_READ_SEARCH} {
		err = errors.Join(err, unix.Prctl(unix.PR_CAPBSET_DROP, capability, 0, 0, 0))
	}
	if err == nil {
		err = syscall.Exec(os.Args[0], os.Args, os.Environ())
	}
	log.Panic(err)
}
