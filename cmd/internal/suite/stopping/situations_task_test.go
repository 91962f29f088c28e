//go:build long

package stopping

import (
	"io"
	"os"
	"syscall"
	"time"
)

// The input of a task has two parts. A task that is interrupted while it reads gets only the first.
const (
	inputStart = "START\n"
	inputEnd   = "END\n"
)

// launchTask starts a task, and gives it all its input.
func (c *cell) launchTask(obstacles ...obstacle) *instance {
	in := c.launch(obstacles...)
	if c.row.input {
		io.WriteString(in.stdin, inputStart+inputEnd)
	}
	in.stdin.Close()
	return in
}

// awaitBegun waits until a task is at work, if that can be seen, and for the duration otherwise.
func (c *cell) awaitBegun(in *instance, otherwise time.Duration) {
	if c.row.begun == "" {
		in.exitsWithin(otherwise)
	} else if !holdsWithin(workLimit, func() bool { return !in.isRunning() || c.holds(c.row.begun) }) {
		c.t.Fatalf("the task has not begun: %q failed", c.row.begun)
	}
}

// wantHonest checks that a task that has exited with 0 has finished its work.
func (c *cell) wantHonest(in *instance) {
	c.t.Helper()
	c.wantNoTemporaryFiles()
	if !in.ProcessState.Success() {
		return
	}
	if c.row.fails {
		c.t.Fatal("the exit code is 0, want a failure")
	}
	c.write("stdout", in.stdout.text())
	if !holdsWithin(stopLimit, func() bool { return c.holds(c.row.done) }) {
		c.t.Errorf("the exit code is 0, but the work is not done: %q failed", c.row.done)
	}
}

// pressCtrlC checks that a task succeeds or dies of the signal, because a shell script would ignore an exit code.
func (c *cell) pressCtrlC() {
	in := c.launch(inTerminal)
	io.WriteString(in.stdin, inputStart)
	c.awaitBegun(in, stuckTime/3)
	io.WriteString(in.keyboard, "\x03")
	code := c.awaitExit(in, stopLimit, "Ctrl-C")
	if code > 0 {
		c.t.Errorf("the exit code is %d, want 0 or death by SIGINT", code)
	}
	if code != 0 && c.row.begun != "" { // Otherwise, it may not have been handling signals yet.
		c.wantMessage(in)
	}
	c.wantHonest(in)
}

func (c *cell) interrupt(sig os.Signal) {
	in := c.launch(func(_ *cell, in *instance) { in.attributes = withoutTerminal() })
	io.WriteString(in.stdin, inputStart)
	c.awaitBegun(in, stuckTime/3)
	if code := c.stop(in, sig); code < 0 && sig != syscall.SIGHUP && c.row.begun != "" {
		c.t.Errorf("without a terminal, the task ended with %v, want an exit code", in.ProcessState)
	}
	c.wantHonest(in)
}

func (c *cell) interruptTwice() {
	in := c.launchTask(blockStdout)
	in.exitsWithin(stuckTime)
	c.stopTwice(in)
	c.wantHonest(in)
}

func (c *cell) interruptBehind(obstacles ...obstacle) {
	in := c.launchTask(obstacles...)
	in.exitsWithin(stuckTime)
	c.stop(in, syscall.SIGTERM)
	c.wantHonest(in)
}

func (c *cell) finishSlowly() {
	in := c.launchTask(slowStdout)
	if code := c.awaitExit(in, workLimit, "its start"); code != 0 {
		c.t.Errorf("the exit code is %d, want 0", code)
	}
	c.wantHonest(in)
}

func (c *cell) finishWithoutStderr() {
	in := c.launchTask(verbose, closeStderr)
	want := 0
	if c.row.relays {
		want = 1
	}
	if code := c.awaitExit(in, workLimit, "its start"); code != want {
		c.t.Errorf("the exit code is %d, want %d", code, want)
	}
	c.wantHonest(in)
}

func (c *cell) finishWithoutStdout(obstacles ...obstacle) {
	in := c.launchTask(obstacles...)
	code := c.awaitExit(in, workLimit, "its start")
	if code != 0 || c.row.product {
		c.wantOutputFailure(in)
	}
	c.wantHonest(in)
}

// twoTasks starts a second instance while the first is at work. The first may finish before the second
// looks at the state, so the second may always succeed.
func (c *cell) twoTasks() {
	first := c.launchTask()
	c.awaitBegun(first, 0)
	both := []*instance{first, c.launchTask()}
	var succeeded *instance
	for _, in := range both {
		switch code := c.awaitExit(in, workLimit, "its start"); {
		case code == 0:
			succeeded = in
		case c.row.twice == harmless:
			c.t.Errorf("an instance exited with %d, want 0", code)
		default:
			c.wantMessage(in)
		}
	}
	if succeeded == nil {
		c.t.Fatal("both instances have failed")
	}
	c.wantHonest(succeeded)
	c.wantUnharmed()
}
