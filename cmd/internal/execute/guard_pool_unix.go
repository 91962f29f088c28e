//go:build unix

package execute

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
)

// maxIdleGuards limits the guards that are kept for reuse.
const maxIdleGuards = 8

// A guardPool holds a supervisor's idle guards. They are reused because starting one takes several
// times as long as a short command.
type guardPool struct {
	onSIGTERM func() // see Supervisor.OnSIGTERM; may be nil

	mu      sync.Mutex
	idle    []*guardProcess // guarded by mu
	witness *witness        // guarded by mu; nil until the first guard starts
}

// A guardProcess is zyre's handle to a guard.
type guardProcess struct {
	process   *exec.Cmd
	channel   *channel
	mark      string
	responses chan response // those about commands; closed when the guard has exited
}

// maxResponses is the number of responses that a guard sends about one command.
const maxResponses = 3

// listen receives the guard's responses, even while it is idle.
func (r *guardProcess) listen(w *witness, onSIGTERM func()) {
	defer close(r.responses)
	for {
		var next response
		if r.channel.receive(&next) != nil {
			return
		}
		if !next.GotSIGTERM {
			next.Signaled = next.Signaled && w.confirms()
			r.responses <- next
		} else if w.confirms() {
			onSIGTERM()
		}
	}
}

// start asks a guard to run a command with the given standard streams. An idle guard may have died, so
// it tries the next one until a new guard fails too.
func (pool *guardPool) start(c *Command, files [3]*os.File) (*tree, error) {
	for {
		r, isNew, err := pool.take()
		if err != nil {
			return nil, fmt.Errorf("starting the helper process that supervises the command: %w", err)
		}
		o, err := newRequest(c, r.mark)
		if err != nil {
			pool.keep(r)
			return nil, err
		}
		if err = r.channel.sendFiles(files); err == nil {
			err = r.channel.send(o)
		}
		if err == nil {
			return newTree(pool, r, o), nil
		}
		if err = errors.Join(err, r.shutDown()); isNew {
			return nil, fmt.Errorf("communicating with the helper process that supervises the command: %w", err)
		}
	}
}

func newRequest(c *Command, mark string) (request, error) {
	args := c.Args
	if c.Script != "" {
		args = []string{"/bin/sh", "-c", c.Script}
	}
	cmd := &exec.Cmd{Path: args[0], Args: args}
	if !strings.Contains(cmd.Path, "/") {
		cmd.Path, cmd.Err = LookPath(cmd.Path)
	}
	cmd.Env = append(c.environment(), markVariable+"="+mark)
	o := request{Path: []byte(cmd.Path), Dir: []byte(c.Dir), Args: convert[[]byte](cmd.Args), Env: convert[[]byte](cmd.Environ())}
	if c.Until != nil {
		o.Group = terminalGroup()
		o.Until = c.Until()
	}
	return o, cmd.Err
}

func (pool *guardPool) take() (r *guardProcess, isNew bool, err error) {
	pool.mu.Lock()
	if last := len(pool.idle) - 1; last >= 0 {
		r = pool.idle[last]
		pool.idle = pool.idle[:last]
	}
	if pool.witness == nil {
		pool.witness = startWitness()
	}
	w := pool.witness
	pool.mu.Unlock()
	if r != nil {
		return r, false, nil
	}
	r, err = pool.startGuard(w)
	return r, true, err
}

// keep returns a guard without processes to the pool.
func (pool *guardPool) keep(r *guardProcess) {
	pool.mu.Lock()
	hasRoom := len(pool.idle) < maxIdleGuards
	if hasRoom {
		pool.idle = append(pool.idle, r)
	}
	pool.mu.Unlock()
	if !hasRoom {
		_ = r.shutDown() // It was idle.
	}
}

func (pool *guardPool) close() {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	for _, r := range pool.idle {
		_ = r.shutDown() // It was idle.
	}
	pool.idle = nil
	if pool.witness != nil {
		pool.witness.close()
	}
}

func (pool *guardPool) startGuard(w *witness) (*guardProcess, error) {
	self, err := selfPath()
	if err != nil {
		return nil, err
	}
	parent, child, err := socketPair()
	if err != nil {
		return nil, err
	}
	defer parent.Close()
	defer child.Close()
	r := &guardProcess{mark: rand.Text(), responses: make(chan response, maxResponses)}
	r.channel, err = newChannel(parent)
	if err != nil {
		return nil, err
	}
	r.process = exec.Command(self, r.mark)
	r.process.Args[0] = guardName
	r.process.Stdin = child
	r.process.Stderr = os.Stderr
	// Signals to zyre's process group, SIGKILL and SIGSTOP among them, must not reach the guard.
	r.process.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := r.process.Start(); err != nil {
		return nil, errors.Join(err, r.channel.conn.Close())
	}
	if pool.onSIGTERM != nil {
		_ = r.channel.send(request{ReportSIGTERM: true}) // If the guard has died, the next request fails too.
	}
	go r.listen(w, pool.onSIGTERM)
	return r, nil
}

// hangUp half-closes the guard's socket, which makes it kill all its processes and exit.
func (r *guardProcess) hangUp() {
	_ = r.channel.conn.CloseWrite()               // It may have exited.
	_ = r.process.Process.Signal(syscall.SIGCONT) // It may be frozen.
}

// shutDown makes the guard exit, and waits for it.
func (r *guardProcess) shutDown() error {
	r.hangUp()
	return errors.Join(r.process.Wait(), r.channel.conn.Close())
}
