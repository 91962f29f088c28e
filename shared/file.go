package shared

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/filelock"
	"github.com/zyremesh/go-zyre/internal/savefile"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// The first line of a file has the version of the format and the name of the map. Records
// follow:
//
//	length:4  crc32c:4  message
//
// A message is an entry as members send it. The newest of a key counts.
const (
	fileVersion = 1
	fileForm    = "zyre map 1 "
	recordHead  = 8
	recordStart = engine.Magic + " "
)

// flushTime is how long a record may wait before it is on the disk itself.
const flushTime = time.Second

// rewriteAbove is how many bytes of old records a file may have before it is rewritten.
const rewriteAbove = 1 << 20

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// file keeps a map on disk.
type file struct {
	path, name string
	log        *slog.Logger
	lock       *os.File // beside the file: Windows neither reads a locked file nor replaces an open one
	f          *os.File
	info       fs.FileInfo // of f, when it was opened
	size, live int64
	buf        []byte
	checked    time.Time
	unflushed  bool
	failed     bool      // something is missing in the file
	tried      time.Time // when it was last rewritten
}

// openFile passes the entries of a file to load, and then appends to the file.
func openFile(path, name string, log *slog.Logger, load func([]byte) error) (*file, error) {
	path, err := savefile.Store(path)
	if err != nil {
		return nil, err
	}
	s := &file{path: path, name: name, log: log}
	if s.lock, err = filelock.Beside(path); err != nil {
		return nil, err
	}
	if err := s.open(os.O_CREATE); err != nil {
		return nil, errors.Join(err, s.lock.Close())
	}
	if err := s.read(load); err != nil {
		return nil, errors.Join(err, s.f.Close(), s.lock.Close())
	}
	return s, nil
}

func (s *file) open(flag int) error {
	f, err := os.OpenFile(s.path, os.O_RDWR|flag, 0o600)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err != nil {
		return errors.Join(err, f.Close())
	}
	s.f, s.info = f, info
	return nil
}

func (s *file) read(load func([]byte) error) error {
	data, err := os.ReadFile(s.path)
	if err != nil {
		return err
	}
	head := []byte(fileForm + s.name + "\n")
	if bytes.HasPrefix(head, data) { // it is new, or was cut off at once
		s.size = int64(len(head))
		_, err := s.f.Write(head)
		return err
	}
	if !bytes.HasPrefix(data, head) {
		return s.foreign(data, head)
	}
	bad := 0
	for at := len(head); at < len(data); {
		message, ok := record(data[at:])
		if ok {
			ok = load(message) == nil
		}
		if ok {
			at += recordHead + len(message)
			continue
		}
		bad++
		next := bytes.Index(data[min(at+recordHead+1, len(data)):], []byte(recordStart))
		if next < 0 {
			break
		}
		at += next + 1
	}
	if bad > 0 {
		kept := s.path + ".damaged"
		s.log.Warn("the file of a shared map is damaged: its intact entries were read, and the file is kept", "map", s.name, "places", bad, "file", kept)
		if err := os.WriteFile(kept, data, 0o600); err != nil {
			return err
		}
		s.live = -1 // rewrite it
	}
	s.size = int64(len(data))
	_, err = s.f.Seek(0, 2)
	return err
}

// foreign returns an error that says why a file does not belong to this map.
func (s *file) foreign(data, head []byte) error {
	first, _, _ := bytes.Cut(data[:min(len(data), 100)], []byte("\n"))
	version := 0
	if _, err := fmt.Sscanf(string(first), "zyre map %d ", &version); err == nil && version > fileVersion {
		return fmt.Errorf("%s has version %d, and this program knows up to %d: use a newer go-zyre", s.path, version, fileVersion)
	}
	return fmt.Errorf("%s begins with %q, and the file of this map with %q: choose another file", s.path, first, head[:len(head)-1])
}

// record returns the message at the beginning of b.
func record(b []byte) ([]byte, bool) {
	if len(b) < recordHead {
		return nil, false
	}
	size := binary.BigEndian.Uint32(b)
	if int64(size) > int64(len(b)-recordHead) {
		return nil, false
	}
	message := b[recordHead : recordHead+int(size)]
	return message, crc32.Checksum(message, castagnoli) == binary.BigEndian.Uint32(b[4:])
}

func appendRecord(b []byte, e *engine.Entry) []byte {
	message := e.Message()
	b = binary.BigEndian.AppendUint32(b, uint32(len(message)))
	b = binary.BigEndian.AppendUint32(b, crc32.Checksum(message, castagnoli))
	return append(b, message...)
}

// append appends entries. It reports a full disk once. Entries that could not be written
// are included when the file is rewritten.
func (s *file) append(entries []*engine.Entry) {
	if len(entries) == 0 {
		return
	}
	s.buf = s.buf[:0]
	for _, e := range entries {
		s.buf = appendRecord(s.buf, e)
	}
	n, err := s.f.Write(s.buf)
	s.size += int64(n)
	s.unflushed = true
	s.fail(err)
	s.check(time.Now())
}

// fail notes that something is missing in the file, unless err is nil.
func (s *file) fail(err error) {
	if err != nil && !s.failed {
		s.failed = true
		s.log.Error("a shared map cannot be kept on disk", "map", s.name, "error", err)
	}
}

// check flushes the file, and notices if it was moved or removed.
func (s *file) check(now time.Time) {
	if now.Sub(s.checked) < flushTime {
		return
	}
	if s.checked = now; s.unflushed {
		s.unflushed = false
		s.fail(s.f.Sync())
	}
	if !s.failed && savefile.Moved(s.path, s.info) {
		s.failed = true
		s.log.Warn("the file of a shared map was moved, removed or replaced", "map", s.name, "file", s.path)
	}
}

// retryTime is the time between two tries to write to a full disk.
const retryTime = 10 * time.Second

// tidy rewrites the file if most of it is outdated, or if entries are missing. Call it
// at least once in flushTime.
func (s *file) tidy(m *engine.Map, now time.Time) error {
	s.check(now)
	if !s.failed && s.live >= 0 && s.size-m.Bytes() < rewriteAbove+m.Bytes() || now.Sub(s.tried) < retryTime {
		return nil
	}
	s.tried = now
	if _, err := os.Stat(s.path); err == nil && savefile.Moved(s.path, s.info) {
		return fmt.Errorf("%s is another file now, and stays as it is: remove it, or open the map again to read it", s.path)
	}
	data := []byte(fileForm + s.name + "\n")
	for _, e := range m.Shared() {
		data = appendRecord(data, e)
	}
	_ = s.f.Close() // data has all that it may lack
	saved := savefile.Bytes(s.path, 0o600, data)
	if saved == nil {
		s.size, s.live, s.failed = int64(len(data)), 0, false
	}
	s.fail(s.open(os.O_APPEND))
	return saved
}

func (s *file) close(m *engine.Map) error {
	s.tried, s.checked = time.Time{}, time.Time{}
	return errors.Join(s.tidy(m, time.Now()), s.f.Close(), s.lock.Close())
}
