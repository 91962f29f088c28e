package tamper

import "fmt"

// sequenceCheck tracks the whispers or the shouts of one member at another.
type sequenceCheck struct {
	last      uint64 // number of the last message
	inSession bool   // true within a session: the next number must be last+1
}

// judge returns a description of the violation if this message number is unexpected, or "".
func (t *sequenceCheck) judge(number uint64) (wrong string) {
	switch {
	case number <= t.last:
		return fmt.Sprintf("number %d after %d: repeated or out of order", number, t.last)
	case t.inSession && number != t.last+1:
		wrong = fmt.Sprintf("number %d after %d: a message is missing", number, t.last)
	}
	t.last = number
	t.inSession = true
	return wrong
}
