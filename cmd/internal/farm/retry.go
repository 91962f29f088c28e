package farm

import (
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

const (
	// MaxRetries limits Config.Retries, because the output of every attempt is kept until the last.
	MaxRetries = 20
	// maxLosses limits the attempts of an idempotent job. If this many workers were lost while they
	// ran it, the job itself is the likely cause.
	maxLosses = 5
	// maxStrikes is how many jobs may find no command on a worker before it is set aside. One is not
	// enough, because the job itself may name a program that does not exist.
	maxStrikes = 3
)

// A launch describes whether the command of an attempt got to do its work.
type launch int

const (
	launched    launch = iota
	toolMissing        // it ran, but its exit code says that a program could not be started
	notLaunched        // the worker could not start it
)

// toolMissingCodes are the exit codes with which sh, xargs, env and cmd.exe report that they could
// not start a program.
var toolMissingCodes = []int{126, 127, 9009}

func launchOf(end exitInfo) launch {
	switch {
	case end.NotStarted:
		return notLaunched
	case slices.Contains(toolMissingCodes, end.Exit):
		return toolMissing
	}
	return launched
}

// isBroken reports whether the worker seems unable to start the command.
func (w *worker) isBroken() bool { return w.strikes >= maxStrikes }

// judgeWorker updates the health of a worker from the outcome of a job. Test failures never count
// against it, because they may be real bugs that appear only on that host.
func (d *dispatcher) judgeWorker(a *attempt) {
	w := a.worker
	wasBroken := w.isBroken()
	switch {
	case a.launch == notLaunched:
		w.strikes = maxStrikes
	case a.launch == toolMissing && !w.hasLaunched:
		w.strikes++
	case a.launch == toolMissing:
		a.launch = launched // The command works on this worker, so the job is to blame.
	case a.Exit != noExit || a.Verdict == OK:
		d.noteLaunch(w)
	}
	w.probeAt = time.Time{}
	isHarmless := a.launch == notLaunched || d.cfg.Idempotent && d.isExcused(a)
	if w.isBroken() && isHarmless {
		w.probeAt = time.Now().Add(brokenRetryDelay)
	}
	if w.isBroken() && !wasBroken {
		w.lastErr = fmt.Errorf("it cannot start the command: %s", a.Reason)
		exception := "unless all other workers fail too"
		if isHarmless {
			exception = "except one a minute, to see whether it has recovered"
		}
		d.observer.Notice(fmt.Sprintf("%s gets no more jobs %s: %v", w.label(), exception, w.lastErr))
	}
}

// noteLaunch records that the command works on w.
func (d *dispatcher) noteLaunch(w *worker) {
	w.strikes = 0
	w.hasLaunched = true
	d.hasLaunched = true
}

// isExcused reports whether a failed attempt may be repeated elsewhere without using up a retry. A
// command that has printed anything but errors may have run tests, so it is never excused.
func (d *dispatcher) isExcused(a *attempt) bool {
	if a.launch == toolMissing {
		mayRunAgain := d.cfg.Idempotent || a.retries > 0 // A broken worker must not waste a retry.
		return mayRunAgain && !a.hasStdout
	}
	return a.launch == notLaunched
}

// handleFailure requeues a job that has failed or lost its worker, if that is allowed, and reports
// it otherwise.
func (d *dispatcher) handleFailure(a *attempt) error {
	job := a.Job
	if a.isRealFailure() {
		for _, earlier := range job.failures { // They can no longer become the job's result: see giveUp.
			earlier.Tests = earlier.Tests.OnlyFailed()
		}
	}
	job.failures = append(job.failures, a)
	if a.Verdict == InDoubt {
		job.losses++
	}
	switch {
	case a.Verdict == InDoubt && d.cfg.Idempotent && job.losses < maxLosses:
	case d.isExcused(a) && d.mayFindUntried(job):
		job.mustMove = true
	case d.isExcused(a) && d.isOwedRetry(job):
	case !d.spendRetry(job):
		if job.losses == maxLosses && a.Verdict == InDoubt {
			a.Reason = fmt.Sprintf("%d workers were lost while running it", maxLosses)
		}
		return d.giveUp(job)
	}
	switch {
	case a.Verdict == InDoubt:
		d.observer.Notice(fmt.Sprintf("%s was %s; retrying job %d", a.worker.label(), a.fateOfWorker(), a.Number))
	case a.launch != notLaunched:
		d.observer.Notice(fmt.Sprintf("retrying job %d, which failed on %s: %s", a.Number, a.worker.label(), a.Reason))
	}
	d.requeue(job)
	return nil
}

// fateOfWorker returns the word for what has happened to the worker of an attempt that is in doubt.
func (a *attempt) fateOfWorker() string {
	if a.Reason == reasonLost {
		return "lost"
	}
	return "stopped"
}

// isOwedRetry reports whether a retry that could not start should go back to a worker on which the
// command works. Each such attempt counts against the broken worker, so this cannot repeat forever.
func (d *dispatcher) isOwedRetry(job *Job) bool {
	return job.retries > 0 && slices.ContainsFunc(d.workers, (*worker).isProven)
}

// spendRetry uses one of the job's retries, and reports whether it had one left.
func (d *dispatcher) spendRetry(job *Job) bool {
	job.mustMove = false
	job.retries++
	return job.retries <= d.cfg.Retries
}

// reportStranded ends the wait of jobs that needed another worker, once none can be expected.
func (d *dispatcher) reportStranded() error {
	for _, job := range slices.Clone(d.queue) {
		if !job.mustMove || d.mayFindUntried(job) {
			continue
		}
		job.mustMove = false
		if d.isOwedRetry(job) || d.spendRetry(job) {
			continue
		}
		d.queue = slices.DeleteFunc(d.queue, func(other *Job) bool { return other == job })
		if err := d.giveUp(job); err != nil {
			return err
		}
	}
	return nil
}

// giveUp reports a job that will not pass. A real failure is more informative than any later attempt
// that was lost or could not start, so the most recent one is the result.
func (d *dispatcher) giveUp(job *Job) error {
	last := job.failures[len(job.failures)-1]
	for _, a := range job.failures {
		if a.isRealFailure() {
			last = a
		}
	}
	return d.conclude(last)
}

// isRealFailure reports whether the command of an attempt has run, and failed.
func (a *attempt) isRealFailure() bool { return a.Verdict == Failed && a.launch == launched }

// report passes the result of a job to the observer, and frees the output of all attempts.
func (d *dispatcher) report(final *attempt) error {
	defer final.Output.Close()
	for _, a := range final.failures {
		defer a.Output.Close()
		if a != final && a.isWorthReporting(final) {
			final.Retried = append(final.Retried, &a.Result)
		}
	}
	failed := slices.IndexFunc(final.Retried, func(r *Result) bool { return r.Verdict == Failed })
	if final.Verdict == OK && failed >= 0 {
		first := final.Retried[failed]
		final.IsFlaky = true
		final.Reason = fmt.Sprintf("it first failed on %s: %s", console.NameWithID(first.Worker.Name, first.Worker.ID), first.Reason)
	}
	return d.observer.Finished(&final.Result)
}

// isWorthReporting reports whether an unsuccessful attempt says anything about a job whose result is final.
func (a *attempt) isWorthReporting(final *attempt) bool {
	wasWorkersFault := a.launch != launched && !a.hasStdout && a.Worker.ID != final.Worker.ID
	return a.Verdict == InDoubt || !wasWorkersFault
}

// wasTriedOn reports whether the job has failed on a worker, or was lost with it.
func (j *Job) wasTriedOn(w *worker) bool {
	return slices.ContainsFunc(j.failures, func(a *attempt) bool { return a.Worker.ID == w.peer.ID })
}
