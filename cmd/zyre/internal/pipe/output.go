package pipe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
)

const (
	// maxQueued is the size of the lines that may wait for the program. One more line, of any size,
	// is accepted below it.
	maxQueued = 4 << 20
	// stallTime is how long a program may take no byte before it counts as not reading.
	stallTime = 2 * time.Second
	// lastPatience is how long the last responses wait for a program that takes no byte.
	lastPatience = 30 * time.Second
	// writeSize bounds one write. It is the unit in which a pipe makes room, so that a slow
	// program is seen to read.
	writeSize = 4 << 10
)

var errNotReading = errors.New("the program does not read")

// An output writes lines to the program. It has a goroutine of its own, so that nothing else
// blocks in a write.
type output struct {
	w      io.Writer
	failed chan struct{} // closed after a write has failed

	mu      sync.Mutex
	queue   []byte        // whole lines, of which the first may be written in part
	moved   time.Time     // when the program last took bytes, or when the queue stopped being empty
	changed chan struct{} // closed and replaced when there may be room
	writing bool          // the goroutine runs
	owed    int           // bytes of the queue up to the end of its last response
	dropped int           // events since the last DROPPED
	isLast  bool          // no more requests come, so their responses need not wait for room
	err     error         // of the failed write
}

func newOutput(w io.Writer) *output {
	return &output{w: w, failed: make(chan struct{}), changed: make(chan struct{})}
}

// respond queues a response. It waits for room, and so stops further requests.
func (o *output) respond(ctx context.Context, line []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = o.await(ctx, 0, o.mayRespond) // Even at the end, the line is owed.
	o.add(line)
	o.owed = len(o.queue)
}

// notify queues a notification that must not be dropped. It waits for room, and after the end of
// the input only while the program reads.
func (o *output) notify(ctx context.Context, line []byte) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = o.await(ctx, 0, o.mayRespond) // The next wait has the same error.
	return o.addIfRead(ctx, line)
}

// offer queues a line, and waits for room only while the program reads.
func (o *output) offer(ctx context.Context, line []byte) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.addIfRead(ctx, line)
}

// addIfRead is like offer, but the caller must hold mu.
func (o *output) addIfRead(ctx context.Context, line []byte) error {
	err := o.await(ctx, stallTime, o.hasRoom)
	if err == nil {
		o.add(line)
	}
	return err
}

// event is like offer, and counts the line if the program does not read. It reports whether that
// line is the first of a gap.
func (o *output) event(ctx context.Context, line []byte) (beginsGap bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.addIfRead(ctx, line) == nil {
		return false
	}
	o.dropped++
	return o.dropped == 1 && ctx.Err() == nil && o.err == nil
}

// expectLast tells o that the input has ended.
func (o *output) expectLast() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.isLast = true
	o.wake()
}

// close waits until the program has taken the rest, or does not read. It returns the error of
// the command, which is why unless responses were lost as well.
func (o *output) close(ctx context.Context, why error, notes *cli.Printer) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = o.await(ctx, lastPatience, func() bool { return o.owed == 0 }) // The rest is examined below.
	_ = o.await(context.Background(), stallTime, func() bool { return len(o.queue) == 0 })
	switch {
	case errors.Is(o.err, syscall.EPIPE): // The program has ended.
	case o.err != nil:
		return errors.Join(why, fmt.Errorf("standard output: %w", o.err))
	case o.owed > 0 && ctx.Err() == nil:
		return errors.Join(why, errors.New("the program has not read its last responses"))
	case len(o.queue) > 0:
		note(notes, "the program has not read its last events")
	}
	return why
}

func (o *output) hasRoom() bool { return len(o.queue) < maxQueued }

func (o *output) mayRespond() bool { return o.hasRoom() || o.isLast }

// await waits until isDone returns true. Unless patience is 0, it gives up when the program has
// taken nothing for that time. The caller must hold mu, which await releases meanwhile.
func (o *output) await(ctx context.Context, patience time.Duration, isDone func() bool) error {
	for o.err == nil && !isDone() {
		var stalled <-chan time.Time
		if patience > 0 {
			left := patience - time.Since(o.moved)
			if left <= 0 {
				return errNotReading
			}
			stalled = time.After(left)
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		changed := o.changed
		o.mu.Unlock()
		select {
		case <-changed:
		case <-stalled:
		case <-ctx.Done():
		}
		o.mu.Lock()
	}
	return o.err
}

// add appends a line, and starts the goroutine. The caller must hold mu.
func (o *output) add(line []byte) {
	if o.err != nil {
		return
	}
	o.queue = append(o.queue, line...)
	if !o.writing {
		o.writing = true
		o.moved = time.Now()
		go o.write()
	}
}

// write runs until the queue is empty. If the program never reads, it ends with the process.
func (o *output) write() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.queue) > 0 && o.err == nil {
		part := o.queue[:min(len(o.queue), writeSize)]
		o.mu.Unlock()
		_, err := o.w.Write(part)
		o.mu.Lock()
		o.took(len(part), err)
	}
	o.queue = nil
	o.writing = false
}

// took notes the result of a write. The caller must hold mu.
func (o *output) took(n int, err error) {
	defer o.wake()
	if err != nil {
		o.err = err
		close(o.failed)
		return
	}
	o.queue = o.queue[n:]
	o.owed = max(o.owed-n, 0)
	o.moved = time.Now()
	if o.dropped > 0 && o.hasRoom() {
		o.add(lineOf(nil, "event", gap{Type: "DROPPED", Count: o.dropped}))
		o.dropped = 0
	}
}

func (o *output) wake() {
	close(o.changed)
	o.changed = make(chan struct{})
}

// A gap is the event that stands in the place of dropped ones.
type gap struct {
	Type  string `json:"type"`
	Count int    `json:"count"`
}

// note writes a line to standard error.
func note(notes *cli.Printer, format string, args ...any) {
	notes.Linef("zyre: %s", cli.Escape(fmt.Sprintf(format, args...)))
	_ = notes.Flush() // There is no other place to say it.
}
