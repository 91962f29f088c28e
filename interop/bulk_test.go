//go:build interop

package interop

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
)

// zyrejs/bulk.js and libzmq/bulk.py compute the same content.

// bulk returns the content of message i of a flood: i in 8 bytes, then bytes that count up.
func bulk(dst []byte, i, size int) []byte {
	dst = binary.BigEndian.AppendUint64(dst[:0], uint64(i))
	for k := 8; k < size; k++ {
		dst = append(dst, byte(i+k))
	}
	return dst
}

// pattern returns a large content without repeated parts.
func pattern(size int) []byte {
	b := make([]byte, size)
	for k := range b {
		b[k] = byte(k ^ k>>8 ^ k>>16)
	}
	return b
}

// content is a frame as a third-party program reports it: the frame itself, or the size and digest of a large one.
type content struct {
	Content []byte `json:"content"`
	Size    int    `json:"size"`
	SHA256  string `json:"sha256"`
}

func (c content) is(want []byte) bool {
	if c.SHA256 == "" {
		return bytes.Equal(c.Content, want)
	}
	sum := sha256.Sum256(want)
	return c.Size == len(want) && c.SHA256 == hex.EncodeToString(sum[:])
}

// tally checks that the messages of a flood arrive once, in order and undamaged.
type tally struct {
	next  int
	wrong []string
	want  []byte
}

func (l *tally) take(frames [][]byte) {
	ok := len(frames) == 1 && len(frames[0]) >= 8
	if ok {
		l.want = bulk(l.want, l.next, len(frames[0]))
		ok = bytes.Equal(l.want, frames[0])
	}
	if !ok && len(l.wrong) < 5 {
		l.wrong = append(l.wrong, fmt.Sprintf("message %d is %.40x", l.next, frames))
	}
	l.next++
}
