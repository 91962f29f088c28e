package tamper

import (
	"bytes"
	"sync"

	"github.com/zyremesh/go-zyre/tester/internal/proxy"
)

// maxTape is the largest number of bytes that a tape keeps.
const maxTape = 64 << 20

// tape records data without changing it. The zero value is empty.
type tape struct {
	mu       sync.Mutex
	sessions []*recording // guarded by mu
	size     int          // guarded by mu
}

// recording contains the data of one connection.
type recording struct {
	There, Back []byte // sent by the dialing side, and by the other
}

// Hands records every connection.
func (t *tape) Hands() (there, back proxy.Wire) {
	s := &recording{}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sessions = append(t.sessions, s)
	return tapeWriter{t, &s.There}, tapeWriter{t, &s.Back}
}

// Sessions returns the connections recorded so far, in the order in which they were
// opened.
func (t *tape) Sessions() []recording {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := make([]recording, len(t.sessions))
	for i, s := range t.sessions {
		all[i] = recording{bytes.Clone(s.There), bytes.Clone(s.Back)}
	}
	return all
}

// tapeWriter records one direction.
type tapeWriter struct {
	t  *tape
	to *[]byte // guarded by t.mu
}

// Pass implements proxy.Wire.
func (r tapeWriter) Pass(b []byte) ([]byte, bool) {
	r.t.mu.Lock()
	defer r.t.mu.Unlock()
	if r.t.size+len(b) <= maxTape {
		r.t.size += len(b)
		*r.to = append(*r.to, b...)
	}
	return b, false
}
