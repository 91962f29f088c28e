package backlog

import (
	"iter"

	"github.com/zyremesh/go-zyre/zre"
)

// Last returns the last n messages, oldest first, each with its Body or nil. They can be added to another
// log. Their content refers to the memory of l, so l must be abandoned afterwards.
func (l *Log) Last(n int) iter.Seq2[*zre.Msg, *Body] {
	return func(yield func(*zre.Msg, *Body) bool) {
		if l == nil {
			return
		}
		from := max(l.removed, l.added-int64(n)) + 1
		refs := l.bodies
		for i, c := range l.chunks {
			rest := c.buf[c.offset:]
			for number := c.first; number <= l.lastOf(i); number++ {
				var body *Body
				r := frameReader{rest: rest}
				if len(refs) > 0 && refs[0].number == number {
					body = refs[0].body
					r = frameReader{rest: c.buf[len(c.buf)-len(rest) : refs[0].end], body: body.buf}
					rest = c.buf[refs[0].end:]
					refs = refs[1:]
				}
				frames := r.message()
				if body == nil {
					rest = r.rest
				}
				if number >= from && !yield(decode(frames), body) {
					return
				}
			}
		}
	}
}

// decode returns the whisper or shout that consists of frames.
func decode(frames [][]byte) *zre.Msg {
	m := &zre.Msg{Kind: zre.KindWhisper, Content: frames[1:]}
	if head := frames[0]; len(head) > whisperHead {
		m.Kind = zre.KindShout
		m.Group = string(head[whisperHead+1:]) // after its length
	}
	return m
}
