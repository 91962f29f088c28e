package filestore

import (
	"bufio"
	"encoding/binary"
	"errors"
	"os"
	"slices"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
)

// partMeta persists the received ranges of a partial file, so that a later Store can resume it. The
// metadata file contains the entry, followed by the ranges. If the data arrives in order, a single
// marker is enough, because the size of the data file gives the end of the range. Only the writing
// goroutine uses the fields.
type partMeta struct {
	name         string        // name of the metadata file
	exists       bool          // the metadata file exists, possibly from an earlier Partial
	hasEntry     bool          // the metadata file contains the entry
	unsaved      []filemq.Span // ranges that are not recorded yet
	unsavedBytes int64         // number of bytes in unsaved

	sequential bool // the data file was written in order, without gaps
	marked     bool // the metadata file contains sequentialMark
}

const (
	// maxSpans is the maximum number of separate ranges of a file.
	maxSpans = 1 << 16
	// minMetaSize is the size, in bytes, up to which no metadata file is written. After a kill,
	// such a file is sent again.
	minMetaSize = 64 << 10
)

// metaInterval returns how many bytes may arrive out of order before they are recorded. A
// kill can lose that many.
func metaInterval(size int64) int64 { return min(max(size/128, 16<<10), 256<<10) }

// beforeWrite prepares for a write at off. After an out-of-order write, the size of the data file no
// longer indicates what has arrived.
func (p *partial) beforeWrite(off int64) error {
	if !p.sequential || off == filemq.Within(p.have, 0) {
		return nil
	}
	p.sequential = false
	if !p.exists {
		return nil
	}
	p.unsaved = slices.Clone(p.have)
	p.marked = false
	return p.saveMeta()
}

// wrote records a range that was written, or postpones that.
func (p *partial) wrote(s filemq.Span) error {
	size := p.part.want.Size
	if p.marked {
		return nil
	}
	p.unsaved = filemq.AddSpan(p.unsaved, s)
	p.unsavedBytes += s.End - s.Start
	canWait := !p.sequential && p.unsavedBytes < metaInterval(size)
	if size <= minMetaSize || canWait {
		return nil
	}
	return p.saveMeta()
}

// saveMeta persists the ranges received since the last call, if the file is resumable.
func (p *partial) saveMeta() error {
	if !p.resumable || len(p.unsaved) == 0 {
		p.unsaved = nil
		p.unsavedBytes = 0
		return nil
	}
	flag := os.O_WRONLY | os.O_CREATE | nonblock
	if p.hasEntry {
		flag |= os.O_APPEND
	}
	file, err := p.s.partDir.root.OpenFile(p.name, flag, 0o600)
	if err != nil {
		return err
	}
	p.exists = true
	var b []byte
	if !p.hasEntry {
		r := &record{entry: p.part.want, at: fileState{link: p.part.audience}} // A part has no link, so that field is free.
		b = appendfile.AppendFrame(b, func(b []byte) []byte { return appendRecord(b, r) })
	}
	if p.sequential {
		p.unsaved = []filemq.Span{sequentialMark}
	}
	for _, s := range p.unsaved {
		b = appendfile.AppendFrame(b, func(b []byte) []byte { return appendSpan(b, s) })
	}
	_, err = file.Write(b)
	if err == nil && !p.hasEntry {
		// Truncate last: until then, the ranges of the earlier Partial are valid.
		err = file.Truncate(int64(len(b)))
	}
	if err = errors.Join(err, file.Close()); err == nil {
		p.hasEntry = true
		p.marked = p.sequential
		p.unsaved = p.unsaved[:0]
		p.unsavedBytes = 0
	}
	return err
}

// readMeta reads the entry and ranges of a part, or returns nil if they are unusable. It
// ignores a last range that a crash has cut off.
func (f directory) readMeta(name string) *part {
	file, _, err := f.open(name)
	if err != nil {
		return nil
	}
	defer file.Close() // opened read-only
	r := bufio.NewReader(file)
	buf, err := appendfile.ReadFrame(r, nil, maxFrame)
	if err != nil {
		return nil
	}
	rec, ok := parseRecord(buf)
	if !ok || rec.entry.Deleted {
		return nil
	}
	p := &part{want: rec.entry, audience: rec.at.link}
	for {
		if buf, err = appendfile.ReadFrame(r, buf, maxFrame); err != nil {
			return p
		}
		span, ok := parseSpan(buf, p.want.Size)
		if !ok || len(p.have) > maxSpans {
			return p
		}
		p.sequential = span == sequentialMark
		if !p.sequential {
			p.have = filemq.AddSpan(p.have, span)
		}
	}
}

// sequentialMark, in place of a span, means that the file was written sequentially from its start. A
// later span supersedes it.
var sequentialMark = filemq.Span{}

func appendSpan(b []byte, s filemq.Span) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, uint64(s.Start)), uint64(s.End))
}

func parseSpan(b []byte, size int64) (filemq.Span, bool) {
	in := input{Rest: b}
	start, end := in.uvarint(), in.uvarint()
	span := filemq.Span{Start: int64(start), End: int64(end)}
	isInFile := start < end && end <= uint64(size)
	isValid := isInFile || span == sequentialMark
	return span, in.isDone() && isValid
}
