//go:build unix

package releases

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/proctest"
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
type fields = proctest.Fields

// start starts a command whose node connects to all nodes that have joined.
func (m *mesh) start(program string, args ...string) *proctest.Process {
	m.Helper()
	end := slices.Index(args, "--")
	if end < 0 {
		end = len(args)
	}
	args = slices.Concat(args[:end], []string{"--json", "--port=-1"}, m.flags, args[end:])
	ctx, cancel := context.WithTimeout(m.Context(), patience)
	m.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = m.dir
	cmd.Env = []string{"ZYRE_INTERFACE=lo", "HOME=" + m.dir, "PATH=" + os.Getenv("PATH")}
	cmd.WaitDelay = 10 * time.Second
	if args[0] == "chat" || slices.Contains(args, "--each") {
		return proctest.StartWithInput(m.T, cmd)
	}
	return proctest.Start(m.T, cmd)
}

// join is like start, but waits until the node is ready. Later nodes connect to it.
func (m *mesh) join(program string, args ...string) *proctest.Process {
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
	p.AwaitReady()
	m.flags = append(m.flags, "--peer="+p.Endpoint+key)
	return p
}
