package rollout

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// maxStarts is how often a command starts for one file without ending by itself. It keeps a
// command that restarts the device from doing so forever.
const maxStarts = 10

// Command is what a receiver runs for each file.
type Command struct {
	Args       []string
	Inbox      string // an absolute path
	Supervisor *execute.Supervisor
	Stdout     io.Writer
	Stderr     io.Writer
}

// Outcome is the end of a command.
type Outcome struct {
	File   hooks.File
	Exit   int    // the exit code, if the command has ended by itself
	Reason string // empty after a success
}

// Run runs the command for the files that arrive, and passes each outcome to report. It returns
// when ctx has ended or report returns false, and never stops a running command. Without a
// command, it returns at once.
func (r *Receiver) Run(ctx context.Context, report func(Outcome) bool) {
	n := r.runner
	if n == nil {
		return
	}
	defer close(n.ended)
	defer func() { n.warn(n.journal.Sync()) }()
	for ctx.Err() == nil {
		r.mu.Lock()
		j := n.dequeue()
		r.mu.Unlock()
		if j != nil {
			if outcome, hasEnded := n.attempt(ctx, j); hasEnded && !report(outcome) {
				return
			}
			continue
		}
		n.warn(n.journal.Sync())
		select {
		case <-n.wake:
		case <-ctx.Done():
		}
	}
}

// attempt runs the command for a job, and records the result. It reports false if there is none,
// because the file is gone or the receiver ends.
func (n *runner) attempt(ctx context.Context, j *job) (_ Outcome, hasEnded bool) {
	file, err := n.openVerified(j.file)
	if err != nil {
		n.log.Warn("the command does not run until the file is published again", "file", j.file.Name, "reason", err)
		n.settle(j, j.starts, held, result{State: refused, Reason: err.Error()})
		return Outcome{}, false
	}
	defer file.Close() // it was only read
	stderr := &execute.LastLine{W: n.command.Stderr}
	if j.starts >= maxStarts {
		err = fmt.Errorf("the command was interrupted %d times", j.starts)
	} else {
		n.settle(j, j.starts+1, due, result{State: waiting})
		n.warn(n.journal.Sync())
		c := &execute.Command{Args: n.command.Args, Env: n.environment(j), Stdin: file, Stdout: n.command.Stdout, Stderr: stderr}
		err = n.command.Supervisor.Run(context.WithoutCancel(ctx), c)
	}
	if err == nil {
		n.settle(j, 0, succeeded, result{State: done})
		return Outcome{File: j.file}, true
	}
	failure, hasExited := errors.AsType[*execute.FailedError](err)
	// A service manager signals the command together with the receiver, in any order.
	endsWithUs := hasExited && failure.IsFromOutside() && lifecycle.Pause(ctx, lifecycle.SignalGap) != nil
	if endsWithUs || errors.Is(err, execute.ErrStopped) {
		return Outcome{}, false
	}
	is := result{State: failed, Reason: err.Error()}
	if hasExited {
		is.Exit = failure.Code
	}
	if line := stderr.String(); line != "" {
		is.Reason += ": " + line
	}
	n.settle(j, 0, held, is)
	return Outcome{File: j.file, Exit: is.Exit, Reason: is.Reason}, true
}

// settle is like record, but takes the lock and sets the number of starts.
func (n *runner) settle(j *job, starts int, at stage, is result) {
	n.mu.Lock()
	defer n.mu.Unlock()
	j.starts = starts
	n.record(j, at, is)
}

// openVerified opens a file of the inbox if it still has the content that was delivered.
func (n *runner) openVerified(f hooks.File) (*os.File, error) {
	errChanged := errors.New("the file was changed before its command ran")
	name := filepath.FromSlash(n.inbox.Path(f))
	info, err := n.journal.Root().Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, errors.New("the file was removed before its command had ended")
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errChanged
	}
	file, err := n.journal.Root().Open(name)
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	_, err = io.Copy(sum, io.NewSectionReader(file, 0, info.Size()+1))
	if err == nil && hex.EncodeToString(sum.Sum(nil)) != f.SHA256 {
		err = errChanged
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// environment returns the variables of the command for a job.
func (n *runner) environment(j *job) []string {
	id := ""
	if !j.sender.id.IsZero() {
		id = j.sender.id.String()
	}
	member, _ := hooks.Guard(n.node).Policy().Member(j.sender.key)
	return append(lookup.PeerVariables(n.node, j.sender.key),
		"ZYRE_FILE="+filepath.Join(n.command.Inbox, filepath.FromSlash(n.inbox.Path(j.file))),
		"ZYRE_FILE_NAME="+j.file.Name,
		"ZYRE_FILE_GROUP="+console.Escape(j.file.Group),
		"ZYRE_FILE_SHA256="+j.file.SHA256,
		"ZYRE_ATTEMPT="+strconv.Itoa(j.starts),
		"ZYRE_PEER="+id,
		"ZYRE_PEER_NAME="+console.Escape(cmp.Or(j.sender.name, member.Name)),
	)
}
