//go:build long && unix

package releases

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

var programs = flag.String("programs", "", "absolute path of a `directory` with the program of the last release")

// processTimeout limits the lifetime of a process. Only a failing test waits that long.
const processTimeout = 90 * time.Second

// peerSuffix turns the path of a program into that of testdata/peer, built with the same packages.
const peerSuffix = "-peer"

// current is the path of the program that is built from this tree.
var current string

func TestMain(m *testing.M) { os.Exit(buildAndRun(m)) }

func buildAndRun(m *testing.M) int {
	flag.StringVar(&current, "current", "", "absolute `path` of the current program (default: build it and its peer)")
	flag.Parse()
	if *programs != "" && current == "" {
		dir, err := os.MkdirTemp("", "zyre")
		if err != nil {
			panic(err)
		}
		defer os.RemoveAll(dir)
		current = filepath.Join(dir, "current")
		build(current, "../../../../cmd/zyre")
		build(current+peerSuffix, "./testdata/peer")
	}
	return hosttest.Isolate(m.Run)
}

func build(program, source string) {
	if out, err := exec.Command("go", "build", "-ldflags=-w", "-o", program, source).CombinedOutput(); err != nil {
		panic(fmt.Sprintf("%v\n%s", err, out))
	}
}

// A mesh is the processes of one test. They send no beacons, or use a port of their own for them,
// so that the nodes of different tests do not discover each other.
type mesh struct {
	*testing.T
	dir    string   // working directory and home of all processes
	flags  []string // of all further nodes
	env    []string // additional environment of all further processes
	secure bool     // nodes that join need a key, for others to dial them
}

func (m *mesh) write(name string, data []byte) {
	m.Helper()
	if err := os.WriteFile(filepath.Join(m.dir, name), data, 0o600); err != nil {
		m.Fatal(err)
	}
}

// expectFile checks the content of a file in the working directory.
func (m *mesh) expectFile(name, want string) {
	m.Helper()
	got, err := os.ReadFile(filepath.Join(m.dir, name))
	if err != nil || string(got) != want {
		m.Errorf("%s contains %.100q, want %.100q: %v", name, got, want, err)
	}
}

// encrypt makes all further nodes use a shared passphrase.
func (m *mesh) encrypt() {
	m.write("secret", []byte(rand.Text()))
	m.flags = append(m.flags, "--secret-file=secret")
	m.secure = true
}

// useBeacons makes all further nodes discover each other by beacons on loopback.
func (m *mesh) useBeacons() {
	m.flags = append(m.flags, fmt.Sprint("--port=", hosttest.FreePort(m)))
}

// fields is a line of JSON output, or a part of one.
type fields = hosttest.Fields

// command prepares a process that stays on loopback and in the directory of the mesh.
func (m *mesh) command(program string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(m.Context(), processTimeout)
	m.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = m.dir
	cmd.Env = append([]string{"ZYRE_INTERFACE=lo", "HOME=" + m.dir, "PATH=" + os.Getenv("PATH")}, m.env...)
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

// start starts a command whose node connects to all nodes that have joined.
func (m *mesh) start(program string, args ...string) *hosttest.Process {
	m.Helper()
	end := slices.Index(args, "--")
	if end < 0 {
		end = len(args)
	}
	args = slices.Concat(args[:end], []string{"--json", "--port=-1"}, m.flags, args[end:])
	cmd := m.command(program, args...)
	if args[0] == "chat" || slices.Contains(args, "--each") {
		return hosttest.StartWithInput(m.T, cmd)
	}
	return hosttest.Start(m.T, cmd)
}

// keep is like start, but waits until the node is ready.
func (m *mesh) keep(program string, args ...string) *hosttest.Process {
	m.Helper()
	p := m.start(program, args...)
	p.AwaitReady()
	return p
}

// join is like start, but waits until the node is ready. Later nodes connect to it.
func (m *mesh) join(program string, args ...string) *hosttest.Process {
	m.Helper()
	key := ""
	if m.secure {
		path := filepath.Join(m.TempDir(), "cert")
		out, err := exec.CommandContext(m.Context(), program, "keygen", path).Output()
		if err != nil {
			m.Fatal(err)
		}
		key = "|" + strings.TrimSpace(string(out))
		args = slices.Insert(args, 1, "--cert="+path)
	}
	p := m.keep(program, args...)
	m.flags = append(m.flags, "--peer="+p.Endpoint+key)
	return p
}

// closeInput closes the standard input of a chat, or of a call with --each.
func (m *mesh) closeInput(p *hosttest.Process) {
	m.Helper()
	check.NoError(m.T, p.In.(io.Closer).Close())
}

// endInput is like closeInput, but also expects the lines and exit code 0.
func (m *mesh) endInput(p *hosttest.Process, lines ...fields) {
	m.Helper()
	m.closeInput(p)
	p.Finish(lines...)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
