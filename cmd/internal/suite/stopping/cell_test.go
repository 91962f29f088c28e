//go:build long

package stopping

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const (
	// workLimit limits every wait for something that is bound to happen.
	workLimit = 2 * time.Minute
	// stopLimit is how long a command may take to exit after a signal. It should need a few seconds at most;
	// the rest allows for a loaded machine.
	stopLimit = 25 * time.Second
	// witnessFD is a descriptor that the command passes on to all its descendants without knowing it.
	witnessFD = 20
)

// prelude defines the functions for the scripts of a row.
const prelude = `await() { until "$@" >/dev/null 2>&1; do sleep 0.2; done; }
`

// handler is the program that commands run for each item. It hangs if the file stall exists.
const handler = `cd "$HOME"
if [ -e stall ]; then touch stalled; exec sleep 300; fi
sleep 0.1
cat >>sink
`

// A cell is one command in one situation, with its own directory and mesh.
type cell struct {
	t          *testing.T
	row        *row
	dir        string
	env        []string
	serverPort int
	ledger
	client *client // started on first use
}

func newCell(t *testing.T, r *row, bin string, needsRoster bool) *cell {
	c := &cell{t: t, row: r, dir: t.TempDir(), serverPort: hosttest.FreePort(t)}
	for _, dir := range []string{"src", "tmp", "peer-tmp"} {
		check.NoError(t, os.Mkdir(c.path(dir), 0o700))
	}
	c.write("src/first", "first\n")
	c.write("handler", handler)
	c.write("sink", "")
	c.env = append(os.Environ(), hosttest.HomeEnv(c.dir)...)
	c.env = append(c.env, "TMPDIR="+c.path("peer-tmp"), "PATH="+bin+":"+os.Getenv("PATH")+":/usr/sbin")
	c.env = append(c.env, fmt.Sprint("SERVER_PORT=", c.serverPort),
		fmt.Sprint("ZYRE_PORT=", hosttest.FreePort(t)), fmt.Sprint("OTHER_MESH=", hosttest.FreePort(t)))
	if r.needs != "" {
		if out, err := c.run(t.Context(), r.needs, ""); err != nil {
			t.Skipf("needs %q: %v\n%s", r.needs, err, out)
		}
	}
	if needsRoster && r.prepare != newRoster {
		c.prepare(newRoster)
	}
	for _, script := range r.peers {
		c.startPeer(c.command(context.Background(), script))
	}
	if r.prepare != "" {
		c.prepare(r.prepare)
	}
	return c
}

// prepare runs a script that must succeed.
func (c *cell) prepare(script string) {
	c.t.Helper()
	if out, err := c.run(c.t.Context(), script, ""); err != nil {
		c.t.Fatalf("preparing the cell with %q: %v\n%s", script, err, out)
	}
}

func (c *cell) path(name string) string { return filepath.Join(c.dir, name) }

func (c *cell) write(name, text string) {
	if err := os.WriteFile(c.path(name), []byte(text), 0o600); err != nil {
		c.t.Error(err)
	}
}

func (c *cell) exists(name string) bool {
	_, err := os.Stat(c.path(name))
	return err == nil
}

func (c *cell) command(ctx context.Context, script string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", prelude+script)
	cmd.Dir, cmd.Env, cmd.WaitDelay = c.dir, c.env, stopLimit
	return cmd
}

// run runs a script, and returns its output.
func (c *cell) run(ctx context.Context, script, input string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, workLimit)
	defer cancel()
	cmd := c.command(ctx, script)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// holds reports whether a script succeeds.
func (c *cell) holds(script string) bool {
	_, err := c.run(c.t.Context(), script, "")
	return err == nil
}

// A process is a started command.
type process struct {
	*exec.Cmd
	exited    chan struct{}
	allExited chan struct{} // closed when its descendants have exited too
}

// startProcess starts a command, whose extra files follow witnessFD. The caller must end it. The cell then waits
// for its descendants, which could otherwise write to the cell's directory while that is being removed.
func (c *cell) startProcess(cmd *exec.Cmd) process {
	witness, inherited, err := os.Pipe()
	check.NoError(c.t, err)
	defer inherited.Close()
	cmd.ExtraFiles = slices.Concat(make([]*os.File, witnessFD-3), []*os.File{inherited}, cmd.ExtraFiles)
	check.NoError(c.t, cmd.Start())
	p := process{cmd, make(chan struct{}), make(chan struct{})}
	go func() {
		defer close(p.exited)
		cmd.Wait()
	}()
	go func() {
		defer close(p.allExited)
		io.Copy(io.Discard, witness)
	}()
	c.t.Cleanup(func() {
		if !closesWithin(p.allExited, stopLimit) {
			c.t.Errorf("a child process of %q is still running %v after the cell has ended", cmd, stopLimit)
		}
		witness.Close()
		<-p.allExited
	})
	return p
}

func (p process) exitsWithin(limit time.Duration) bool { return closesWithin(p.exited, limit) }

func (p process) isRunning() bool { return !p.exitsWithin(0) }

// end asks a process that is no longer needed to exit, and kills it if it does not.
func (p process) end() {
	p.Process.Signal(syscall.SIGTERM)
	if !p.exitsWithin(time.Second) {
		p.Process.Kill()
	}
	<-p.exited
}

// startPeer starts a process that runs until the cell ends.
func (c *cell) startPeer(cmd *exec.Cmd) {
	log, err := os.CreateTemp(c.path("peer-tmp"), "stderr")
	check.NoError(c.t, err)
	defer log.Close()
	cmd.Stderr = log
	p := c.startProcess(cmd)
	c.t.Cleanup(func() {
		p.end()
		if text, _ := os.ReadFile(log.Name()); c.t.Failed() && len(text) > 0 {
			c.t.Logf("a peer printed:\n%s", tail(string(text)))
		}
	})
}

// An instance is a run of the command under test.
type instance struct {
	process
	stdin          io.WriteCloser
	stdout, stderr *stream
	name           string // its node's name
	attributes     *syscall.SysProcAttr
	terminal       *os.File // its controlling terminal, or nil
	keyboard       *os.File // the other side of terminal
	flags          string   // added to the row's command line
}

// newInstance returns an instance whose streams can be obstructed or replaced before it starts.
func (c *cell) newInstance() *instance {
	return &instance{name: "subject", stdout: newPipe(c.t), stderr: newPipe(c.t)}
}

func (c *cell) start(in *instance) *instance {
	args := c.row.args + in.flags
	if own, program, ok := strings.Cut(c.row.args, " -- "); ok {
		args = own + in.flags + " -- " + program
	}
	script := "ZYRE_NAME=" + in.name + ` TMPDIR="$HOME/tmp" exec zyre ` + args
	if in.stdout.isFile {
		script = limitFileSize + script
	}
	cmd := c.command(context.Background(), script)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = in.stdout.w, in.stderr.w, in.attributes
	cmd.ExtraFiles = []*os.File{in.terminal}
	var err error
	in.stdin, err = cmd.StdinPipe()
	check.NoError(c.t, err)
	in.process = c.startProcess(cmd)
	c.t.Cleanup(func() {
		in.end()
		if c.t.Failed() {
			c.t.Logf("zyre %s: %v\nstdout: %s\nstderr: %s", args, in.ProcessState, tail(in.stdout.text()), tail(in.stderr.text()))
		}
	})
	return in
}

// awaitExit waits for an instance and its descendants to exit, reads the rest of its output, and returns
// its exit code, which is -1 if a signal has killed it.
func (c *cell) awaitExit(in *instance, limit time.Duration, cause string) int {
	c.t.Helper()
	if !in.exitsWithin(limit) {
		c.t.Fatalf("the command is still running %v after %s", limit, cause)
	}
	if !closesWithin(in.allExited, stopLimit) {
		c.t.Fatalf("a child process is still running %v after the command has exited", stopLimit)
	}
	in.stdout.drain()
	in.stderr.drain()
	if strings.Contains(in.stderr.text(), "\ngoroutine ") {
		c.t.Error("the command crashed")
	}
	for line := range strings.Lines(in.stdout.text() + in.stderr.text()) {
		isForPeople := !strings.HasPrefix(line, "{") && !strings.Contains(line, "level=DEBUG")
		if isForPeople && strings.Contains(line, context.Canceled.Error()) {
			c.t.Errorf("the command printed Go's term for an interruption: %s", line)
		}
	}
	return in.ProcessState.ExitCode()
}

// stop signals an instance, and is then like awaitExit.
func (c *cell) stop(in *instance, sig os.Signal) int {
	c.t.Helper()
	in.Process.Signal(sig)
	return c.awaitExit(in, stopLimit, "the signal")
}

// stopTwice is like stop, with a second signal that cannot be taken for a duplicate of the first.
func (c *cell) stopTwice(in *instance) int {
	c.t.Helper()
	in.Process.Signal(syscall.SIGTERM)
	in.exitsWithin(1500 * time.Millisecond)
	return c.stop(in, syscall.SIGTERM)
}

func (c *cell) wantNoTemporaryFiles() {
	c.t.Helper()
	left, err := os.ReadDir(c.path("tmp"))
	check.NoError(c.t, err)
	if len(left) > 0 {
		c.t.Errorf("temporary files remain: %v", left)
	}
}

// wantMessage checks that an instance that has failed has said why.
func (c *cell) wantMessage(in *instance) {
	c.t.Helper()
	if !strings.Contains(in.stderr.text(), "zyre: ") {
		c.t.Error("the command failed without a message")
	}
}

// mustExplain reports whether a failed write needs a message. A closed pipe usually gives only the exit
// code of SIGPIPE, so that a command can be piped into head.
func (c *cell) mustExplain(in *instance) bool { return in.stdout.isFile || c.row.explains }

// wantOutputFailure checks how an instance has reported that it could not write its product.
func (c *cell) wantOutputFailure(in *instance) {
	c.t.Helper()
	want := 128 + int(syscall.SIGPIPE)
	if c.mustExplain(in) {
		want = 1
		c.wantMessage(in)
	}
	if in.ProcessState.ExitCode() != want {
		c.t.Errorf("after losing output, the command ended with %v, want exit code %d", in.ProcessState, want)
	}
}

func closesWithin(done <-chan struct{}, limit time.Duration) bool {
	select {
	case <-done:
	case <-time.After(limit):
	}
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// holdsWithin polls a condition, and reports whether it has come true within limit.
func holdsWithin(limit time.Duration, condition func() bool) bool {
	deadline := time.Now().Add(limit)
	for pause := 5 * time.Millisecond; !condition(); pause = min(2*pause, 250*time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
		<-time.After(pause)
	}
	return true
}

// tail returns the end of an output, for a report.
func tail(text string) string {
	text = strings.ReplaceAll(text, padding, "")
	return text[max(0, len(text)-600):]
}
