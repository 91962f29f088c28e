package history

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// Message is the first frame of a test message. Its numbers let the receiver detect missing
// messages. If Whisper or Shout returned an error, the next message reuses the number.
type Message struct {
	Life uint32 // run of the sender
	N    uint64 // counts all messages of the sender's run, from 1
	Seq  uint64 // counts its whispers to To, or its shouts to Group, from 1
	// Either To or Group is set.
	To    zre.ID
	Group string
}

// Append appends m as text: "w life n seq to" or "s life n seq group".
func (m *Message) Append(dst []byte) []byte {
	if m.To.IsZero() {
		return fmt.Appendf(dst, "s %d %d %d %s", m.Life, m.N, m.Seq, m.Group)
	}
	return fmt.Appendf(dst, "w %d %d %d %s", m.Life, m.N, m.Seq, m.To)
}

// ParseMessage reads what Append wrote.
func ParseMessage(b []byte) (Message, error) {
	f := strings.SplitN(string(b), " ", 5)
	if len(f) != 5 {
		return Message{}, fmt.Errorf("history: %.40q is not a numbered message", b)
	}
	var m Message
	life, err1 := strconv.ParseUint(f[1], 10, 32)
	n, err2 := strconv.ParseUint(f[2], 10, 64)
	seq, err3 := strconv.ParseUint(f[3], 10, 64)
	m.Life = uint32(life)
	m.N = n
	m.Seq = seq
	var err4 error
	switch f[0] {
	case "w":
		m.To, err4 = zre.ParseID(f[4])
	case "s":
		m.Group = f[4]
	default:
		err4 = fmt.Errorf("it is neither a whisper nor a shout")
	}
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return Message{}, fmt.Errorf("history: %.40q is not a numbered message: %w", b, err)
	}
	return m, nil
}

// Heard fills in r from the first frame of a received message. r must be a Whisper or Shout with
// Node, Peer and Group set. If the frame is inconsistent with r, r.Reason explains why, and
// check.Suite reports it.
func (r *Record) Heard(frame []byte) {
	m, err := ParseMessage(frame)
	switch {
	case err != nil:
		r.Reason = err.Error()
	case r.Kind == Whisper && m.To != r.Node:
		r.Reason = "it was meant for " + Short(m.To)
	case r.Kind == Shout && !m.To.IsZero():
		r.Reason = "it was a whisper"
	case r.Kind == Shout && m.Group != r.Group:
		r.Reason = fmt.Sprintf("it was meant for group %.40q", m.Group)
	}
	r.N = m.N
	r.Seq = m.Seq
	r.From = m.Life
}
