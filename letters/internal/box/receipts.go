package box

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// MaxAnswer is the size of the largest answer that a receipt keeps.
const MaxAnswer = 64 << 10

// answerLost begins the text of the failure that takes the place of a longer answer.
const answerLost = "the handler has run, but its answer is over 64 KiB and is lost"

// LostAnswer returns what a receipt keeps in place of an answer that is too long: the text of
// a failure, padded to a length that no answer has. undone says that the handler had a transaction.
func LostAnswer(undone bool) []byte {
	text := answerLost + "; what it has done stands"
	if undone {
		text = answerLost + "; its transaction is undone"
	}
	kept := make([]byte, MaxAnswer+1)
	copy(kept, text)
	return kept
}

// Reply returns what a sender is told about a letter whose receipt keeps an answer.
func Reply(kept []byte) ([]byte, error) {
	if len(kept) > MaxAnswer {
		return nil, &engine.Failure{Code: engine.CodeTooLarge, Text: string(bytes.TrimRight(kept, "\x00"))}
	}
	return kept, nil
}

func isLostAnswer(f *engine.Failure) bool {
	return f.Code == engine.CodeTooLarge && strings.HasPrefix(f.Text, answerLost)
}

// A Receipt is what a receiver remembers of a lane: its last letter, and the answer to that.
type Receipt struct {
	Lane   string
	Number int64 // zero if the lane is new
	Answer []byte
	Used   Millis
}

// Repeats reports whether a letter has been handled already, and what to answer. Senders
// have settled all letters before the last one, so nobody needs the answers to these.
func (r *Receipt) Repeats(number int64) (answer []byte, repeats bool) {
	if number == r.Number {
		return r.Answer, true
	}
	return nil, number < r.Number
}

// receipts is the state of a receiver.
type receipts struct {
	limit   int
	kept    int                // number of lanes in the file
	used    Millis             // the latest time of a receipt
	unsaved map[string]Receipt // by lane; no handler starts while there is one
}

// Owes reports whether a letter of a lane has been handled, and its receipt is not on disk.
// The lane then gets no final answer. The driver asks before it reads the lane from the file.
func (e *Engine) Owes(lane string) bool {
	_, owes := e.receipts.unsaved[lane]
	return owes
}

// Accepts reports whether a handler may start for a letter from a peer. None does while the
// file takes no receipts.
func (e *Engine) Accepts(from zre.ID) bool {
	e.names.shows(from, HasBox)
	return len(e.receipts.unsaved) == 0
}

// Handled returns the receipt that follows last. Its time never goes back, so that a wrong clock
// does not make the newest lanes the first to be forgotten.
func (e *Engine) Handled(wall Millis, last Receipt, number int64, answer []byte) Receipt {
	r := &e.receipts
	r.used = max(r.used+1, wall)
	if last.Number == 0 {
		r.kept++
	}
	return Receipt{Lane: last.Lane, Number: number, Answer: answer, Used: r.used}
}

// ReceiptFailed reports that a receipt is not on disk, although its letter has had its effect.
// Each look tries to write it.
func (e *Engine) ReceiptFailed(r Receipt) { e.receipts.unsaved[r.Lane] = r }

// RolledBack reports that the receipt after last was undone with the effect of its letter.
func (e *Engine) RolledBack(last Receipt) {
	if last.Number == 0 {
		e.receipts.kept--
	}
}

func (r *receipts) pending() []Receipt {
	var all []Receipt
	for _, receipt := range r.unsaved { // in any order
		all = append(all, receipt)
	}
	slices.SortFunc(all, func(a, b Receipt) int { return cmp.Compare(a.Used, b.Used) })
	return all
}

// surplus returns the number of lanes to forget. Senders begin new lanes whenever they start.
// A tenth goes at once, because the search takes long.
func (r *receipts) surplus() int {
	if r.kept <= r.limit {
		return 0
	}
	return max(r.kept-r.limit, r.limit/10)
}

func (r *receipts) written(c *Chore) {
	r.kept -= c.ForgetLanes
	for _, receipt := range c.Receipts {
		delete(r.unsaved, receipt.Lane)
	}
}
