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

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

var (
	errFileRemoved = errors.New("the file was removed before its command finished")
	errFileChanged = errors.New("the file was changed before its command ran")
	errNotStarted  = errors.New("the command was not started")
)

// Command is what a receiver runs for each file.
type Command struct {
	Args       []string
	Inbox      string // an absolute path
	Supervisor *execute.Supervisor
	Stdout     io.Writer
	Stderr     io.Writer

	// Execute, if not nil, handles each file instead of Supervisor.Run. It returns execute.ErrStopped
	// if it was interrupted, so that the file is handled again after a restart.
	Execute func(context.Context, *execute.Command) error
}

// Outcome describes how a command ended.
type Outcome struct {
	File   engine.File
	Label  string
	Exit   int    // the exit code, if there is one
	Reason string // empty after a success
}

// Run runs the command for the files that arrive, one at a time, and passes each outcome to report.
// It returns when ctx is done or report returns false, but never stops a running command. Without a
// command, it returns immediately.
func (r *Receiver) Run(ctx context.Context, report func(Outcome) bool) {
	if r.command == nil {
		return
	}
	defer close(r.runDone)
	defer r.persistOrWarn()
	lookup.AwaitRoster(ctx, hooks.Guard(r.node)) // A publisher may have been removed while the device was off.
	for ctx.Err() == nil {
		var job *engine.Job
		r.apply(func() { job = r.engine.Next() })
		if job == nil {
			r.persistOrWarn()
			select {
			case <-r.queued:
			case <-ctx.Done():
			}
			continue
		}
		outcome, ok := r.attemptLocked(ctx, job)
		outcome.Label = r.label(job.File)
		r.persistOrWarn()
		if ok && !report(outcome) {
			return
		}
	}
}

// start counts an attempt and flushes it, because the command may cut the power. It then checks the
// permissions, as the last step before the command. After errNotStarted, the job needs no outcome.
func (r *Receiver) start(job *engine.Job) (attempt int, err error) {
	r.apply(func() { attempt, err = r.engine.Start(job) })
	if errors.Is(err, engine.ErrJobReplaced) {
		return 0, errNotStarted
	}
	if err != nil {
		return 0, err
	}
	if err = r.persist(); err != nil {
		err = fmt.Errorf("the command was not started, because saving the attempt count failed: %w", err)
	} else if err = r.inbox.Allows(job.Sender.ID, hooks.Receipt{File: job.File, Key: job.Sender.Key, Peer: job.Sender.Name}); err != nil {
		err = fmt.Errorf("the command was not started: %w", err)
	} else {
		return attempt, nil
	}
	r.warnUnusable(job, err)
	r.apply(func() { r.engine.Unstart(job, err.Error()) })
	return 0, errNotStarted
}

func (r *Receiver) warnUnusable(job *engine.Job, reason error) {
	r.log.Warn("the command will not run until the file is published again", "file", job.File.Name, "reason", reason)
}

// attempt runs the command for a job, and records its outcome. ok is false if there is none,
// because the command cannot start or the receiver is shutting down.
func (r *Receiver) attempt(ctx context.Context, job *engine.Job) (outcome Outcome, ok bool) {
	file, err := r.openVerified(job.File)
	if isInstalled, _ := r.outcome(job.File); isInstalled && errors.Is(err, errFileRemoved) {
		// An interrupted attempt has deleted the image. Reads must fail, so that this one cannot install an empty file.
		file, err = disk.OS.OpenFile(os.DevNull, os.O_WRONLY, 0)
	}
	if err != nil {
		if r.inbox.CheckLatest(job.File) == nil { // otherwise, the next version is about to replace the job
			r.warnUnusable(job, err)
		}
		r.apply(func() { r.engine.Unusable(job, err.Error()) })
		return Outcome{}, false
	}
	defer file.Close() // it was only read

	stderr := &execute.LastLine{W: r.command.Stderr}
	r.running() // The command is not the cause of a change up to now.
	number, err := r.start(job)
	if errors.Is(err, errNotStarted) {
		return Outcome{}, false
	}
	command := &execute.Command{Args: r.command.Args, Stdin: file, Stdout: r.command.Stdout, Stderr: stderr}
	if err == nil {
		command.Env = r.environment(job, number)
		err = r.execute(context.WithoutCancel(ctx), command)
	}
	// A success counts even during a shutdown. The command may have caused it, and would then do so in each attempt.
	if err == nil {
		r.observe([]engine.File{job.File}, func() { r.engine.Succeed(job) })
		return Outcome{File: job.File}, true
	}
	if command.WasInterrupted(ctx, err) {
		return Outcome{}, false // It runs again after the restart.
	}
	outcome = Outcome{File: job.File, Reason: err.Error()}
	if failure, hasExitCode := errors.AsType[*execute.FailedError](err); hasExitCode {
		outcome.Exit = failure.Code
	}
	if line := stderr.String(); line != "" {
		outcome.Reason += ": " + line
	}
	r.observe(nil, func() { r.engine.Fail(job, outcome.Exit, outcome.Reason) })
	return outcome, true
}

// openVerified opens a file of the inbox if it still has the content that was delivered.
func (r *Receiver) openVerified(f engine.File) (*os.File, error) {
	name := r.inbox.Path(f)
	info, err := r.finder.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, errFileRemoved
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errFileChanged
	}
	file, err := r.finder.OpenFile(name, os.O_RDONLY, 0)
	if err != nil {
		return nil, err
	}
	// A section reader leaves the offset at 0 for the command. The extra byte detects growth.
	sum := sha256.New()
	_, err = io.Copy(sum, io.NewSectionReader(file, 0, info.Size()+1))
	if err == nil && hex.EncodeToString(sum.Sum(nil)) != f.SHA256 {
		err = errFileChanged
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// environment returns the variables that describe a job to its command.
func (r *Receiver) environment(job *engine.Job, attempt int) []string {
	id := ""
	if !job.IsRestored && !job.Sender.ID.IsZero() {
		id = job.Sender.ID.String()
	}
	member, _ := hooks.Guard(r.node).Policy().Member(job.Sender.Key)
	return append(lookup.PeerVariables(r.node, job.Sender.Key),
		"ZYRE_FILE="+filepath.Join(r.command.Inbox, filepath.FromSlash(r.inbox.Path(job.File))),
		"ZYRE_FILE_NAME="+job.File.Name,
		"ZYRE_FILE_GROUP="+console.Escape(job.File.Group),
		"ZYRE_FILE_SHA256="+job.File.SHA256,
		"ZYRE_FILE_LABEL="+r.label(job.File),
		"ZYRE_ATTEMPT="+strconv.Itoa(attempt),
		"ZYRE_PEER="+id,
		"ZYRE_PEER_NAME="+console.Escape(cmp.Or(job.Sender.Name, member.Name)),
	)
}
