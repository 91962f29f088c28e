package filemq

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// maxCommits limits the concurrent commits. They share disk flushes, so more concurrency means fewer
// flushes.
const maxCommits = 128

// smallFile is the size, in bytes, up to which a file that is being committed may be lost if the process
// is killed, because recording its progress would cost too much. To limit that loss, such files may
// total at most twice the bytes allowed in flight.
const smallFile = 64 << 10

// inboxWriter performs the Keeps of the engine, in order and without the mutex. Several
// commits or deletions run at the same time. Operations on the same file stay in order.
type inboxWriter struct {
	c    *Client
	cond *sync.Cond // uses c.mu

	// Guarded by c.mu.
	queue      []engine.Keep
	todo       []engine.Keep // taken from queue; the first ones are being performed
	bytesLeft  int64         // bytes that wait to be written
	lastTicket uint64        // ticket of the last Keep added
	doneTicket uint64        // ticket of the last Keep done
	running    bool          // a goroutine performs them
	commits    []commit
	small      int64 // bytes of small files that are being committed
	fetches    []*fetch
	partials   map[uint64]Partial // incoming files, by serial
	failed     map[uint64]bool    // files whose failure was reported, until their end
}

// commit is a file that is being committed.
type commit struct {
	serial uint64
	sub    int
	path   string
	digest SHA256
}

func (k *inboxWriter) init(c *Client) {
	k.c = c
	k.cond = sync.NewCond(&c.mu)
	k.partials = map[uint64]Partial{}
	k.failed = map[uint64]bool{}
}

// add queues keeps. The caller must hold mu, and call write after it has unlocked it.
func (k *inboxWriter) add(keeps []engine.Keep) {
	k.queue = append(k.queue, keeps...)
	k.lastTicket += uint64(len(keeps))
	for i := range keeps {
		k.bytesLeft += int64(len(keeps[i].Data))
	}
}

// pending implements hooks.FileClient.Pending.
func (c *Client) pending(yield func(string, [32]byte) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, op := range slices.Concat(c.writer.todo, c.writer.queue) {
		if op.Entry.Path != "" && !yield(engine.Join(c.paths[op.Sub], op.Entry.Path), op.Entry.SHA256) {
			return
		}
	}
	for _, running := range c.writer.commits {
		if !yield(engine.Join(c.paths[running.sub], running.path), running.digest) {
			return
		}
	}
}

// write returns once this or another goroutine has performed all queued keeps. It must wait, because
// their data is in the caller's buffers.
func (c *Client) write() {
	k := &c.writer
	c.mu.Lock()
	mine := k.lastTicket
	for k.doneTicket < mine && k.running {
		k.cond.Wait()
	}
	if k.running {
		c.mu.Unlock()
		return
	}
	k.running = true
	for k.stored(); len(k.queue) > 0; k.stored() {
		k.todo = k.queue
		k.queue = nil
		for len(k.todo) > 0 {
			n := k.deleteLeading(k.todo)
			if n == 0 {
				n = 1
				k.performKeep(&k.todo[0])
				k.bytesLeft -= int64(len(k.todo[0].Data))
			}
			k.doneTicket += uint64(n)
			k.todo = k.todo[n:]
		}
		k.todo = nil // It refers to the data.
		k.cond.Broadcast()
	}
	clear(k.failed) // failures were already reported to the engine
	k.running = false
	k.cond.Broadcast()
	c.unlockAndWait()
}

// stored reports to the engine what the inboxes have stored. The caller must hold mu.
func (k *inboxWriter) stored() {
	if !k.c.stopped {
		k.c.step(&engine.Stored{Left: k.bytesLeft})
	}
}

// deleteLeading performs the deletions at the start of todo, and returns their number. They run
// concurrently, so that they can share flushes. The caller must hold mu. deleteLeading unlocks it meanwhile.
func (k *inboxWriter) deleteLeading(todo []engine.Keep) (n int) {
	var inboxes []Store
	for ; n < min(len(todo), maxCommits) && todo[n].Op == engine.KeepDelete; n++ {
		k.endFetch(&todo[n])
		k.await(todo[n].Sub, todo[n].Entry.Path)
		inboxes = append(inboxes, k.c.inboxes[todo[n].Sub])
	}
	if n == 0 {
		return 0
	}
	k.c.mu.Unlock()
	errs := make([]error, n)
	var deletions sync.WaitGroup
	for i, inbox := range inboxes {
		deletions.Go(func() { errs[i] = inbox.Delete(k.c.ctx, todo[i].Entry.Path, virtual.Now(k.c.cfg.Network)) })
	}
	deletions.Wait()
	k.c.mu.Lock()
	for i, err := range errs {
		k.report(todo[i].Serial, Entry{}, err)
	}
	return n
}

// performKeep performs one Keep other than a deletion. The caller must hold mu. performKeep unlocks it meanwhile.
func (k *inboxWriter) performKeep(op *engine.Keep) {
	if k.failed[op.Serial] {
		return
	}
	inbox, part := k.c.inboxes[op.Sub], k.partials[op.Serial]
	switch op.Op {
	case engine.KeepBegin, engine.KeepFetch:
		k.endFetch(op)
		k.await(op.Sub, op.Entry.Path)
	case engine.KeepModes:
		k.setModes(op)
		return
	case engine.KeepCommit:
		k.commit(op, part)
		return
	case engine.KeepEarly:
		k.fetchEarly(op)
		return
	}
	if op.Op == engine.KeepFetch {
		k.fetch(op)
		return
	}
	k.c.mu.Unlock()
	var err error
	switch op.Op {
	case engine.KeepBegin:
		part, err = inbox.Create(k.c.ctx, op.Entry)
	case engine.KeepWrite:
		_, err = part.WriteAt(op.Data, op.Offset)
	case engine.KeepStop:
		err = part.Close()
	case engine.KeepDiscard:
		err = part.Discard()
	}
	if err != nil && op.Op == engine.KeepWrite {
		_ = part.Close() // keep the first error
	}
	k.c.mu.Lock()
	switch {
	case err != nil:
		delete(k.partials, op.Serial)
		k.failed[op.Serial] = op.Op == engine.KeepBegin || op.Op == engine.KeepWrite
		k.report(op.Serial, Entry{}, err)
	case op.Op == engine.KeepBegin:
		k.partials[op.Serial] = part
	case op.Op == engine.KeepStop || op.Op == engine.KeepDiscard:
		delete(k.partials, op.Serial)
	}
}

// modeKeeper is a Store that can follow changes of Entry.Modes, and create empty directories.
type modeKeeper interface {
	// PreservesModes reports whether SetModes is for all entries, and not only for private files.
	PreservesModes() bool
	// SetModes creates an empty directory, or applies the modes to a file if it has that content.
	SetModes(ctx context.Context, e Entry) error
}

// setModes performs a KeepModes. The caller must hold mu. setModes unlocks it meanwhile.
func (k *inboxWriter) setModes(op *engine.Keep) {
	var err error
	if inbox, ok := k.c.inboxes[op.Sub].(modeKeeper); ok {
		k.await(op.Sub, op.Entry.Path)
		k.c.mu.Unlock()
		err = inbox.SetModes(k.c.ctx, op.Entry)
		k.c.mu.Lock()
	}
	k.report(op.Serial, Entry{}, err)
}

// isFinal reports whether an error is permanent, so that a retry would fail the same way.
func isFinal(err error) bool {
	return errors.Is(err, engine.ErrName) || errors.Is(err, ErrDeclined) || errors.Is(err, verdict.ErrFinal)
}

// report passes the result of a Keep to the engine. The caller must hold mu.
func (k *inboxWriter) report(serial uint64, e Entry, err error) {
	k.c.step(&engine.Kept{Serial: serial, Entry: e, Err: err, Never: isFinal(err), IsFailure: errors.Is(err, verdict.ErrFinal)})
}

// await waits for the commit of the same file. The caller must hold mu. await unlocks it
// meanwhile.
func (k *inboxWriter) await(sub int, path string) {
	for slices.ContainsFunc(k.commits, func(c commit) bool { return c.sub == sub && c.path == path }) {
		k.cond.Wait()
	}
}

// commit commits a file on a new goroutine. The caller must hold mu. commit unlocks it
// while too many commits run.
func (k *inboxWriter) commit(op *engine.Keep, part Partial) {
	small := op.Entry.Size
	if small > smallFile {
		small = 0
	}
	full := func() bool {
		ahead := k.c.client.Ahead() // doubling this may overflow an int64
		isTooMuch := k.small > 0 && k.small+small-ahead > ahead
		return len(k.commits) >= maxCommits || isTooMuch
	}
	if full() {
		// The server can send more meanwhile.
		k.stored()
		k.c.unlock()
		k.c.mu.Lock()
	}
	for full() {
		k.cond.Wait()
	}
	k.small += small
	delete(k.partials, op.Serial)
	k.commits = append(k.commits, commit{op.Serial, op.Sub, op.Entry.Path, op.Entry.SHA256})
	serial, is := op.Serial, op.Entry
	k.c.work.Go(func() {
		e, err := part.Commit(k.c.ctx, is)
		if err != nil {
			_ = part.Close() // does nothing after a successful commit
		}
		k.c.mu.Lock()
		k.small -= small
		k.commits = slices.DeleteFunc(k.commits, func(c commit) bool { return c.serial == serial })
		k.report(serial, e, err)
		k.cond.Broadcast()
		k.c.unlockAndWait()
	})
}

// prepare lists the files of an inbox.
type prepare struct {
	c *Client
	engine.Prepare
	tickets uint64   // Keeps to wait for
	commits []commit // commits to wait for
}

// run waits for the Keeps that were queued before it, so that nothing is sent again.
func (p *prepare) run() {
	c, k := p.c, &p.c.writer
	isRunning := func(earlier commit) bool { return slices.Contains(k.commits, earlier) }
	mustWait := func() bool { return k.doneTicket < p.tickets || slices.ContainsFunc(p.commits, isRunning) }
	c.mu.Lock()
	for !c.stopped && mustWait() {
		k.cond.Wait()
	}
	inbox, stopped := c.inboxes[p.Sub], c.stopped
	c.mu.Unlock()
	if stopped {
		return
	}
	in := &engine.Prepared{Sub: p.Sub, Serial: p.Serial}
	in.Err = listInbox(c.ctx, inbox, in)
	c.mu.Lock()
	if !c.stopped {
		c.step(in)
	}
	c.unlock()
}

// listInbox fills in the files of an inbox.
func listInbox(ctx context.Context, inbox Store, in *engine.Prepared) error {
	st, err := inbox.Snapshot(ctx)
	if err != nil {
		return err
	}
	begun, err := inbox.Partials(ctx)
	if err != nil {
		return err
	}
	in.Files = st.Entries
	_, in.Pieces = inbox.(Fetcher)
	_, in.Early = inbox.(EarlyFetcher)
	_, in.Delta = inbox.(deltaFetcher)
	keeper, isKeeper := inbox.(modeKeeper)
	in.Modes = isKeeper && keeper.PreservesModes()
	for _, b := range begun {
		if len(b.Have) > 0 && b.Have[0].Start == 0 && b.Entry.Size > 0 {
			in.Begun = append(in.Begun, engine.Held{Entry: b.Entry, Bytes: b.Have[0].End})
		}
	}
	return nil
}
