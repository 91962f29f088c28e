package farm

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// flushDelay is how long a line of the job log may stay unflushed. A flush for every line would
// limit the rate of short jobs.
const flushDelay = time.Second

// A flusher flushes a file in the background, at most once in flushDelay.
type flusher struct {
	flush func() error
	done  sync.WaitGroup

	mu    sync.Mutex
	timer *time.Timer // guarded by mu; nil unless a flush is scheduled
	err   error       // guarded by mu; of the first flush that failed
}

// newFlusher returns a flusher for a regular file, which may be new.
func newFlusher(file *os.File) *flusher {
	flushName := sync.OnceValue(func() error { return disk.FlushName(file.Name()) })
	return &flusher{flush: func() error { return cmp.Or(disk.Flush(file), flushName()) }}
}

// schedule arranges a flush, and returns the error of an earlier one. f may be nil.
func (f *flusher) schedule() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.timer == nil {
		f.done.Add(1)
		f.timer = time.AfterFunc(flushDelay, f.run)
	}
	return f.err
}

func (f *flusher) run() {
	defer f.done.Done()
	f.mu.Lock()
	f.timer = nil
	f.mu.Unlock()
	err := f.flush()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err = cmp.Or(f.err, err)
}

// finish performs a scheduled flush now, and waits for it. f may be nil.
func (f *flusher) finish() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	isScheduled := f.timer != nil && f.timer.Stop()
	f.mu.Unlock()
	if isScheduled {
		f.run()
	}
	f.done.Wait()
	return f.err
}

// setAsideIfZeroed renames a job log whose beginning was lost in a power cut, and reports that.
func setAsideIfZeroed(path string, notes io.Writer) error {
	if !disk.StartsWithZeros(path) {
		return nil
	}
	path, err := disk.PrepareStore(path)
	if err != nil {
		return err
	}
	aside, err := disk.AsideName(path)
	if err != nil {
		return err
	}
	if err := os.Rename(path, aside); err != nil {
		return err
	}
	fmt.Fprintf(notes, "zyre: the job log is damaged, as after a power cut, and was renamed to %s: all jobs will run\n", aside)
	return nil
}
