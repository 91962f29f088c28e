package pipe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
)

const (
	// maxQueued is the size of the lines that may wait for the program, and again of the responses
	// among them. One more line, of any size, is accepted below it.
	maxQueued = 8 << 20
	// stallTime is how long a program may take no byte before it counts as not reading.
	stallTime = 2 * time.Second
	// minPace is what a program must take in each stallTime, for events to wait for it. While they
	// wait, the node reads nothing, so a slower program would cut it off from its peers.
	minPace = 128 << 10
	// lastPatience is how long the last responses wait for a program that takes no byte.
	lastPatience = 30 * time.Second
	// writeSize bounds one write. It is the unit in which a pipe makes room, so that a slow
	// program is seen to read. A pipe takes that much whole or not at all.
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
	written int64         // bytes that have left the queue
	moved   time.Time     // when the program last took bytes, or when the queue stopped being empty
	paced   time.Time     // the same for minPace bytes
	changed chan struct{} // closed and replaced when there may be room
	writing bool          // the goroutine runs
	dropped int           // events since the last DROPPED
	isLast  bool          // no more requests come, so their responses need not wait for room
	err     error         // of the failed write

	responses []span // in the queue
	owed      int    // their size
}

// A span is the place of a line among all bytes of the output.
type span struct {
	end  int64
	size int
}

func newOutput(w io.Writer) *output {
	return &output{w: w, failed: make(chan struct{}), changed: make(chan struct{})}
}

// respond queues a response. It waits for room, and so stops further requests. Other lines take
// none of that room: a program may read them only after it has written its request.
func (o *output) respond(ctx context.Context, line []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = o.await(ctx, nil, 0, func() bool { return o.owed < maxQueued || o.isLast }) // Even at the end, the line is owed.
	if o.err == nil {
		o.add(line)
		o.responses = append(o.responses, span{o.written + int64(len(o.queue)), len(line)})
		o.owed += len(line)
	}
}

// notify queues a notification that must not be dropped. It waits for room, and after the end of
// the input only while the program reads.
func (o *output) notify(ctx context.Context, line []byte) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = o.await(ctx, nil, 0, func() bool { return o.hasRoom() || o.isLast }) // The next wait has the same error.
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
	err := o.await(ctx, &o.moved, stallTime, o.hasRoom)
	if err == nil {
		o.add(line)
	}
	return err
}

// event queues a line, or counts it if the program does not keep up. A gap lasts until half of the
// queue is free. event reports whether the line is the first of a gap.
func (o *output) event(ctx context.Context, line []byte) (beginsGap bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.dropped == 0 && o.await(ctx, &o.paced, stallTime, o.hasRoom) == nil {
		o.add(line)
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
func (o *output) close(ctx context.Context, why error, notes *console.Printer) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	_ = o.await(ctx, &o.moved, lastPatience, func() bool { return o.owed == 0 }) // The rest is examined below.
	_ = o.await(context.Background(), &o.moved, stallTime, func() bool { return len(o.queue) == 0 })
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

// await waits until isDone returns true. Unless progress is nil, it gives up when that time is
// older than patience. The caller must hold mu, which await releases meanwhile.
func (o *output) await(ctx context.Context, progress *time.Time, patience time.Duration, isDone func() bool) error {
	for o.err == nil && !isDone() {
		var stalled <-chan time.Time
		if progress != nil {
			left := patience - time.Since(*progress)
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
		o.paced = o.moved
		go o.write()
	}
}

// write runs until the queue is empty. If the program never reads, it ends with the process.
func (o *output) write() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.queue) > 0 && o.err == nil {
		part := o.queue[:min(len(o.queue), writeSize)]
		if end := bytes.LastIndexByte(part, '\n'); end >= 0 {
			part = part[:end+1] // If we give up, the program is left with whole lines.
		}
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
	o.moved = time.Now()
	if o.written/minPace != (o.written+int64(n))/minPace {
		o.paced = o.moved
	}
	o.written += int64(n)
	for len(o.responses) > 0 && o.responses[0].end <= o.written {
		o.owed -= o.responses[0].size
		o.responses = o.responses[1:]
	}
	if o.dropped > 0 && len(o.queue) <= maxQueued/2 {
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
func note(notes *console.Printer, format string, args ...any) {
	notes.Linef("zyre: %s", console.Escape(fmt.Sprintf(format, args...)))
	_ = notes.Flush() // There is no other place to say it.
}
