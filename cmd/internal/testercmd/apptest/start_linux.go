package apptest

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// self is the running executable, even after an update has replaced its file.
const self = "/proc/self/exe"

// exitTimeout is how long the sandbox may take to exit after an interrupt before it is killed.
const exitTimeout = 20 * time.Second

// namespaceAdvice is the advice for a user who is not allowed to create namespaces.
const namespaceAdvice = `Run it as root, or allow user namespaces: the sysctls user.max_user_namespaces and
kernel.unprivileged_userns_clone must not be 0, and kernel.apparmor_restrict_unprivileged_userns
must be 0. A container needs --privileged.`

// toolPath returns the PATH for the lab. A user's PATH often lacks the directories of ip and nft.
func toolPath() string { return os.Getenv("PATH") + ":/usr/local/sbin:/usr/sbin:/sbin" }

func hasTool(name string) bool {
	return slices.ContainsFunc(filepath.SplitList(toolPath()), func(dir string) bool {
		_, err := exec.LookPath(filepath.Join(dir, name))
		return err == nil
	})
}

// CheckSupport returns an error that matches ErrUnsupported if a utility or a permission that the test
// needs is missing.
func (c *Config) CheckSupport() error {
	for _, tool := range []struct{ name, pkg string }{{"ip", "iproute2"}, {"tc", "iproute2"}, {"nft", "nftables"}} {
		if !hasTool(tool.name) {
			return fmt.Errorf("%w: the program %s is missing: install %s", ErrUnsupported, tool.name, tool.pkg)
		}
	}
	if c.mayUse(Power) {
		if err := checkDisks(); err != nil {
			return fmt.Errorf("%w: %w", ErrUnsupported, err)
		}
	}
	return nil
}

// A sandbox is the caller's handle to the sandbox process.
type sandbox struct {
	cmd      *exec.Cmd
	requests io.WriteCloser // closing it ends the test
	messages io.Reader
	stderr   bytes.Buffer // only this program writes to it
}

// startSandbox starts the sandbox, which removes the directory temporary when it exits.
func startSandbox(ctx context.Context, request *labRequest, temporary string, newUserNamespace bool) (s *sandbox, err error) {
	s = &sandbox{cmd: exec.CommandContext(ctx, self, temporary)}
	s.cmd.Args[0] = sandboxName
	s.cmd.Env = append(os.Environ(), "PATH="+toolPath())
	s.cmd.Stderr = &s.stderr
	if request.lock != nil { // The sandbox outlives a killed caller.
		s.cmd.ExtraFiles = []*os.File{request.lock.File}
	}
	s.cmd.Cancel = func() error { return s.requests.Close() }
	if !request.copiesFromDisks() { // That takes as long as the files are large, and must not be cut short.
		s.cmd.WaitDelay = exitTimeout
	}
	// In a session of its own, the sandbox survives signals to the caller's group, and cleans up.
	// The IPC namespace removes the shared memory segments of killed servers.
	attr := &syscall.SysProcAttr{Setsid: true, Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWIPC}
	if newUserNamespace {
		attr.Cloneflags |= syscall.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	s.cmd.SysProcAttr = attr
	s.requests, err = s.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	s.messages, err = s.cmd.StdoutPipe()
	if err != nil {
		return nil, errors.Join(err, s.requests.Close())
	}
	return s, s.cmd.Start()
}

// runSandbox runs a test in a new sandbox, and returns when that has exited.
func runSandbox(ctx context.Context, request *labRequest, temporary string, onEvent func(Event)) (*outcome, error) {
	isRoot := os.Geteuid() == 0
	s, err := startSandbox(ctx, request, temporary, !isRoot)
	if isRoot && errors.Is(err, syscall.EPERM) {
		s, err = startSandbox(ctx, request, temporary, true) // root of a container may lack the capability
	}
	switch refused := syscall.Errno(0); {
	case errors.Is(err, syscall.ENOSPC):
		return nil, fmt.Errorf("%w: this user has reached the namespace limit.\n%s", ErrUnsupported, namespaceAdvice)
	case errors.As(err, &refused):
		return nil, fmt.Errorf("%w: creating namespaces failed: %w.\n%s", ErrUnsupported, refused, namespaceAdvice)
	case err != nil:
		return nil, err
	}
	_ = gob.NewEncoder(s.requests).Encode(request) // If the sandbox has exited, the reason is read below.
	messages := gob.NewDecoder(s.messages)
	var m message
	for m.Outcome == nil {
		m = message{}
		if messages.Decode(&m) != nil {
			break
		}
		if m.Event != nil {
			onEvent(*m.Event)
		}
	}
	err = s.cmd.Wait()
	if m.Outcome == nil {
		return nil, fmt.Errorf("the test process exited without a result: %w\n%s", err, bytes.TrimSpace(s.stderr.Bytes()))
	}
	return m.Outcome, nil
}
