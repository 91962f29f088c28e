package apptest

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// The arguments that select the role of this executable.
const (
	sandboxName    = "zyre-tester-sandbox"
	labName        = "zyre-tester-lab"
	supervisorName = "zyre-tester-supervisor"
)

// sandboxExecutable is the path of this executable for any process in the sandbox.
const sandboxExecutable = "/proc/1/exe"

// lockDescriptor is the sandbox's descriptor for the lock on Config.Dir, if there is one.
const lockDescriptor = 3

// hiddenRunEntries are the entries of /run that the sandbox does not inherit. nscd would resolve host
// names outside the sandbox.
var hiddenRunEntries = []string{"netns", "nscd", filepath.Base(overlayDir)}

// init runs the sandbox, the lab or a supervisor instead of main, so any executable that can call Run can
// also act in these roles.
func init() {
	var err error
	switch {
	case len(os.Args) == 2 && os.Args[0] == sandboxName && os.Getpid() == 1:
		err = runAsSandbox(os.Args[1])
	case len(os.Args) == 1 && os.Args[0] == labName && os.Getppid() == 1:
		err = runAsLab(os.Stdin, os.Stdout)
	case slices.Equal(os.Args, []string{sandboxExecutable, supervisorName}):
		err = runAsSupervisor(os.Stdin, os.Stdout)
	default:
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		syscall.Exit(1)
	}
	syscall.Exit(0)
}

// runAsSandbox starts the lab and reaps orphans until it exits. It then kills all remaining processes,
// and removes the directory temporary unless that is "".
func runAsSandbox(temporary string) (err error) {
	syscall.CloseOnExec(lockDescriptor)
	defer func() {
		_ = syscall.Kill(-1, syscall.SIGKILL) // reaches only this namespace, which may be empty
		reapUntil(0)
		err = errors.Join(err, os.RemoveAll(temporary))
	}()
	if err := mountPrivately(); err != nil {
		reason := fmt.Sprintf("%v.\n%s", err, namespaceAdvice)
		return gob.NewEncoder(os.Stdout).Encode(message{Outcome: &outcome{SetupError: reason}})
	}
	streams := []*os.File{os.Stdin, os.Stdout, os.Stderr}
	// The lab's mounts end with it, so that they cannot keep temporary from being removed.
	ownMounts := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS}
	lab, err := os.StartProcess(self, []string{labName}, &os.ProcAttr{Files: streams, Sys: ownMounts})
	if err != nil {
		return err
	}
	if status := reapUntil(lab.Pid); status != 0 {
		return fmt.Errorf("%s: %s", labName, describeStatus(status))
	}
	return nil
}

// reapUntil reaps children until pid has exited or none remains.
func reapUntil(pid int) (status syscall.WaitStatus) {
	for {
		reaped, err := syscall.Wait4(-1, &status, 0, nil)
		if reaped == pid || errors.Is(err, syscall.ECHILD) {
			return status
		}
	}
}

// mountPrivately gives the sandbox its own /proc, and its own /run/netns for the hosts.
func mountPrivately() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, ""); err != nil {
		return fmt.Errorf("making mounts private: %w", err)
	}
	if err := unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
		return fmt.Errorf("mounting /proc: %w", err)
	}
	// An unprivileged user cannot create /run/netns, so mount a new /run and bind the other entries
	// into it.
	old, err := os.Open("/run")
	if err != nil {
		return err
	}
	defer old.Close()
	entries, err := old.ReadDir(0)
	if err != nil {
		return err
	}
	if err := unix.Mount("tmpfs", "/run", "tmpfs", 0, "mode=755"); err != nil {
		return fmt.Errorf("mounting /run: %w", err)
	}
	for _, entry := range entries {
		if !slices.Contains(hiddenRunEntries, entry.Name()) {
			from := fmt.Sprintf("/proc/self/fd/%d/%s", old.Fd(), entry.Name())
			_ = mirror(from, filepath.Join("/run", entry.Name()), entry.Type()) // it may be gone, or private
		}
	}
	return os.Mkdir(overlayDir, 0o755)
}

// mirror makes a file, directory or link appear at a second path.
func mirror(from, to string, kind fs.FileMode) (err error) {
	switch kind {
	case fs.ModeSymlink:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case fs.ModeDir:
		err = os.Mkdir(to, 0o755)
	default:
		err = os.WriteFile(to, nil, 0o644)
	}
	if err != nil {
		return err
	}
	return unix.Mount(from, to, "", unix.MS_BIND|unix.MS_REC, "")
}
