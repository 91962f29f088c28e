package disk

import (
	"errors"
	"os"
	"runtime"
	"sync"
)

// A Batch flushes several files. On macOS, Flush also empties the cache of the whole drive, which is slow,
// so a Batch does that once for each drive. The zero value is ready to use, and is safe for concurrent use.
type Batch struct {
	mu     sync.Mutex
	drives map[uint64]*os.File // guarded by mu; an open file on each device that Finish must flush
}

// Add begins to flush a file, which may then be closed. It is durable once Finish has succeeded.
func (b *Batch) Add(file *os.File) error {
	if runtime.GOOS == "darwin" || runtime.GOOS == "ios" {
		return b.writeToDrive(file)
	}
	return Flush(file)
}

// Finish completes the flushes. It must be called, even after an error.
func (b *Batch) Finish() (err error) {
	b.mu.Lock()
	drives := b.drives
	b.drives = nil
	b.mu.Unlock()
	for _, file := range drives {
		err = errors.Join(err, Flush(file), file.Close())
	}
	return err
}
