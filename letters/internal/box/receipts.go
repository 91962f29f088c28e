package box

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// MaxAnswer is the maximum size of a response that a receipt stores.
const MaxAnswer = 64 << 10

// answerLost begins the text of the failure that replaces a longer response. Senders match this text,
// so it must not change.
const answerLost = "the handler has run, but its answer is over 64 KiB and is lost"

// The failure that Forgotten returns. Senders match both, so they must not change.
const (
	codeGone  = 410
	forgotten = "the outcome of this letter is no longer known: it may have been handled"
)

// LostAnswer returns what a receipt stores in place of an oversized response: the text of a failure,
// padded to a length that no real response can have. undone reports that the handler's transaction was
// rolled back.
func LostAnswer(undone bool) []byte {
	text := answerLost + "; what it has done stands"
	if undone {
		text = answerLost + "; its transaction is undone"
	}
	kept := make([]byte, MaxAnswer+1)
	copy(kept, text)
	return kept
}

// Reply converts the response stored in a receipt into the result for the sender.
func Reply(kept []byte) ([]byte, error) {
	if len(kept) > MaxAnswer {
		return nil, &engine.Failure{Code: engine.CodeTooLarge, Text: string(bytes.TrimRight(kept, "\x00"))}
	}
	return kept, nil
}

func isLostAnswer(f *engine.Failure) bool {
	return f.Code == engine.CodeTooLarge && strings.HasPrefix(f.Text, answerLost)
}

// Forgotten returns the response to a letter that is older than the last one of its lane, as a box that
// was restored from a backup sends. That letter may have been handled, rejected or skipped. The code is
// one that settles the letter at every sender, so that later letters do not wait.
func Forgotten() *engine.Failure { return &engine.Failure{Code: codeGone, Text: forgotten} }

// IsForgotten reports whether f is the result of Forgotten.
func IsForgotten(f *engine.Failure) bool { return f.Code == codeGone && f.Text == forgotten }

// A Receipt is the receiver's state for one lane: the number of the last letter, and its response.
type Receipt struct {
	Lane   string
	Number int64 // zero if the lane is new
	Answer []byte
	Used   Millis

	LacksAnswer bool // the response was dropped to save space
}

// Repeats reports whether a letter is a duplicate, and returns the response to send. Only the last
// letter's response is kept; see Forgotten for earlier ones.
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

// Owes reports whether a letter of a lane was handled but its receipt is not saved yet. Until it is,
// the lane gets no final response. The driver calls Owes before it reads the lane from the file.
func (e *Engine) Owes(lane string) bool {
	_, owes := e.receipts.unsaved[lane]
	return owes
}

// Accepts reports whether a handler may start for a letter from a peer. It returns false while receipts
// cannot be saved.
func (e *Engine) Accepts(from zre.ID) bool {
	e.names.shows(from, HasBox)
	return len(e.receipts.unsaved) == 0
}

// Handled returns the receipt that follows last. Its timestamp is monotonic, so that a wrong clock does
// not cause the newest lanes to be evicted first.
func (e *Engine) Handled(wall Millis, last Receipt, number int64, answer []byte) Receipt {
	r := &e.receipts
	r.used = max(r.used+1, wall)
	if last.Number == 0 {
		r.kept++
	}
	return Receipt{Lane: last.Lane, Number: number, Answer: answer, Used: r.used}
}

// ReceiptFailed reports that a letter was handled, but its receipt could not be saved. A chore
// retries the write. It copies the answer, which belongs to the handler.
func (e *Engine) ReceiptFailed(r Receipt) {
	r.Answer = slices.Clone(r.Answer)
	e.receipts.unsaved[r.Lane] = r
}

// RolledBack reports that the receipt after last was rolled back along with the handler's effect.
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
	order.Sort(all, func(a, b Receipt) int { return cmp.Compare(a.Used, b.Used) })
	return all
}

// surplus returns the number of lanes to evict. Lanes accumulate because senders start new ones on
// every restart. At least a tenth of the limit is evicted each time, because the query is slow.
func (r *receipts) surplus() int {
	if r.kept <= r.limit {
		return 0
	}
	return max(r.kept-r.limit, r.limit/10)
}

func (r *receipts) written(receipts []Receipt, forgotten int) {
	r.kept -= forgotten
	for _, receipt := range receipts {
		delete(r.unsaved, receipt.Lane)
	}
}
