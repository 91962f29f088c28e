package lifecycle

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

const (
	// StallTimeout is how long output may make no progress once the command is stopping.
	StallTimeout = 4 * time.Second
	// stallPoll is how often progress is checked. Polls are counted instead of elapsed time, so that a
	// suspended or starved process does not blame its reader.
	stallPoll = 100 * time.Millisecond
	// maxOvertime is the total time that writes to one stream may take after the second signal.
	maxOvertime = time.Second
	// maxDiagnosticWait is how long a diagnostic waits to be written. Waiting keeps it in order with the
	// other stream and with the output of child processes.
	maxDiagnosticWait = 100 * time.Millisecond
	// maxQueuedDiagnostics is the size of the queue, in bytes, at which new lines are dropped. A line
	// that has begun may use as much again.
	maxQueuedDiagnostics = 1 << 20
	// pieceSize limits one write to anything but a regular file. A pipe frees space in units of this size,
	// so a slow reader's progress is visible, and on Linux it accepts such a write whole or not at all.
	pieceSize = 4 << 10
	// maxKeptQueue is the size of the largest buffer that is reused for the next write.
	maxKeptQueue = 128 << 10
)

// ErrOutput matches the error of a write that has failed or was abandoned.
var ErrOutput = errors.New("cannot write")

var (
	errStalled   = errors.New("the reader is not reading")
	errOvertime  = errors.New("interrupted by a second signal")
	errQueueFull = errors.New("the reader was too far behind")
)

// An output is standard output or standard error. A separate goroutine performs the writes, because
// nothing portable interrupts a blocked one. It is safe for concurrent use.
//
// A write of results blocks until the system has accepted it, and the first failure is final. A write of
// diagnostics never fails: lines are queued, or dropped and counted.
type output struct {
	streams *Streams
	name    string
	w       io.Writer
	info    fs.FileInfo // describes w; nil unless that is a file

	mu            sync.Mutex
	isDiagnostics bool
	queue         []byte        // includes the piece that is being written
	spare         []byte        // the buffer for the next queue
	written       int64         // bytes that have left the queue
	idle          chan struct{} // closed when the queue is empty again; nil while it is empty
	err           error         // why nothing more is written
	lost          int           // lines that were not written, and not yet reported
	cause         error         // why the latest of them was lost
	overtime      time.Duration // spent waiting since the second signal

	// The remaining fields are only for diagnostics.
	awaitsReader bool // see PrintsEvents
	isBehind     bool // a write has timed out, so others do not wait until the queue is empty
	isInLine     bool // the last write ended within a line
	isDropping   bool // that line is being dropped
	isFailing    bool // the last write to w has failed
}

func newOutput(s *Streams, name string, w io.Writer) *output {
	o := &output{streams: s, name: name, w: w}
	if f := o.File(); f != nil {
		o.info, _ = f.Stat() // Without it, the file is treated like a pipe.
	}
	return o
}

// File returns the file behind the stream, or nil. It implements console.FileOf.
func (o *output) File() *os.File { return console.FileOf(o.w) }

// Write writes results or diagnostics.
func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.isDiagnostics {
		if o.awaitsReader {
			o.awaitRoom()
			o.add(p)
		} else {
			o.addDiagnostics(p)
		}
		o.awaitBriefly()
		return len(p), nil
	}
	if o.overtime >= maxOvertime {
		o.fail(errOvertime) // Many short waits have added up.
	}
	start := o.written + int64(len(o.queue))
	o.add(p)
	o.await(o.streams.stopping.Done())
	if n := o.written - start; n < int64(len(p)) {
		return int(max(n, 0)), o.err
	}
	return len(p), nil
}

// isExpendable reports whether a slow reader may miss lines.
func (o *output) isExpendable() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.isDiagnostics && !o.awaitsReader
}

func (o *output) setDiagnostics(isDiagnostics bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.isDiagnostics = isDiagnostics
}

// add queues p, and starts writeLoop if needed. The caller must hold mu.
func (o *output) add(p []byte) {
	switch {
	case len(p) == 0:
	case o.err != nil:
		o.lose(p, o.cause)
	case o.idle != nil:
		o.queue = append(o.queue, p...)
	default:
		o.queue = append(o.spare[:0], p...)
		if cap(o.queue) <= maxKeptQueue {
			o.spare = o.queue
		}
		o.idle = make(chan struct{})
		go o.writeLoop()
	}
}

// addDiagnostics queues the lines of p for which there is space. The caller must hold mu.
func (o *output) addDiagnostics(p []byte) {
	for line := range bytes.Lines(p) {
		if !o.isInLine {
			o.isDropping = len(o.queue) >= maxQueuedDiagnostics
		}
		if !o.isDropping && len(o.queue)+len(line) > 2*maxQueuedDiagnostics {
			o.isDropping = true
			if o.isInLine {
				o.add([]byte{'\n'})
			}
		}
		if o.isDropping {
			o.lose(line, errQueueFull)
		} else {
			o.add(line)
		}
		o.isInLine = line[len(line)-1] != '\n'
	}
}

// lose counts the lines that end in p. The caller must hold mu.
func (o *output) lose(p []byte, cause error) {
	o.lost += bytes.Count(p, []byte{'\n'})
	o.cause = cause
}

// writeLoop runs until the queue is empty. If the reader never reads, it blocks until the process exits.
func (o *output) writeLoop() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.queue) > 0 {
		piece := o.nextPiece()
		o.mu.Unlock()
		n, err := o.w.Write(piece)
		o.mu.Lock()
		if o.err != nil {
			return // The write was abandoned.
		}
		if path, ok := errors.AsType[*fs.PathError](err); ok {
			err = path.Err // The path is always /dev/stdout or /dev/stderr.
		}
		if err != nil && !o.isDiagnostics {
			o.advance(n)
			o.fail(err)
			return
		}
		o.advance(len(piece))
		if o.isDiagnostics {
			o.afterDiagnostics(piece[n:], err)
		}
	}
	o.becomeIdle()
}

// nextPiece returns the start of the queue. It ends with a line if possible, so that a reader has only
// whole lines if the rest is abandoned. The caller must hold mu.
func (o *output) nextPiece() []byte {
	if isRegular := o.info != nil && o.info.Mode().IsRegular(); isRegular || len(o.queue) <= pieceSize {
		return o.queue
	}
	piece := o.queue[:pieceSize]
	if end := bytes.LastIndexByte(piece, '\n'); end >= 0 {
		return piece[:end+1]
	}
	return piece
}

func (o *output) advance(n int) {
	o.queue = o.queue[n:]
	o.written += int64(n)
}

// afterDiagnostics reports when a stream starts to fail, and what it has lost when it has caught up. The
// caller must hold mu.
func (o *output) afterDiagnostics(unwritten []byte, err error) {
	if err != nil {
		o.lose(unwritten, err)
		if !o.isFailing && o != o.streams.stderr {
			o.note(fmt.Sprintf("cannot write to %s: %v; continuing without it", o.name, err))
		}
	} else if len(o.queue) == 0 {
		o.reportDropped()
	}
	o.isFailing = err != nil
}

// reportDropped reports the diagnostics that were lost since the last report. The caller must hold mu.
func (o *output) reportDropped() {
	if lost := o.lost; lost > 0 {
		o.lost = 0
		o.note(fmt.Sprintf("dropped %s of %s: %v", console.Count(lost, "line"), o.name, o.cause))
	}
}

// note queues a message on standard error. The caller must hold mu, which is locked before that of
// standard error.
func (o *output) note(text string) {
	stderr := o.streams.stderr
	if o != stderr {
		stderr.mu.Lock()
		defer stderr.mu.Unlock()
	}
	stderr.addDiagnostics([]byte("zyre: " + text + "\n"))
}

// fail gives up the queue and all later writes. The caller must hold mu.
func (o *output) fail(cause error) {
	if o.err != nil {
		return
	}
	o.err = fmt.Errorf("%w to %s: %w", ErrOutput, o.name, cause)
	o.lose(o.queue, cause)
	if !o.isDiagnostics && o == o.streams.stdout {
		o.streams.stop(o.err)
	}
	o.becomeIdle()
}

func (o *output) becomeIdle() {
	if o.idle != nil {
		close(o.idle)
	}
	o.idle = nil
	o.queue = nil
	o.isBehind = false
}

// awaitRoom waits while the queue is full. A command that is stopping queues its last lines anyway, and
// Finish waits for them. The caller must hold mu, which is released meanwhile.
func (o *output) awaitRoom() {
	for len(o.queue) >= maxQueuedDiagnostics && o.streams.stopping.Err() == nil {
		o.poll(o.idle)
	}
}

// awaitBriefly waits up to maxDiagnosticWait for the queue to empty. The caller must hold mu, which is
// released meanwhile.
func (o *output) awaitBriefly() {
	idle := o.idle
	if idle == nil || o.isBehind {
		return
	}
	o.mu.Unlock()
	ClosedWithin(context.Background(), idle, maxDiagnosticWait)
	o.mu.Lock()
	if o.idle == idle {
		o.isBehind = true
	}
}

// await waits for the queue to empty. Once stopping is closed, it abandons output that makes no
// progress. The caller must hold mu, which is released meanwhile.
func (o *output) await(stopping <-chan struct{}) {
	idle := o.idle
	if idle == nil {
		return
	}
	o.mu.Unlock()
	select {
	case <-idle:
	case <-stopping:
	}
	o.mu.Lock()
	var written int64
	var unread int
	for quiet := time.Duration(0); o.idle == idle; {
		o.poll(idle)
		if o.idle != idle {
			return
		}
		quiet += stallPoll
		if nowUnread := unreadBytes(o.File(), o.info); o.written != written || nowUnread != unread {
			written = o.written
			unread = nowUnread
			quiet = 0
		}
		if quiet >= StallTimeout {
			o.fail(errStalled)
		} else if o.overtime >= maxOvertime {
			o.fail(errOvertime)
		}
	}
}

// poll waits up to stallPoll for idle. The caller must hold mu, which is released meanwhile.
func (o *output) poll(idle <-chan struct{}) {
	began := time.Now()
	o.mu.Unlock()
	ClosedWithin(context.Background(), idle, stallPoll)
	o.mu.Lock()
	if o.streams.second.Err() != nil {
		o.overtime += time.Since(began)
	}
}
