package engine

import (
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/service/engine"
)

// Key returns the key of a letter, which consists of its lane (16 random bytes) and its sequence number
// in that lane.
func Key(lane [16]byte, number int64) string { return box.Key(lane, number) }

// ParseKey splits a key into its lane and number.
func ParseKey(key string) (lane string, number int64, ok bool) { return box.ParseKey(key) }

// Lane is the receiver's state for one lane: the number of the last letter, and its response.
type Lane struct {
	Number int64
	Answer []byte
}

// Repeats reports whether a letter is a duplicate, and returns the response to send. Only the last
// letter's response is kept, so the outcome of an earlier one is unknown: respond to it with a failure with
// code 410, not with success.
func (l *Lane) Repeats(number int64) (answer []byte, repeats bool) {
	last := box.Receipt{Number: l.Number, Answer: l.Answer}
	return last.Repeats(number)
}

// Refusal returns the failure in err if it rejects a letter permanently. Otherwise it returns nil, and
// the letter must be retried.
func Refusal(err error) *engine.Failure { return box.Refusal(err) }
