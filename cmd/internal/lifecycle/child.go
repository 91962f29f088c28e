package lifecycle

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// Child is a child process that runs the same executable.
type Child struct {
	cmd    *exec.Cmd
	In     io.WriteCloser
	Out    io.ReadCloser
	Stderr bytes.Buffer // standard error; read it after Wait
	Wait   func() error // waits for the process to exit; safe to call twice
}

// StartChild runs this executable with args, and without the FlagVariables. The process is killed
// when ctx is done, which from then on includes SIGHUP and SIGQUIT.
func StartChild(ctx context.Context, args ...string) (*Child, error) {
	CatchUrgentSignals(ctx)
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Env = withoutVariables(os.Environ())
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	c := &Child{cmd: cmd, In: in, Out: out, Wait: sync.OnceValue(cmd.Wait)}
	cmd.Stderr = &c.Stderr
	return c, cmd.Start()
}

// Kill terminates the process like kill -9. It returns nil if the process has already exited.
func (c *Child) Kill() error {
	err := c.cmd.Process.Kill()
	if errors.Is(err, os.ErrProcessDone) {
		err = nil
	}
	return err
}

// EachLine calls see for every JSON line that the process prints, until it exits.
func (c *Child) EachLine(see func(console.JSONEvent)) {
	lines := bufio.NewScanner(c.Out)
	for lines.Scan() {
		var ev console.JSONEvent
		if json.Unmarshal(lines.Bytes(), &ev) == nil {
			see(ev)
		}
	}
	_ = c.Wait() // the caller can get the error from Wait
}
