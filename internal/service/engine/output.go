package engine

import (
	"bytes"
	"crypto/sha256"
	"hash"
)

// output describes the part of a streamed answer that the application has consumed. If the call is
// retried, the new answer has to begin with the same bytes. Digests compare them in constant
// memory.
type output struct {
	taken hash.Hash
	size  int64

	again   hash.Hash // digest of the beginning of the new answer
	missing int64     // bytes of that beginning that have not arrived
}

func newOutput() *output { return &output{taken: sha256.New()} }

// add records a piece that the application has taken.
func (o *output) add(piece []byte) {
	o.taken.Write(piece)
	o.size += int64(len(piece))
}

// repeat prepares for a new answer.
func (o *output) repeat() {
	o.again = sha256.New()
	o.missing = o.size
}

// repeating reports whether the new answer has not yet caught up. o may be nil.
func (o *output) repeating() bool { return o != nil && o.missing > 0 }

// skip returns the part of a piece that the application does not have. same is false if the
// new answer has caught up, and differs.
func (o *output) skip(piece []byte) (rest []byte, same bool) {
	known := min(o.missing, int64(len(piece)))
	o.again.Write(piece[:known])
	o.missing -= known
	return piece[known:], o.missing > 0 || bytes.Equal(o.again.Sum(nil), o.taken.Sum(nil))
}
