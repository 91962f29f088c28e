package engine

import (
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/service/engine"
)

// Key returns the key of a letter: its lane, which is 16 random bytes, and its number there.
func Key(lane [16]byte, number int64) string { return box.Key(lane, number) }

// ParseKey splits a key into its lane and number.
func ParseKey(key string) (lane string, number int64, ok bool) { return box.ParseKey(key) }

// Lane is what a receiver remembers of a lane: the last letter, and what was answered.
type Lane struct {
	Number int64
	Answer []byte
}

// Repeats reports whether a letter has been handled already, and what to answer. Senders
// have settled all letters before the last one, so nobody needs the answers to these.
func (l *Lane) Repeats(number int64) (answer []byte, repeats bool) {
	last := box.Receipt{Number: l.Number, Answer: l.Answer}
	return last.Repeats(number)
}

// Refusal returns the answer by which a receiver refuses a letter for good; nil if err is
// something else, after which the letter has to be sent again.
func Refusal(err error) *engine.Failure { return box.Refusal(err) }
