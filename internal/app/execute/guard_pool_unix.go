//go:build unix

package execute

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
)

// maxIdle bounds the guards that wait for a command.
const maxIdle = 8

// roots has the guards of a supervisor. A guard is used again, because starting one takes several
// times as long as a short command.
type roots struct {
	mu   sync.Mutex
	idle []*root // guarded by mu
}

// root is a guard as zyre sees it.
type root struct {
	process *exec.Cmd
	channel *channel
	mark    string
}

// start has a guard start a command with these files.
func (rs *roots) start(c *Command, files [3]*os.File) (*tree, error) {
	for {
		r, isNew, err := rs.take()
		if err != nil {
			return nil, fmt.Errorf("starting a guard for the command: %w", err)
		}
		o, err := orderFor(c, r.mark)
		if err != nil {
			rs.keep(r)
			return nil, err
		}
		if err = r.channel.sendFiles(files); err == nil {
			err = r.channel.send(o)
		}
		if err == nil {
			return plant(rs, r, o), nil
		}
		if err = errors.Join(err, r.dismiss()); isNew {
			return nil, fmt.Errorf("the guard of the command: %w", err)
		}
	}
}

func orderFor(c *Command, mark string) (order, error) {
	cmd := exec.Command(c.Args[0], c.Args[1:]...)
	cmd.Env = append(c.environment(), markVariable+"="+mark)
	o := order{Path: []byte(cmd.Path), Dir: []byte(c.Dir), Args: convert[[]byte](cmd.Args), Env: convert[[]byte](cmd.Environ())}
	if c.Until != nil {
		o.Group = terminalGroup()
		o.Until = c.Until()
	}
	return o, cmd.Err
}

func (rs *roots) take() (r *root, isNew bool, err error) {
	rs.mu.Lock()
	if last := len(rs.idle) - 1; last >= 0 {
		r = rs.idle[last]
		rs.idle = rs.idle[:last]
	}
	rs.mu.Unlock()
	if r != nil {
		return r, false, nil
	}
	r, err = newRoot()
	return r, true, err
}

// keep takes back a guard that has no processes.
func (rs *roots) keep(r *root) {
	rs.mu.Lock()
	hasRoom := len(rs.idle) < maxIdle
	if hasRoom {
		rs.idle = append(rs.idle, r)
	}
	rs.mu.Unlock()
	if !hasRoom {
		_ = r.dismiss() // It had nothing to do.
	}
}

func (rs *roots) close() {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	for _, r := range rs.idle {
		_ = r.dismiss() // It had nothing to do.
	}
	rs.idle = nil
}

func newRoot() (*root, error) {
	self, err := selfPath()
	if err != nil {
		return nil, err
	}
	ours, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	defer ours.Close()
	defer theirs.Close()
	r := &root{mark: rand.Text()}
	if r.channel, err = newChannel(ours); err != nil {
		return nil, err
	}
	r.process = exec.Command(self, r.mark)
	r.process.Args[0] = guardName
	r.process.Stdin = theirs
	r.process.Stderr = os.Stderr
	// Signals to zyre's process group, SIGKILL and SIGSTOP among them, must not reach the guard.
	r.process.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := r.process.Start(); err != nil {
		return nil, errors.Join(err, r.channel.conn.Close())
	}
	return r, nil
}

// hangUp makes the guard kill all that it has, and exit.
func (r *root) hangUp() {
	_ = r.channel.conn.CloseWrite()               // It may have exited.
	_ = r.process.Process.Signal(syscall.SIGCONT) // It may be frozen.
}

// dismiss ends the guard, and waits for that.
func (r *root) dismiss() error {
	r.hangUp()
	return errors.Join(r.process.Wait(), r.channel.conn.Close())
}
