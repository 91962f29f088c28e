package curve

import (
	"crypto/subtle"
	"encoding/binary"
	"slices"

	"golang.org/x/crypto/poly1305"      //lint:ignore SA1019 the box of NaCl is made of it
	"golang.org/x/crypto/salsa20/salsa" //lint:ignore SA1019 and of this
)

// recordKey seals and opens the boxes of MESSAGEs in one direction. They are those of package
// secretbox: crypto_secretbox of NaCl, with XSalsa20 and Poly1305. This implementation is faster for
// two reasons. XSalsa20 derives a key from the first 16 bytes of the nonce, which never change in a
// connection, so it is derived once. And where four blocks of key stream take as long as one, see
// fastSalsa, a short box gets the Poly1305 key and its own key stream with one call.
type recordKey [keySize]byte

const (
	block      = 64
	fourBlocks = 4 * block
	tagKeySize = 32 // at the start of the key stream
)

// newRecordKey returns the recordKey for nonces that begin with text, which has 16 bytes.
func newRecordKey(k *sharedKey, text string) (r recordKey) {
	salsa.HSalsa20((*[keySize]byte)(&r), (*[16]byte)([]byte(text)), (*[keySize]byte)(k), &salsa.Sigma)
	return r
}

// stream is the key stream of one box.
type stream struct {
	key  *recordKey
	at   [16]byte         // short nonce, and number of the next block
	head [fourBlocks]byte // the first blocks
}

// begin computes the head of the stream, as far as a text of size bytes needs it.
func (s *stream) begin(key *recordKey, counter uint64, size int) {
	s.key = key
	binary.BigEndian.PutUint64(s.at[:8], counter)
	head := s.head[:covering(tagKeySize+size)]
	salsa.XORKeyStream(head, head, &s.at, (*[keySize]byte)(key))
}

// covering returns how much key stream to compute for n bytes: whole blocks, and at most four.
func covering(n int) int {
	if fastSalsa && n > block {
		return fourBlocks
	}
	return min((n+block-1)/block*block, fourBlocks)
}

// xor encrypts or decrypts. out has the length of in, and is the same or does not
// overlap it.
func (s *stream) xor(out, in []byte) {
	n := subtle.XORBytes(out, in, s.head[tagKeySize:])
	out = out[n:]
	in = in[n:]
	next := uint64(fourBlocks / block)
	if whole := len(in) / fourBlocks * fourBlocks; whole > 0 {
		binary.LittleEndian.PutUint64(s.at[8:], next)
		salsa.XORKeyStream(out[:whole], in[:whole], &s.at, (*[keySize]byte)(s.key))
		out = out[whole:]
		in = in[whole:]
		next += uint64(whole / block)
	}
	if len(in) > 0 {
		binary.LittleEndian.PutUint64(s.at[8:], next)
		tail := s.head[:covering(len(in))]
		clear(tail)
		salsa.XORKeyStream(tail, tail, &s.at, (*[keySize]byte)(s.key))
		subtle.XORBytes(out, in, tail)
	}
}

// seal appends the encryption of plain to dst. They must not overlap.
func (k *recordKey) seal(dst, plain []byte, counter uint64) []byte {
	var s stream
	s.begin(k, counter, len(plain))
	tagKey := [tagKeySize]byte(s.head[:tagKeySize])
	start, size := len(dst), boxOverhead+len(plain)
	dst = slices.Grow(dst, size)[:start+size]
	text := dst[start+boxOverhead:]
	s.xor(text, plain)
	var tag [boxOverhead]byte
	poly1305.Sum(&tag, text, &tagKey)
	copy(dst[start:], tag[:])
	return dst
}

// open appends the decryption of box to dst. They must not overlap. If authentication fails, ok is
// false, and dst is unchanged.
func (k *recordKey) open(dst, box []byte, counter uint64) (out []byte, ok bool) {
	if len(box) < boxOverhead {
		return dst, false
	}
	text := box[boxOverhead:]
	var s stream
	s.begin(k, counter, len(text))
	tagKey := [tagKeySize]byte(s.head[:tagKeySize])
	if !poly1305.Verify((*[boxOverhead]byte)(box), text, &tagKey) {
		return dst, false
	}
	start := len(dst)
	dst = slices.Grow(dst, len(text))[:start+len(text)]
	s.xor(dst[start:], text)
	return dst, true
}
