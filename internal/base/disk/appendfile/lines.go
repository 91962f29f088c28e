package appendfile

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// Lines yields the lines of a file that are not blank, each with its newline if it has one. A run
// of zeros is a line of its own, because a block that was lost in a power cut takes its newlines
// with it. It skips the byte-order mark that some editors write.
func Lines(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for rest := range bytes.Lines(bytes.TrimPrefix(text, []byte("\ufeff"))) {
			for len(rest) > 0 {
				end := bytes.IndexByte(rest, 0)
				if end < 0 {
					end = len(rest)
				} else if end == 0 {
					end = len(rest) - len(bytes.TrimLeft(rest, "\x00"))
				}
				if len(bytes.TrimSpace(rest[:end])) > 0 && !yield(rest[:end]) {
					return
				}
				rest = rest[end:]
			}
		}
	}
}

// Append adds lines to the file at path, and flushes them. flag is 0 if the file must exist, or
// os.O_CREATE.
func Append(path string, flag int, lines []byte) error {
	file, err := disk.OpenFile(disk.OS, path, os.O_RDWR|os.O_APPEND|flag, fileMode)
	if err != nil {
		return err
	}
	w := NewWriter(file)
	return errors.Join(w.Append(lines), w.Sync(), file.Close())
}

// A Writer appends lines to an open file, which its caller closes. It is safe for concurrent use.
type Writer struct {
	lineFile
	isSyncDue bool // guarded by mu
}

// NewWriter returns a Writer that continues at the end of file. It never flushes a pipe or a device.
func NewWriter(file *os.File) *Writer {
	w := &Writer{file: file, flush: disk.Flush}
	if info, err := file.Stat(); err == nil && !info.Mode().IsRegular() {
		w.flush = func(*os.File) error { return nil }
		return w
	}
	var last [1]byte
	if size, _ := file.Seek(0, io.SeekEnd); size > 0 {
		_, _ = file.ReadAt(last[:], size-1) // an unreadable end counts as torn
		w.mayBeTorn = last[0] != '\n'
		return w
	}
	flushName := sync.OnceValue(func() error { return disk.FlushName(file.Name()) }) // the file may be new
	w.flush = func(file *os.File) error { return errors.Join(disk.Flush(file), flushName()) }
	return w
}

// Append writes lines, which must end with a newline. It does not flush them.
func (w *Writer) Append(lines []byte) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return disk.Explain(w.file.Name(), w.write(lines))
}

// SyncAfter calls Sync in the background after delay, unless such a call is already due. It returns
// the error of an earlier flush.
func (w *Writer) SyncAfter(delay time.Duration) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.isSyncDue {
		w.isSyncDue = true
		time.AfterFunc(delay, func() {
			w.mu.Lock()
			w.isSyncDue = false
			w.mu.Unlock()
			_ = w.Sync() // later calls return the error again
		})
	}
	return w.flushErr
}

// lineFile writes and flushes the lines of a Writer or a Log.
type lineFile struct {
	flush func(*os.File) error

	// fileMu is held while the file is flushed, replaced or closed. It is locked before mu, so that
	// a write does not wait for a flush.
	fileMu sync.Mutex

	mu        sync.Mutex
	file      *os.File // guarded by mu; replaced only with fileMu held too
	mayBeTorn bool     // guarded by mu; the file may end in the middle of a line
	written   uint64   // guarded by mu; number of writes
	flushed   uint64   // guarded by mu; how many of them are durable
	// flushErr is the error of a failed flush, and guarded by mu. The kernel may have dropped the
	// data, so a second flush could succeed without storing it.
	flushErr error
}

// write appends whole lines. The caller must hold mu.
func (f *lineFile) write(lines []byte) error {
	if f.mayBeTorn {
		lines = append([]byte{'\n'}, lines...) // otherwise the fragment would corrupt the next line too
	}
	_, err := f.file.Write(lines)
	f.mayBeTorn = err != nil
	if err == nil {
		f.written++
	}
	return err
}

// Sync returns once every line that was written before the call is on stable storage. Concurrent
// calls share one flush, and a call with nothing to flush does no I/O. After an error, it keeps
// returning that error.
func (f *lineFile) Sync() error {
	f.mu.Lock()
	needed := f.written
	f.mu.Unlock()

	f.fileMu.Lock()
	defer f.fileMu.Unlock()
	f.mu.Lock()
	isDone, err, covered := f.flushed >= needed, f.flushErr, f.written
	f.mu.Unlock()
	if isDone || err != nil {
		return err
	}
	err = f.flush(f.file)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.flushErr = err
	f.flushed = covered
	return err
}
