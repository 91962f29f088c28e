//go:build long && unix

// These tests check how each command that runs other programs supervises them.

package execute_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/farm"
	"github.com/zyremesh/go-zyre/cmd/internal/leasecmd"
	"github.com/zyremesh/go-zyre/cmd/internal/letterscmd"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestMain(m *testing.M) {
	newCall := func() *cobra.Command { return farm.NewCall(nil) }
	root := clitest.Root(farm.NewServe, newCall, letterscmd.NewInbox, letterscmd.NewPost, leasecmd.New, meshcmd.NewListen, meshcmd.NewWhisper)
	if code, ran := clitest.Program(root); ran {
		syscall.Exit(code) // Under the race detector, os.Exit takes a second.
	}
	long.Overlap()
	hosttest.Main(m, clitest.IgnoreProbe())
}

// A user is a zyre command that uses the supervisor to run other programs.
type user struct {
	name    string
	args    func(*trial) []string // up to "--"
	trigger []string              // the command that makes it run the program; none for a lease
}

var (
	serve = user{
		name:    "serve",
		args:    func(*trial) []string { return []string{"serve", "job"} },
		trigger: []string{"call", "job", "--wait", "1m"},
	}
	inbox = user{
		name: "inbox",
		args: func(r *trial) []string {
			return []string{"inbox", "--service", "job", "--tries", "1", "--box", r.path("in")}
		},
		trigger: []string{"post", "@job", "hello", "--wait", "1m", "--box"},
	}
	listen = user{
		name:    "listen",
		args:    func(*trial) []string { return []string{"listen", "--name", "job", "--on", "whisper"} },
		trigger: []string{"whisper", "job", "hello", "--wait", "1m"},
	}
	hold = user{
		name: "lease hold",
		args: func(r *trial) []string {
			isQuick := !long.Wanted()
			if isQuick {
				hosttest.WriteFile(r.t, r.path("vote"), meshtest.PromisedFile)
			}
			voter := clitest.Start(r.t, nil, clitest.OnLoopback(r.port, "lease", "vote", "job", "--file", r.path("vote"))...)
			voter.Want("\n")
			_, id, _ := strings.Cut(strings.TrimSpace(voter.Stdout.String()), "--voter ")
			if isQuick {
				meshtest.ReleasePromises(r.t, r.port, id)
			}
			return []string{"lease", "hold", "job", "--voter", id}
		},
	}
	allUsers = []user{serve, inbox, listen, hold}
)

func forEach(t *testing.T, users []user, test func(*trial)) {
	t.Parallel()
	for _, u := range users {
		t.Run(u.name, func(t *testing.T) {
			t.Parallel()
			test(&trial{t: t, user: u, dir: t.TempDir(), port: clitest.Port(t), output: clitest.NewOutput()})
		})
	}
}

// A trial is one process of zyre that runs a script once.
type trial struct {
	t           *testing.T
	user        user
	dir         string
	port        string
	zyre        *exec.Cmd
	output      *clitest.Output  // of zyre, both streams
	peer        *clitest.Command // the trigger
	said        *bufio.Reader    // what the script writes to its file 8
	scriptInput *os.File         // what it reads from its file 9
}

func (r *trial) path(name string) string { return filepath.Join(r.dir, name) }

// prepare makes the process of zyre. All processes of the script inherit two pipes.
func (r *trial) prepare(script string, flags ...string) {
	self, err := os.Executable()
	r.must(err)
	r.must(syscall.Mkfifo(r.path("said"), 0o600))
	r.must(syscall.Mkfifo(r.path("told"), 0o600))
	args := clitest.OnLoopback(r.port, slices.Concat(r.user.args(r), flags)...)
	r.zyre = exec.Command(self, append(args, "--", "sh", "-c", "exec 8>said 9<told\n"+script)...)
	r.zyre.Dir = r.dir
	r.zyre.Env = append(os.Environ(), clitest.AsProgram+"=1")
	r.zyre.Stdout = r.output
	r.zyre.Stderr = r.output
	r.zyre.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
}

// launch starts zyre, and waits until the script has begun.
func (r *trial) launch() {
	r.must(r.zyre.Start())
	r.t.Cleanup(func() {
		r.zyre.Process.Kill()
		r.zyre.Wait()
		if r.t.Failed() {
			r.t.Logf("zyre has printed:\n%s", r.output)
		}
	})
	if trigger := slices.Clone(r.user.trigger); trigger != nil {
		if trigger[len(trigger)-1] == "--box" {
			trigger = append(trigger, r.path("out"))
		}
		r.peer = clitest.Start(r.t, nil, clitest.OnLoopback(r.port, trigger...)...)
	}
	r.within("the script begins", func() {
		said, _ := os.Open(r.path("said"))
		r.scriptInput, _ = os.OpenFile(r.path("told"), os.O_WRONLY, 0)
		r.said = bufio.NewReader(said)
	})
	r.t.Cleanup(func() { r.scriptInput.Close() })
}

func (r *trial) start(script string, flags ...string) {
	r.prepare(script, flags...)
	r.launch()
}

func (r *trial) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// within fails the test if wait does not return.
func (r *trial) within(what string, wait func()) {
	r.t.Helper()
	done := make(chan struct{})
	go func() {
		defer close(done)
		wait()
	}()
	select {
	case <-done:
	case <-time.After(clitest.Timeout / 2):
		r.t.Fatalf("waited in vain until %s", what)
	}
}

// nextLine returns the next line of the script.
func (r *trial) nextLine() (line string) {
	r.t.Helper()
	r.within("the script says something", func() { line, _ = r.said.ReadString('\n') })
	return strings.TrimSpace(line)
}

// wantNoneLeft waits until no process has the script's pipe open. It returns the last lines.
func (r *trial) wantNoneLeft() string {
	r.t.Helper()
	var rest []byte
	r.within("all processes have ended", func() { rest, _ = io.ReadAll(r.said) })
	return string(rest)
}

func (r *trial) signal(sig syscall.Signal) { r.must(r.zyre.Process.Signal(sig)) }

func (r *trial) wantExit(code int) {
	r.t.Helper()
	r.within("zyre ends", func() { r.zyre.Wait() })
	if got := r.zyre.ProcessState.ExitCode(); got != code {
		r.t.Errorf("exit code %d, want %d", got, code)
	}
}

func (r *trial) wantPrinted(out *clitest.Output, text string) {
	r.t.Helper()
	if !out.Await(text) {
		r.t.Fatalf("%q is not in:\n%s", text, out)
	}
}

// answer returns where the script's standard output goes.
func (r *trial) answer() *clitest.Output {
	if r.user.name == serve.name || r.user.name == inbox.name {
		return r.peer.Stdout
	}
	return r.output
}
