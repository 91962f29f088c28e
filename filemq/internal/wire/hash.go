package wire

import (
	"encoding/binary"
	"iter"
	"strconv"
)

// Hash is an encoded list of name-value pairs, which is decoded lazily. The zero value is empty. In
// a parsed message, it shares memory with the frame.
type Hash struct {
	count uint32
	pairs []byte // valid
}

// Add appends a pair. It panics if name is longer than 255 bytes, because that is a bug in the
// caller.
func (h *Hash) Add(name, value string) {
	if len(name) > maxString {
		panic("invariant: wire: a name of " + strconv.Itoa(len(name)) + " bytes reached Hash.Add")
	}
	h.count++
	h.pairs = append(append(h.pairs, byte(len(name))), name...)
	h.pairs = appendLong(h.pairs, value)
}

// Len returns the number of pairs.
func (h *Hash) Len() int { return int(h.count) }

// Size returns the encoded size of h, in bytes.
func (h *Hash) Size() int { return 4 + len(h.pairs) }

// All returns the pairs in order. The slices share the memory of h.
func (h *Hash) All() iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		for c := (cursor{Rest: h.pairs}); len(c.Rest) > 0; {
			name, value := c.short(), c.long(len(h.pairs))
			if !yield(name, value) {
				return
			}
		}
	}
}

// Get returns the first value with that name.
func (h *Hash) Get(name string) (value []byte, ok bool) {
	for n, v := range h.All() {
		if string(n) == name {
			return v, true
		}
	}
	return nil, false
}

func (h *Hash) append(dst []byte) []byte {
	return append(binary.BigEndian.AppendUint32(dst, h.count), h.pairs...)
}
