package rollout

import "github.com/zyremesh/go-zyre/internal/hooks"

// job is the command for the newest version of a file. Receiver.mu guards it.
type job struct {
	file   hooks.File
	sender sender
	result result
	starts int    // of commands that have not ended by themselves
	run    string // of the publisher that hears of a failure instead of causing another attempt
	// isEarly means that a question has found the file before its event came.
	isEarly bool
}

// answers reports whether the job has the answer to a question about f. The end of its command is
// no answer to a later run of a publisher. That gets another attempt after a failure, and after a
// success, the file may have been changed. j may be nil.
func (j *job) answers(f hooks.File, q *openQuestion) bool {
	if j == nil || j.file != f {
		return false
	}
	if j.result.State.isFinal() {
		return j.run == q.run || j.isUnclaimedOf(q)
	}
	return j.result.State == waiting
}

// hasSucceeded reports whether the command has succeeded for f. j may be nil.
func (j *job) hasSucceeded(f hooks.File) bool {
	return j != nil && j.file == f && j.result.State == done
}

func (j *job) isUnclaimedOf(q *openQuestion) bool { return j.run == "" && j.sender.id == q.sender.id }

// runner runs the command of a Receiver for one file after the other. The callers of its methods
// in this file must hold Receiver.mu.
type runner struct {
	*Receiver
	command *Command
	journal journal
	wake    chan struct{} // has a value after the queue has grown
	ended   chan struct{} // closed when Run has returned

	// There is one job for each file of the inbox, and the queue has each path at most once. So
	// the limits of the inbox bound them.
	jobs   map[string]*job // by path in the inbox
	queue  []string
	queued map[string]bool
}

// newRunner opens the journal, and queues the files whose command has not ended.
func newRunner(r *Receiver, command *Command) (*runner, error) {
	j, err := openJournal(command.Inbox, r.inbox)
	if err != nil {
		return nil, err
	}
	n := &runner{
		Receiver: r, command: command, journal: j, wake: make(chan struct{}, 1), ended: make(chan struct{}),
		jobs: map[string]*job{}, queued: map[string]bool{},
	}
	for _, receipt := range r.inbox.Receipts() {
		path := r.inbox.Path(receipt.File)
		next := &job{file: receipt.File, sender: sender{name: receipt.Peer, key: receipt.Key}, result: result{State: absent}}
		stored := j.get(path)
		if stored.SHA256 != receipt.SHA256 {
			stored = entry{Stage: due}
		}
		next.starts = stored.Starts
		n.jobs[path] = next
		switch stored.Stage {
		case succeeded:
			next.result.State = done
		case due:
			n.enqueue(next)
		}
	}
	for _, stored := range j.All() {
		if n.jobs[stored.Path] == nil && stored.Path != begunMark {
			n.forget(stored.Path)
		}
	}
	return n, nil
}

// job returns the job of a path, or nil. n may be nil.
func (n *runner) job(path string) *job {
	if n == nil {
		return nil
	}
	return n.jobs[path]
}

// claim records that the sender of a file has asked about it. n may be nil.
func (n *runner) claim(path string, q *openQuestion) {
	if j := n.job(path); j != nil && j.isUnclaimedOf(q) {
		j.run = q.run
	}
}

// delivered queues a file that has arrived, unless its command has succeeded or is under way.
func (n *runner) delivered(f hooks.File, from sender) {
	j := n.jobs[n.inbox.Path(f)]
	if j == nil || j.file != f {
		n.replace(&job{file: f, sender: from})
		return
	}
	wasEarly := j.isEarly
	j.isEarly = false
	switch is := j.result.State; {
	case is == done:
		n.tell(f, result{State: done, Earlier: j.sender.id != from.id})
	case is == waiting:
		n.tell(f, j.result)
	case is != failed || !wasEarly:
		n.replace(&job{file: f, sender: from})
	}
}

// requested queues a file that the inbox has, for a publisher that asks about it.
func (n *runner) requested(f hooks.File, q *openQuestion) {
	old := n.jobs[n.inbox.Path(f)]
	n.replace(&job{file: f, sender: q.sender, run: q.run, isEarly: old == nil || old.file != f})
}

// replace queues a job in place of the former one of its path.
func (n *runner) replace(next *job) {
	old := n.jobs[n.inbox.Path(next.file)]
	switch {
	case old == nil:
	case old.file == next.file:
		next.starts = old.starts
	case old.result.State == waiting:
		n.tell(old.file, result{State: refused, Reason: "another version replaced it before its command had ended"})
	}
	n.enqueue(next)
}

func (n *runner) enqueue(j *job) {
	path := n.inbox.Path(j.file)
	n.jobs[path] = j
	n.record(j, due, result{State: waiting})
	if !n.queued[path] {
		n.queued[path] = true
		n.queue = append(n.queue, path)
	}
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// dequeue returns the next job, or nil.
func (n *runner) dequeue() *job {
	for len(n.queue) > 0 {
		path := n.queue[0]
		n.queue = n.queue[1:]
		delete(n.queued, path)
		if j := n.jobs[path]; j != nil {
			return j
		}
	}
	return nil
}

// record stores the state of a job and tells the publishers, unless the job has been replaced.
func (n *runner) record(j *job, at stage, is result) {
	path := n.inbox.Path(j.file)
	if n.jobs[path] != j {
		return
	}
	n.warn(n.journal.put(entry{Path: path, Stage: at, SHA256: j.file.SHA256, Starts: j.starts}))
	j.result = is
	n.tell(j.file, is)
}

// forget drops the job of a file that its publisher has taken back.
func (n *runner) forget(path string) {
	if j := n.jobs[path]; j != nil && j.result.State == waiting {
		n.tell(j.file, result{State: refused, Reason: "it was deleted before its command had ended"})
	}
	delete(n.jobs, path)
	n.warn(n.journal.put(entry{Path: path}))
}

// warn reports an error of the journal. The work continues, because a command may free the disk.
func (n *runner) warn(err error) {
	if err != nil {
		n.log.Warn("a result is not stored, so the command may run again after a restart", "error", err)
	}
}
