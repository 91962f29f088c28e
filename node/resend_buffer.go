package node

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// resendBufferBytes is the size of the copies for all peers together. Once the buffer has
	// filled up, at least half of it stays in use. A message larger than an eighth of it is not
	// copied.
	resendBufferBytes = 128 << 10
	// maxCopies is the number of copies for one peer.
	maxCopies = 512
)

// resendBuffer holds copies of the last whispers and shouts to any peer. It has two halves:
// when one is full, the other is overwritten.
type resendBuffer struct {
	halves     [2][]byte // each grows to at most half of resendBufferBytes
	generation uint32    // how often a half was full; halves[generation%2] is being written
}

// copyRef is the location of a copy: its generation, and the offset in that half.
type copyRef uint64

func (s copyRef) generation() uint32 { return uint32(s >> 32) }

// add copies a shout, or a whisper if group is empty. It reports false if the message is too
// long.
func (r *resendBuffer) add(group string, content [][]byte) (copyRef, bool) {
	const half = resendBufferBytes / 2
	size := 4 + len(group) + 4*len(content) + contentSize(content)
	if size > half/4 {
		return 0, false
	}
	b := r.halves[r.generation%2]
	if len(b)+size > half {
		r.generation++
		b = r.halves[r.generation%2][:0]
	}
	at := copyRef(r.generation)<<32 | copyRef(len(b))
	// The name of a group has up to 255 bytes, and each frame takes at least 4 bytes of the
	// half.
	b = binary.NativeEndian.AppendUint32(b, uint32(len(content))<<8|uint32(len(group)))
	b = append(b, group...)
	for _, f := range content {
		b = append(binary.NativeEndian.AppendUint32(b, uint32(len(f))), f...)
	}
	r.halves[r.generation%2] = b
	return at, true
}

// addAll copies whispers that have one short frame each, and records their locations in t. The
// first has the number sent+1.
func (r *resendBuffer) addAll(t *copyList, sent int64, whispers [][][]byte) {
	const half = resendBufferBytes / 2
	if skip := len(whispers) - maxCopies; skip > 0 {
		sent = sent + int64(skip)
		whispers = whispers[skip:]
	}
	refs := t.room(sent, len(whispers))
	b := r.halves[r.generation%2]
	for _, content := range whispers {
		f := content[0]
		at := len(b)
		end := len(b) + 8 + len(f)
		if end > half {
			r.halves[r.generation%2] = b
			r.generation++
			b = r.halves[r.generation%2]
			at = 0
			end = 8 + len(f)
		}
		if end > cap(b) {
			b = slices.Grow(b[:at], end-at)
		}
		b = b[:end]
		binary.NativeEndian.PutUint32(b[at:], 1<<8)
		binary.NativeEndian.PutUint32(b[at+4:], uint32(len(f)))
		copy(b[at+8:], f)
		refs = append(refs, copyRef(r.generation)<<32|copyRef(at))
	}
	r.halves[r.generation%2] = b
	t.end = sent + int64(len(whispers))
	t.refs = refs
}

// has reports whether the copy at s still exists.
func (r *resendBuffer) has(s copyRef) bool { return r.generation-s.generation() < 2 }

// get returns the message at s, which must exist.
func (r *resendBuffer) get(s copyRef) *zre.Msg {
	b := r.halves[s.generation()%2][uint32(s):]
	head := binary.NativeEndian.Uint32(b)
	frames := int(head >> 8)
	group := int(head & 0xff)
	m := &zre.Msg{Kind: zre.KindWhisper, Group: string(b[4 : 4+group]), Content: make([][]byte, frames)}
	if group > 0 { // a group's name is never empty
		m.Kind = zre.KindShout
	}
	b = b[4+group:]
	for i := range m.Content {
		n := 4 + int(binary.NativeEndian.Uint32(b))
		m.Content[i] = bytes.Clone(b[4:n])
		b = b[n:]
	}
	return m
}

// copyList holds the locations of the most recent copies for one peer, without a gap.
type copyList struct {
	end  int64     // the number of the last message, counted as in ledger.sent
	refs []copyRef // oldest first, at most maxCopies; the buffer may have overwritten the oldest
}

// add records the location of the copy of message n.
func (t *copyList) add(n int64, s copyRef) {
	t.refs = append(t.room(n-1, 1), s)
	t.end = n
}

// room returns the locations up to message n. It drops old ones if k more would exceed maxCopies.
func (t *copyList) room(n int64, k int) []copyRef {
	switch {
	case n != t.end:
		return t.refs[:0]
	case len(t.refs)+k > maxCopies:
		keep := min(maxCopies/2, maxCopies-k, len(t.refs))
		copy(t.refs, t.refs[len(t.refs)-keep:])
		return t.refs[:keep]
	}
	return t.refs
}
