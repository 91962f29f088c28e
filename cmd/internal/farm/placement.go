package farm

import (
	"slices"
	"time"
)

// The first worker that is ready must not take all jobs of a short run. These limits only delay jobs
// beyond its fair share: every worker gets one job immediately.
const (
	// discoveryTime is how long more workers are expected after the first was discovered. It covers
	// reverse and relayed connections on a LAN.
	discoveryTime = 750 * time.Millisecond
	// assumedWorkers is how many workers are expected during that time.
	assumedWorkers = 16
	// minGrace is the shortest wait for workers that are still preparing when the first is ready. If
	// that one took longer, the others get the same time again.
	minGrace = 5 * time.Second
)

func (d *dispatcher) isDiscovering() bool { return time.Since(d.discoveredAt) < discoveryTime }

// isExpected reports whether a healthy worker is ready, or will probably be soon.
func (d *dispatcher) isExpected(w *worker) bool {
	isWorthWaiting := w.phase == preparing && time.Now().Before(d.graceEnd)
	isReady := w.phase == ready && !w.isBroken()
	return isReady || isWorthWaiting
}

// isCandidate reports whether a healthy worker is ready, or will be at some time.
func (w *worker) isCandidate() bool {
	isAlive := w.phase == ready || w.phase == preparing
	return isAlive && !w.isBroken()
}

// mayFindUntried reports whether the job can hope for a worker on which it has not failed yet.
func (d *dispatcher) mayFindUntried(job *Job) bool {
	return d.isDiscovering() || slices.ContainsFunc(d.workers, func(w *worker) bool { return w.isCandidate() && !job.wasTriedOn(w) })
}

// isUsable reports whether a worker may get jobs. If the command starts nowhere, broken workers are
// used after all, so that each job fails with its own reason, as it would locally.
func (d *dispatcher) isUsable(w *worker) bool {
	if w.phase != ready || !w.isBroken() {
		return w.phase == ready
	}
	isWorseThanOthers := d.hasLaunched && !w.hasLaunched
	return !isWorseThanOthers && !d.isDiscovering() && !slices.ContainsFunc(d.workers, (*worker).isCandidate)
}

// mayProbe reports whether a job should test if a broken worker has been repaired. If it has not, the job
// must be able to move to a worker on which the command works.
func (d *dispatcher) mayProbe(w *worker, job *Job) bool {
	isDue := !w.probeAt.IsZero() && time.Now().After(w.probeAt)
	return isDue && w.running == 0 && len(job.failures) == 0 && slices.ContainsFunc(d.workers, (*worker).isProven)
}

// isProven reports whether the command has started on a worker that is still healthy.
func (w *worker) isProven() bool { return w.hasLaunched && w.isCandidate() }

// fairShare returns how many jobs one worker may run while others are still expected.
func (d *dispatcher) fairShare() int {
	expected := 0
	isWaiting := d.isDiscovering()
	for _, w := range d.workers {
		if d.isExpected(w) {
			expected++
			isWaiting = isWaiting || w.phase == preparing
		}
	}
	if !isWaiting {
		return maxSlots
	}
	if d.isDiscovering() {
		expected = max(expected, assumedWorkers)
	}
	unfinished := len(d.running) - len(d.settling) + len(d.queue) + len(d.input.jobs)
	return (unfinished + expected - 1) / max(expected, 1)
}

// freeWorker returns the best worker with a free slot for a job, or nil. A retry waits for a worker
// that has not tried the job yet, if there is one. Any job waits for a dependable worker, rather than go to one that
// is stopping.
func (d *dispatcher) freeWorker(job *Job) (best *worker) {
	isUntried := func(w *worker) bool { return d.isExpected(w) && !job.wasTriedOn(w) }
	needsUntried := job.mustMove || d.isDiscovering() || slices.ContainsFunc(d.workers, isUntried)
	isAlternative := func(w *worker) bool { return w.isDependable() && !job.wasTriedOn(w) }
	avoidsStopping := d.isDiscovering() || slices.ContainsFunc(d.workers, isAlternative)
	share := d.fairShare()
	for _, w := range d.workers {
		isExcluded := needsUntried && job.wasTriedOn(w) || avoidsStopping && w.isStopping
		if isExcluded || !w.isFree() || w.running >= share {
			continue
		}
		if !d.isUsable(w) && !d.mayProbe(w, job) {
			continue
		}
		if best == nil || w.isBetterThan(best) {
			best = w
		}
	}
	return best
}

// isDependable reports whether the worker will accept a job once one of ours has ended. One that has recently
// rejected a job may be a standby, which never will.
func (w *worker) isDependable() bool {
	return w.phase == ready && !w.isStopping && !w.isPaused && !w.isBroken() && !w.isContended()
}

// isBetterThan prefers a worker that is not stopping, then one that other callers are not using, and then the less
// loaded one.
func (w *worker) isBetterThan(other *worker) bool {
	if w.isStopping != other.isStopping {
		return other.isStopping
	}
	if w.isContended() != other.isContended() {
		return other.isContended()
	}
	return w.running < other.running
}
