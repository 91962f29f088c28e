package filestore

import (
	"crypto/sha1"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"runtime"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// The store's own files are sequences of the frames of package appendfile. The first incomplete or
// damaged frame ends the sequence.

const maxFrame = 1 << 16 // size of a body: two paths and some more bytes

// The flags in the first byte of a record. A reader ignores those that it does not know.
const (
	isDeleted = 1 << iota
	isSure
	hasTime
	isClaimed
	isTracked // Without it, as in the journals of 0.9.0, a digest may have missed a write through a memory mapping.
)

// appendRecord appends a record in the form
//
//	flags:1, path, [time], and of a file: size, SHA-1, SHA-256, link, mtime, ctime, inode
//
// where numbers are varints, and strings are length-prefixed.
func appendRecord(b []byte, r *record) []byte {
	flags, e := byte(0), &r.entry
	if e.Deleted {
		flags |= isDeleted
	}
	switch {
	case r.exact && r.tracking == disk.Tracked:
		flags |= isSure | isTracked
	case r.exact && r.tracking == disk.Presumed:
		flags |= isSure
	}
	if !e.ModTime.IsZero() {
		flags |= hasTime
	}
	if r.isClaimed {
		flags |= isClaimed
	}
	b = append(b, flags)
	b = appendString(b, e.Path)
	if flags&hasTime != 0 {
		b = binary.AppendVarint(b, framing.FileTime(e.ModTime))
	}
	if e.Deleted {
		return b
	}
	b = binary.AppendVarint(b, e.Size)
	b = append(append(b, e.SHA1[:]...), e.SHA256[:]...)
	b = appendString(b, r.at.link)
	b = binary.AppendVarint(b, r.at.stamp.mtime)
	b = binary.AppendVarint(b, r.at.stamp.ctime)
	return binary.AppendUvarint(b, r.at.stamp.inode)
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

// anyName accepts the names of every store on this operating system.
var anyName = nameRules{windows: runtime.GOOS == "windows", all: true}

// parseRecord parses a record. ok is false if b has no valid record, or one with a name
// that no store accepts.
func parseRecord(b []byte) (r *record, ok bool) {
	if len(b) == 0 {
		return nil, false
	}
	flags, in := b[0], input{Rest: b[1:]}
	r = &record{exact: flags&isSure != 0, isClaimed: flags&isClaimed != 0}
	if r.exact && flags&isTracked == 0 {
		r.tracking = disk.Presumed
	}
	e := &r.entry
	e.Deleted = flags&isDeleted != 0
	e.Path = in.string()
	if flags&hasTime != 0 {
		e.ModTime = framing.ParseFileTime(in.varint())
	}
	if !e.Deleted {
		e.Size = in.varint()
		copy(e.SHA1[:], in.take(sha1.Size))
		copy(e.SHA256[:], in.take(sha256.Size))
		r.at.link = in.string()
		r.at.stamp = stamp{size: e.Size, mtime: in.varint(), ctime: in.varint(), inode: in.uvarint(), isLink: treeentry.IsLink(e.SHA256)}
	}
	return r, in.isDone() && anyName.check(e.Path) == nil && e.Size >= 0 && e.Size <= engine.MaxSize
}

// input reads values from a body. After an error, all values are zero.
type input struct{ framing.Cursor }

func (in *input) isDone() bool { return in.Err == nil && len(in.Rest) == 0 }

func (in *input) take(n uint64) []byte {
	b, ok := in.Take(n)
	if !ok {
		in.Fail(io.ErrUnexpectedEOF)
	}
	return b
}

func (in *input) uvarint() uint64 {
	v, n := binary.Uvarint(in.Rest)
	if n <= 0 {
		in.Fail(io.ErrUnexpectedEOF)
	}
	in.take(uint64(max(n, 0)))
	return v
}

func (in *input) varint() int64 {
	v, _ := binary.Varint(in.Rest)
	in.uvarint() // It has the same length.
	return v
}

func (in *input) string() string { return string(in.take(in.uvarint())) }
