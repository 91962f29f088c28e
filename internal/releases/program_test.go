//go:build unix

package releases

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

var programs = flag.String("programs", "", "absolute path of a `folder` with the program of each release")

// patience limits the life of a process. Only a failing test waits that long.
const patience = 90 * time.Second

// current is the path of the program that is built from this tree.
var current string

func TestMain(m *testing.M) {
	flag.Parse()
	if *programs != "" {
		dir, err := os.MkdirTemp("", "zyre")
		if err != nil {
			panic(err)
		}
		defer os.RemoveAll(dir)
		current = filepath.Join(dir, "current")
		if out, err := exec.Command("go", "build", "-o", current, "../../cmd/zyre").CombinedOutput(); err != nil {
			panic(fmt.Sprintf("%v\n%s", err, out))
		}
	}
	m.Run()
}

// lacks lists the tested commands that a release doesn't have.
var lacks = map[string][]string{"b68ff69": {"call", "map", "post", "lease"}}

// bothWays runs test twice for each release that has the command. Of the programs a and b,
// one is released and the other is current.
func bothWays(t *testing.T, command string, test func(m *mesh, a, b string)) {
	if *programs == "" {
		t.Skip("needs the released programs: run make releases")
	}
	t.Parallel()
	files, err := os.ReadDir(*programs)
	if len(files) == 0 {
		t.Fatalf("no programs in %s: %v", *programs, err)
	}
	for _, file := range files {
		if slices.Contains(lacks[file.Name()], command) {
			continue
		}
		old := filepath.Join(*programs, file.Name())
		for _, pair := range [][2]string{{old, current}, {current, old}} {
			t.Run(filepath.Base(pair[0])+","+filepath.Base(pair[1]), func(t *testing.T) {
				t.Parallel()
				test(&mesh{T: t, dir: t.TempDir()}, pair[0], pair[1])
			})
		}
	}
}

// A mesh is the processes of one test. They send no beacons, so tests can't meet each other.
type mesh struct {
	*testing.T
	dir    string   // working folder and home of all processes
	flags  []string // of all further nodes
	secure bool     // nodes that join need a key, for others to dial them
}

func (m *mesh) write(name string, data []byte) {
	m.Helper()
	if err := os.WriteFile(filepath.Join(m.dir, name), data, 0o600); err != nil {
		m.Fatal(err)
	}
}

// fields is a line of JSON output, or a part of one.
type fields map[string]any

// has reports whether f has all fields of want, with values that print the same.
func (f fields) has(want fields) bool {
	for name, value := range want {
		if fmt.Sprint(f[name]) != fmt.Sprint(value) {
			return false
		}
	}
	return true
}

// A process is a running command. It is killed at the end of the test.
type process struct {
	t     *testing.T
	cmd   *exec.Cmd
	lines *bufio.Scanner
	wait  func() error
	keys  io.Writer // standard input of a chat, or of call --each
	id    string    // of its node; set by join
}

// start starts a command whose node connects to all nodes that have joined.
func (m *mesh) start(program string, args ...string) *process {
	m.Helper()
	end := slices.Index(args, "--")
	if end < 0 {
		end = len(args)
	}
	args = slices.Concat(args[:end], []string{"--json", "--port=-1"}, m.flags, args[end:])
	m.Log(filepath.Base(program), args)
	ctx, cancel := context.WithTimeout(m.Context(), patience)
	m.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = m.dir
	cmd.Env = []string{"ZYRE_INTERFACE=lo", "HOME=" + m.dir, "PATH=" + os.Getenv("PATH")}
	cmd.Stderr = m.Output()
	cmd.WaitDelay = 10 * time.Second
	out, err := cmd.StdoutPipe()
	if err != nil {
		m.Fatal(err)
	}
	var keys io.Writer
	if args[0] == "chat" || slices.Contains(args, "--each") {
		if keys, err = cmd.StdinPipe(); err != nil {
			m.Fatal(err)
		}
	}
	if err := cmd.Start(); err != nil {
		m.Fatal(err)
	}
	p := &process{t: m.T, cmd: cmd, keys: keys, lines: bufio.NewScanner(out), wait: sync.OnceValue(cmd.Wait)}
	m.Cleanup(func() { p.wait() })
	return p
}

// join is like start, but waits until the node is ready. Later nodes connect to it.
func (m *mesh) join(program string, args ...string) *process {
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
	p := m.start(program, args...)
	ready := p.expect(fields{"type": "READY"})
	p.id = fmt.Sprint(ready["peer"])
	m.flags = append(m.flags, fmt.Sprint("--peer=", ready["endpoint"], key))
	return p
}

// expect reads the output up to the next line that has the fields, and returns that line.
func (p *process) expect(want fields) fields {
	p.t.Helper()
	for p.lines.Scan() {
		p.t.Logf("%s: %.300s", p.cmd.Args[1], p.lines.Text())
		var line fields
		if json.Unmarshal(p.lines.Bytes(), &line) == nil && line.has(want) {
			return line
		}
	}
	p.t.Fatalf("%v has not printed %v: %v", p.cmd, want, p.wait())
	return nil
}

// finish expects the lines in this order, and then exit code 0.
func (p *process) finish(lines ...fields) {
	p.t.Helper()
	for _, line := range lines {
		p.expect(line)
	}
	for p.lines.Scan() {
		p.t.Logf("%s: %.300s", p.cmd.Args[1], p.lines.Text())
	}
	if err := p.wait(); err != nil {
		p.t.Fatalf("%v: %v", p.cmd, err)
	}
}
