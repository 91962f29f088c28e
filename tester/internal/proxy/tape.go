package proxy

import (
	"bytes"
	"sync"
)

// maxTape is the largest number of bytes that a Tape keeps.
const maxTape = 64 << 20

// Tape records data without changing it. The zero value is empty.
type Tape struct {
	mu       sync.Mutex
	sessions []*Session // guarded by mu
	size     int        // guarded by mu
}

// Session contains the data of one connection.
type Session struct {
	There, Back []byte // sent by the dialing side, and by the other
}

// Hands records every connection.
func (t *Tape) Hands() (there, back Wire) {
	s := &Session{}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sessions = append(t.sessions, s)
	return tapeWriter{t, &s.There}, tapeWriter{t, &s.Back}
}

// Sessions returns the connections recorded so far, in the order in which they were
// opened.
func (t *Tape) Sessions() []Session {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := make([]Session, len(t.sessions))
	for i, s := range t.sessions {
		all[i] = Session{bytes.Clone(s.There), bytes.Clone(s.Back)}
	}
	return all
}

// tapeWriter records one direction.
type tapeWriter struct {
	t  *Tape
	to *[]byte // guarded by t.mu
}

// Pass implements Wire.
func (r tapeWriter) Pass(b []byte) ([]byte, bool) {
	r.t.mu.Lock()
	defer r.t.mu.Unlock()
	if r.t.size+len(b) <= maxTape {
		r.t.size += len(b)
		*r.to = append(*r.to, b...)
	}
	return b, false
}
