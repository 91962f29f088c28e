package engine

// maxSpare limits how many calls, runs, answers and buffers an engine keeps for reuse, of each kind.
const maxSpare = 64

// bufferSize is the capacity, in bytes, of the buffers that are reused for short messages.
const bufferSize = 256

// spare holds unused objects. Allocating and collecting them would be a large part of a call's cost.
type spare struct {
	calls   []*Call
	runs    []*Run
	answers []*Answer
	buffers []*[bufferSize]byte
}

// Recycle lets the engine reuse the memory of a call that has ended, or of an answer that has been sent
// and of its run. Calling it is optional. The driver must have performed all effects, and must not use
// these objects again, except that it may still pass a call's messages to Unsent.
func (e *Engine) Recycle(o Owner) {
	s := &e.spare
	switch o := o.(type) {
	case *Call:
		if o.phase == callEnded && len(s.calls) < maxSpare {
			*o = Call{}
			s.calls = append(s.calls, o)
		}
	case *Answer:
		r := o.run
		// A run with a key is stored for retries, and can have other answers.
		isUnused := o.closed && r.phase == finished && r.Key == ""
		if isUnused && len(s.answers) < maxSpare {
			answers := r.answers
			*r = Run{}
			r.answers = answers
			*o = Answer{}
			s.runs = append(s.runs, r)
			s.answers = append(s.answers, o)
		}
	}
}

// RecycleMessages lets the engine reuse the memory of messages that have been sent. Calling it is optional.
// Nothing may refer to their data anymore.
func (e *Engine) RecycleMessages(sent []Message) {
	s := &e.spare
	for i := range sent {
		if data := sent[i].Data; cap(data) == bufferSize && len(s.buffers) < maxSpare {
			s.buffers = append(s.buffers, (*[bufferSize]byte)(data[:bufferSize]))
		}
	}
}

// buffer returns an empty buffer with room for size bytes.
func (s *spare) buffer(size int) []byte {
	if size > bufferSize {
		return make([]byte, 0, size)
	}
	return takeSpare(&s.buffers)[:0]
}

// takeSpare removes an object from spares, or allocates one.
func takeSpare[T any](spares *[]*T) *T {
	last := len(*spares) - 1
	if last < 0 {
		return new(T)
	}
	o := (*spares)[last]
	(*spares)[last] = nil
	*spares = (*spares)[:last]
	return o
}
