package logfile

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
)

const (
	// spoolHeader begins a spool that is not empty. An appendfile frame follows for each record, with its time of
	// arrival in eight bytes, and its RECORD, whose flags include the collector's choice of Record.Filing.
	spoolHeader = formats.SpoolMagic + "1\n"
	// receivedSize is the size of that time.
	receivedSize = 8
	// maxSpool limits the bytes that are read from a spool. A collector's whole queue is smaller.
	maxSpool = 2 * collector.DefaultBytes
)

var errNotSpool = errors.New("this is not a spool that this version of zyre can read: upgrade zyre, or move the file away")

// A Spool is a locked file with the records whose commit a collector is delaying. It is never flushed, so it survives
// what a commit without --sync survives, and costs far less. It is not safe for concurrent use.
type Spool struct {
	file    *disk.Locked
	size    int64 // the bytes added since it was last cleared
	encoder zrelog.Encoder
	frames  []byte // scratch
}

// openSpool opens or creates the spool at path. The error matches disk.ErrInUse if another program has it.
func openSpool(path string) (*Spool, error) {
	flag := os.O_RDWR
	entry, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		flag |= os.O_CREATE | os.O_EXCL
	case err != nil:
		return nil, disk.Explain(path, err)
	case !entry.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file: move it away", path)
	case isForeign(path, entry):
		return nil, fmt.Errorf("%s belongs to another user, or has another name: move it away", path)
	}
	file, err := disk.OpenLocked(disk.OS, path, flag, 0o600)
	if err != nil {
		return nil, err
	}
	if opened, err := file.Stat(); entry != nil && (err != nil || !os.SameFile(entry, opened)) {
		return nil, errors.Join(fmt.Errorf("%s was replaced while it was opened", path), file.Close())
	}
	return &Spool{file: file}, nil
}

// isForeign reports whether someone else may have put a file where the spool belongs.
func isForeign(path string, entry fs.FileInfo) bool {
	return disk.HasHardLinks(entry) || IsPlanted(path, entry)
}

// IsPlanted reports whether another user may have created the file at path in a directory that all users share.
func IsPlanted(path string, entry fs.FileInfo) bool {
	dir, err := os.Stat(filepath.Dir(path))
	return err != nil || disk.AccessOf(entry).IsPlantedIn(disk.AccessOf(dir))
}

// add appends records. After an error, the spool must be cleared before it gets more.
func (s *Spool) add(records []zrelog.Record) error {
	s.frames = s.frames[:0]
	if s.size == 0 {
		s.frames = append(s.frames, spoolHeader...)
	}
	for i := range records {
		s.frames = appendfile.AppendFrame(s.frames, func(b []byte) []byte {
			return s.encoder.Append(binary.BigEndian.AppendUint64(b, uint64(records[i].Received)), &records[i])
		})
	}
	_, err := s.file.WriteAt(s.frames, s.size)
	s.size += int64(len(s.frames))
	return err
}

// clear empties the spool. If that fails, the log has the records that remain, so replay skips them.
func (s *Spool) clear() {
	_ = s.file.Truncate(0)
	s.size = 0
}

// Release closes a collector's spool, and removes it unless it has records. It does nothing if s is nil.
func (s *Spool) Release() {
	if s == nil {
		return
	}
	_ = s.file.Close() // It is not flushed anyway.
	if s.size == 0 {
		_ = disk.OS.Remove(s.file.Name()) // An empty spool does no harm.
	}
}

// read returns the records up to the first one that a crash or a power cut has damaged.
func (s *Spool) read() ([]zrelog.Record, error) {
	content, err := io.ReadAll(io.NewSectionReader(s.file, 0, maxSpool))
	if err != nil {
		return nil, disk.Explain(s.file.Name(), err)
	}
	frames, hasHeader := bytes.CutPrefix(content, []byte(spoolHeader))
	if !hasHeader {
		if written, _, _ := bytes.Cut(content, []byte{0}); bytes.HasPrefix([]byte(spoolHeader), written) {
			return nil, nil
		}
		return nil, disk.InFile(s.file.Name(), errNotSpool)
	}
	var records []zrelog.Record
	var decoder zrelog.Decoder
	for {
		var r zrelog.Record
		body, isIntact := appendfile.ParseFrame(frames)
		if !isIntact || len(body) < receivedSize || decoder.Parse(body[receivedSize:], &r) != nil {
			return records, nil
		}
		r.Received = int64(binary.BigEndian.Uint64(body))
		records = append(records, r)
		frames = frames[appendfile.FrameHeadSize+len(body):]
	}
}

// replay stores the records that a killed collector has left in the spool, and clears it.
func (s *Spool) replay(ctx context.Context, log collector.Resumer) error {
	records, err := s.read()
	if err == nil {
		records, err = unstored(ctx, log, records)
	}
	if err == nil && len(records) > 0 {
		err = log.Append(ctx, records)
	}
	if err == nil {
		s.clear()
	}
	return err
}

// unstored returns the records that continue log.
//
// If log lacks earlier records of a run, their node may be about to send them again, and a later sequence number
// would make the collector take them for duplicates. A log that ends too early has lost commits in a power cut or a
// restore, and the spool's would have been among them. A log without the run may be the successor of a moved one, so
// it gets the records without their numbers.
func unstored(ctx context.Context, log collector.Resumer, records []zrelog.Record) (missing []zrelog.Record, _ error) {
	last := lastRecords{}
	for i := range records {
		r := records[i]
		ahead, err := last.advance(ctx, log, &r)
		if err != nil {
			return nil, err
		}
		switch ahead {
		case 1:
			missing = append(missing, r)
		case r.Seq:
			r.Seq = 0
			missing = append(missing, r)
		}
	}
	return missing, nil
}

// lastRecords has the sequence number up to which each run is complete.
type lastRecords map[nodeRun]uint64

type nodeRun struct {
	node zre.ID
	run  int64
}

// advance returns how far r is ahead of its run, and adds it if that is 1. It asks log about an unknown run.
func (l lastRecords) advance(ctx context.Context, log collector.Resumer, r *zrelog.Record) (ahead uint64, err error) {
	from := nodeRun{r.Node, r.Run}
	last, isKnown := l[from]
	if !isKnown {
		if last, err = log.Last(ctx, r.Node, r.Run); err != nil {
			return 0, err
		}
	}
	if ahead = r.Seq - min(r.Seq, last); ahead == 1 {
		last = r.Seq
	}
	l[from] = last
	return ahead, nil
}
