//go:build long

package windows

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

var programs = flag.String("programs", "", "absolute path of a `directory` with zyre, zyre.exe and job.exe")

const (
	// processTimeout limits the lifetime of a test's processes. Only a failing test waits that long.
	processTimeout = 2 * time.Minute
	// wait gives a command enough time to find its peer on a busy machine.
	wait = "--wait=1m"
)

// A system is what a program is built for.
type system string

const (
	linux   system = "Linux"
	windows system = "Windows"
)

// A mesh is the processes of one test. They find each other by beacons, on a port of their own.
type mesh struct {
	*testing.T
	ctx   context.Context
	dir   string   // working directory of all processes
	flags []string // of all further nodes
}

func newMesh(t *testing.T) *mesh {
	if *programs == "" {
		t.Skip("needs Wine: run make windows")
	}
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), processTimeout)
	t.Cleanup(cancel)
	flags := []string{"--json", fmt.Sprint("--port=", hosttest.FreePort(t))}
	return &mesh{T: t, ctx: ctx, dir: t.TempDir(), flags: flags}
}

// bothWays runs test twice. Of the systems a and b, one is Windows and the other is Linux.
func bothWays(t *testing.T, test func(m *mesh, a, b system)) {
	t.Parallel()
	t.Run("Windows,Linux", func(t *testing.T) { test(newMesh(t), windows, linux) })
	t.Run("Linux,Windows", func(t *testing.T) { test(newMesh(t), linux, windows) })
}

// job returns the command line of testdata/job. Wine's drive Z: is the root directory.
func job(args ...string) []string {
	return append([]string{"Z:" + filepath.Join(*programs, "job.exe")}, args...)
}

func (m *mesh) write(name string, data []byte) {
	m.Helper()
	path := filepath.Join(m.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		m.Fatal(err)
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		m.Fatal(err)
	}
}

// has reports whether a file has this content.
func (m *mesh) has(name string, want []byte) bool {
	got, err := os.ReadFile(filepath.Join(m.dir, name))
	return err == nil && bytes.Equal(got, want)
}

// await waits until a condition holds that no process reports.
func (m *mesh) await(what string, holds func() bool) {
	m.Helper()
	poll := time.NewTicker(100 * time.Millisecond)
	defer poll.Stop()
	for !holds() {
		select {
		case <-poll.C:
		case <-m.ctx.Done():
			m.Fatalf("waited in vain until %s", what)
		}
	}
}

// fields is a line of JSON output, or a part of one.
type fields = hosttest.Fields

// A process is a running command. Wine turns its signal SIGINT into Ctrl-C.
type process struct {
	*hosttest.Process
	m *mesh
}

// command returns a command that runs zyre with exactly these arguments. Wine's loader becomes
// the Windows process, so signals reach it.
func (m *mesh) command(on system, args ...string) *exec.Cmd {
	m.Log(on, args)
	argv := []string{filepath.Join(*programs, "zyre")}
	if on == windows {
		argv = []string{"wine", argv[0] + ".exe"}
	}
	cmd := exec.CommandContext(m.ctx, argv[0], slices.Concat(argv[1:], args)...)
	cmd.Dir = m.dir
	cmd.Env = []string{"ZYRE_INTERFACE=lo", "HOME=" + m.dir}
	for _, name := range []string{"PATH", "LC_ALL", "WINEPREFIX", "WINEDEBUG", "WINEDLLOVERRIDES"} {
		cmd.Env = append(cmd.Env, name+"="+os.Getenv(name))
	}
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

// hasExited reports whether a command has ended with this exit code. Wine's server kills a
// process that takes a second to exit, which happens on a busy machine. Its code is lost then.
func (m *mesh) hasExited(cmd *exec.Cmd, code int) bool {
	if cmd.ProcessState == nil {
		return false
	}
	killed := cmd.ProcessState.Sys().(syscall.WaitStatus).Signal() == syscall.SIGKILL
	codeIsLost := killed && cmd.Args[0] == "wine" && m.ctx.Err() == nil
	return codeIsLost || cmd.ProcessState.ExitCode() == code
}

// output runs a command that must end with this exit code, and returns its standard output.
func (m *mesh) output(cmd *exec.Cmd, code int) string {
	m.Helper()
	if cmd.Stderr == nil {
		cmd.Stderr = m.Output()
	}
	out, err := cmd.Output()
	if !m.hasExited(cmd, code) {
		m.Fatalf("%v: got %v, want exit code %d\n%s", cmd, err, code, out)
	}
	return string(out)
}

// run runs a command that joins no mesh, and returns its standard output. It must succeed.
func (m *mesh) run(on system, args ...string) string {
	m.Helper()
	return m.output(m.command(on, args...), 0)
}

// start starts a command with the flags of the mesh.
func (m *mesh) start(on system, args ...string) *process {
	m.Helper()
	end := slices.Index(args, "--")
	if end < 0 {
		end = len(args)
	}
	cmd := m.command(on, slices.Concat(args[:end], m.flags, args[end:])...)
	p := hosttest.Start(m.T, cmd)
	context.AfterFunc(m.ctx, p.CloseOutput)
	return &process{p, m}
}

// join is like start, but waits until the node is ready.
func (m *mesh) join(on system, args ...string) *process {
	m.Helper()
	p := m.start(on, args...)
	p.AwaitReady()
	return p
}

// exit expects the lines in this order, and then an exit code.
func (p *process) exit(code int, lines ...fields) {
	p.m.Helper()
	if err := p.Wait(lines...); !p.m.hasExited(p.Cmd, code) {
		p.m.Fatalf("%v: got %v, want exit code %d", p.Cmd, err, code)
	}
}

// Finish is like hosttest.Process.Finish, but tolerates an exit code that Wine has lost.
func (p *process) Finish(lines ...fields) {
	p.m.Helper()
	p.exit(0, lines...)
}
