package tamper

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"math/rand/v2"

	"github.com/zyremesh/go-zyre/zre"
)

// A member's message has three frames: an 8-octet number, arbitrary content, and a stamp that
// authenticates both frames, the sender and the receiver. Only the test knows the key, so a message
// with a valid stamp is unmodified.
const (
	messageFrames = 3
	numberSize    = 8
	maxBody       = 3000 // size of most messages, at most
	longBody      = 100_000
)

// stamper makes and checks stamps. One goroutine uses it.
type stamper struct {
	mac hash.Hash
}

func newStamper(seed uint64) *stamper {
	return &stamper{hmac.New(sha256.New, binary.BigEndian.AppendUint64([]byte("tamper"), seed))}
}

// stamp returns the stamp of a whisper, or of a shout if to is zero.
func (s *stamper) stamp(from, to zre.ID, number, body []byte) []byte {
	s.mac.Reset()
	_, _ = s.mac.Write(from[:]) // never fails
	_, _ = s.mac.Write(to[:])
	_, _ = s.mac.Write(number)
	_, _ = s.mac.Write(body)
	return s.mac.Sum(nil)
}

// message returns a numbered message.
func (s *stamper) message(rnd *rand.Rand, from, to zre.ID, number uint64) [][]byte {
	size := rnd.IntN(maxBody)
	if rnd.IntN(100) == 0 {
		size = longBody
	}
	body := make([]byte, size)
	for i := 0; i < size; i += 8 {
		copy(body[i:], binary.NativeEndian.AppendUint64(nil, rnd.Uint64()))
	}
	n := binary.BigEndian.AppendUint64(nil, number)
	return [][]byte{n, body, s.stamp(from, to, n, body)}
}

// verify returns the number of a message, and false if no member sent it.
func (s *stamper) verify(from, to zre.ID, frames [][]byte) (number uint64, sent bool) {
	if len(frames) != messageFrames || len(frames[0]) != numberSize {
		return 0, false
	}
	if !hmac.Equal(s.stamp(from, to, frames[0], frames[1]), frames[2]) {
		return 0, false
	}
	return binary.BigEndian.Uint64(frames[0]), true
}
