package recordfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/lease/record"
)

// Sizes in bytes.
const (
	// growth is how many zeros are added at a time.
	growth = 64 << 10
	// slack is how much longer than twice its content a file may get before it is rewritten.
	slack = 1 << 20
	// maxReserve is the free space that a record leaves for its voter's other file, unless the disk is tiny.
	maxReserve = 1 << 20
)

// rewriteBackoff is the delay before a file is rewritten after an I/O error.
var rewriteBackoff = backoff.Policy{First: time.Second, Max: 30 * time.Second}

// A File is a copy with its file, which is created by the first request. It is not safe for concurrent use, and the
// caller must ensure that no other process has it open.
type File struct {
	// Room returns how many more bytes the record may occupy. Tests replace it.
	Room func() int64

	path      string
	log       *slog.Logger
	copy      *record.Copy
	isDamaged bool // the damaged file is still in place

	file *os.File    // nil unless the file is known to contain copy, and to be flushed
	info fs.FileInfo // after the last write
	end  int64       // where the zeros begin

	failure error // why the last write has failed, until retryAt
	retryAt time.Time
	delay   time.Duration
}

// Open reads the file at path. The copy is blank if that is missing or damaged. isExpected means that the lease is known
// to have a record, so that a missing copy counts as lost, and not as new.
func Open(path string, isExpected bool, log *slog.Logger) (_ *File, err error) {
	f := &File{path: path, log: log}
	f.Room = f.roomOnDisk
	var last tail
	f.copy, last, err = read(path)
	switch {
	case disk.MayCreate(path, err) && isExpected:
		log.Warn("the voter's copy of the record is missing, and does not count until a holder has refilled it", "record", path)
		f.copy = &record.Copy{Version: record.Lost}
	case disk.MayCreate(path, err):
		f.copy = new(record.Copy)
	case errors.Is(err, disk.ErrDamaged):
		log.Warn("the voter's copy of the record is damaged, and does not count until a holder has refilled it", "record", path)
		f.copy = &record.Copy{Version: record.Lost}
		f.isDamaged = true
	case err != nil:
		return nil, err
	default:
		if f.resume(last) != nil { // The first request rewrites the file, and reports any error.
			_ = f.Close()
		}
	}
	return f, nil
}

// resume opens the file for further frames. The last write of an earlier process may be torn, or only in the cache,
// even if that counts as flushed after an error.
func (f *File) resume(last tail) (err error) {
	f.file, err = disk.OpenFile(disk.OS, f.path, os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	f.end = last.end
	if _, err := f.file.WriteAt(last.data, last.start); err != nil {
		return err
	}
	return cmp.Or(disk.FlushName(f.path), f.flush())
}

// flush flushes the frames, and then notes that in the head. The next flush includes that note.
func (f *File) flush() (err error) {
	if err = disk.FlushData(f.file); err == nil {
		_, err = f.file.WriteAt(head(f.end), 0)
	}
	if err == nil {
		f.info, err = f.file.Stat()
	}
	return err
}

// Epoch returns the epoch of the last term that has opened the copy.
func (f *File) Epoch() uint64 { return f.copy.Fence.Epoch }

// Serve handles a request, and returns its response once the state that it describes would survive a power cut.
func (f *File) Serve(verb record.Verb, request record.Change) (*record.Change, error) {
	if f.file != nil && f.wasChanged() {
		f.log.Warn("the voter's copy of the record was moved or changed, and is being rewritten: stop a voter before you touch its files", "record", f.path)
		_ = f.Close() // All that was confirmed is in memory.
	}
	change := f.copy.Decide(verb, request)
	if change != nil || f.file == nil {
		if err := f.save(change); err != nil {
			return nil, err
		}
	}
	if change != nil {
		f.copy.Apply(change)
	}
	return f.copy.Response(verb, request), nil
}

func (f *File) wasChanged() bool {
	now, err := os.Stat(f.path)
	return err != nil || !os.SameFile(now, f.info) || now.Size() != f.info.Size() || !now.ModTime().Equal(f.info.ModTime())
}

// save makes the file contain the copy and then change, which may be nil.
func (f *File) save(change *record.Change) error {
	if time.Now().Before(f.retryAt) {
		return f.failure
	}
	var frame []byte
	if change != nil {
		frame = appendfile.AppendFrame(nil, change.Append)
	}
	kept := f.copy // what a rewritten file needs before the frame
	if change != nil && change.From.IsBlank() {
		kept = new(record.Copy)
	}
	appends, err := f.choose(int64(kept.Size()), int64(len(frame)))
	switch {
	case err != nil:
		return err
	case appends:
		err = f.append(frame)
	default:
		err = f.rewrite(kept, frame)
	}
	if err != nil {
		_ = f.Close() // Its content is unknown now.
		f.failure = disk.Explain(f.path, err)
		f.delay = rewriteBackoff.Next(f.delay)
		f.retryAt = time.Now().Add(f.delay)
		return f.failure
	}
	f.delay = 0
	return nil
}

// choose reports whether a frame is appended, or the file rewritten. That grows only while a rewrite would fit too,
// because otherwise it could never shrink.
func (f *File) choose(content, size int64) (appends bool, _ error) {
	fits := f.file != nil && f.end+size <= f.info.Size()
	isWasteful := f.end+size > 2*content+slack
	if fits && !isWasteful {
		return true, nil
	}
	room, rewritten := f.Room(), content+size+growth
	switch {
	case f.file != nil && !isWasteful && room >= size+growth+rewritten:
		return true, nil
	case room >= rewritten:
		return false, nil
	case fits:
		return true, nil
	}
	return false, fmt.Errorf("the disk of %s is too full: free at least %d KiB", f.path, (rewritten-room)>>10+1)
}

func (f *File) roomOnDisk() int64 {
	dir, err := disk.OS.OpenRoot(filepath.Dir(disk.ResolveExisting(f.path)))
	if err == nil {
		defer dir.Close() // It was only read.
		if free, isKnown := disk.FreeBytes(dir); isKnown {
			return free - min(disk.DefaultReserve(dir), maxReserve)
		}
	}
	return 1 << 62 // The write reports any problem.
}

func (f *File) append(frame []byte) error {
	start := f.end
	f.end += int64(len(frame))
	if f.end > f.info.Size() {
		frame = append(frame, make([]byte, growth)...)
	}
	if _, err := f.file.WriteAt(frame, start); err != nil {
		return err
	}
	return f.flush()
}

func (f *File) rewrite(kept *record.Copy, frame []byte) (err error) {
	_ = f.Close() // All that was confirmed has been flushed.
	if f.isDamaged {
		if _, err := disk.SetAside(disk.OS, f.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		f.isDamaged = false
	}
	data := head(0)
	if kept == f.copy {
		data = appendfile.AppendFrame(data, kept.Whole().Append)
	}
	data = append(data, frame...)
	f.end = int64(len(data))
	copy(data, head(f.end))
	err = disk.Replace(disk.OS, f.path, 0o600, func(w io.Writer) error {
		_, err := w.Write(append(data, make([]byte, growth)...))
		return err
	})
	if err == nil {
		f.file, err = disk.OpenFile(disk.OS, f.path, os.O_RDWR, 0o600)
	}
	if err == nil {
		f.info, err = f.file.Stat()
	}
	return err
}

// Close closes the file. A further request would rewrite it.
func (f *File) Close() (err error) {
	if f.file != nil {
		err = f.file.Close()
	}
	f.file = nil
	return err
}
