package proxy

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"sync"
)

// Kind is a kind of change.
type Kind int

// The kinds of changes.
const (
	Flip     Kind = iota // changes up to three bits
	Cut                  // removes up to 40 bytes, or a whole frame
	Repeat               // repeats a part, the frame, or an earlier frame of any connection
	Reorder              // swaps two frames, or two parts of one
	Truncate             // ends the connection within a frame
	Insert               // inserts up to 40 random bytes
	kinds
)

// String returns the name of the kind.
func (k Kind) String() string {
	return [...]string{"flip", "cut", "repeat", "reorder", "truncate", "insert"}[k]
}

// Kinds returns all kinds.
func Kinds() []Kind {
	all := make([]Kind, kinds)
	for i := range all {
		all[i] = Kind(i)
	}
	return all
}

// Count is the number of changes of one kind, and of the bytes that they affected.
type Count struct {
	Times, Bytes int
}

const (
	maxShift = 40 // largest number of bytes that are removed or inserted
	maxKept  = 64 // number of frames that are kept to be repeated
	keptSize = 4 << 10
)

// rates lists the corruption rates, from which each connection picks one at random. N means one
// frame in N, and 0 means none. High rates break the handshake, and low rates let a connection last
// for a while.
var rates = []int{0, 3, 8, 30, 120, 500}

// Meddler corrupts some of the data that passes through a proxy.
type Meddler struct {
	// Forbid, if set, receives each modified frame, and returns true to prevent the change. It may
	// be called concurrently, and must not retain the frame.
	Forbid func(changed []byte) bool

	mu          sync.Mutex
	rnd         *rand.Rand   // guarded by mu; makes the seeds of connections
	stopped     bool         // guarded by mu
	counts      [kinds]Count // guarded by mu
	passed      int          // number of bytes; guarded by mu
	savedFrames [][]byte     // earlier frames; guarded by mu
}

// NewMeddler returns a Meddler. The seed determines the changes to each connection, in the order in
// which they are opened.
func NewMeddler(seed uint64) *Meddler {
	return &Meddler{rnd: rand.New(rand.NewPCG(seed, 0x70726f7879))}
}

// Hands returns the two directions of a new connection, both of which corrupt data.
func (m *Meddler) Hands() (there, back Wire) {
	m.mu.Lock()
	defer m.mu.Unlock()
	out, in := m.wire(), m.wire()
	out.units.pairWith(&in.units)
	return out, in
}

// wire returns one direction. The caller must hold mu.
func (m *Meddler) wire() *mutatedStream {
	rnd := rand.New(rand.NewPCG(m.rnd.Uint64(), m.rnd.Uint64()))
	return &mutatedStream{m: m, rnd: rnd, rate: rates[rnd.IntN(len(rates))]}
}

// Stop stops corrupting data.
func (m *Meddler) Stop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stopped = true
}

// Counts returns the changes so far, by Kind, and the number of bytes that passed.
func (m *Meddler) Counts() (changed []Count, passed int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.counts[:]), m.passed
}

// begin counts data, and reports whether it may be changed.
func (m *Meddler) begin(bytes int) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.passed += bytes
	return !m.stopped
}

func (m *Meddler) count(k Kind, bytes int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.counts[k].Times++
	m.counts[k].Bytes += bytes
}

// mutatedStream is one direction of a connection. It implements Wire.
type mutatedStream struct {
	m    *Meddler
	rnd  *rand.Rand
	rate int

	units   frameSplitter
	out     []byte
	delayed []byte // sent after the next frame
	last    []byte // the previous frame, if it was kept
}

// Pass implements Wire.
func (w *mutatedStream) Pass(b []byte) (out []byte, end bool) {
	w.out = w.out[:0]
	on := w.m.begin(len(b))
	w.units.take(b)
	for !end {
		u := w.units.next()
		if u == nil {
			break
		}
		held := w.delayed
		w.delayed = nil
		if on && w.rate > 0 && w.rnd.IntN(w.rate) == 0 {
			end = w.change(u)
		} else {
			w.out = append(w.out, u...)
		}
		if !end {
			w.out = append(w.out, held...)
		}
		w.saveFrame(u)
	}
	return w.out, end
}

// saveFrame keeps some of the frames.
func (w *mutatedStream) saveFrame(u []byte) {
	w.last = nil
	if len(u) > keptSize || w.rnd.IntN(3) > 0 {
		return
	}
	w.last = bytes.Clone(u)
	w.m.mu.Lock()
	defer w.m.mu.Unlock()
	if len(w.m.savedFrames) < maxKept {
		w.m.savedFrames = append(w.m.savedFrames, w.last)
	} else {
		w.m.savedFrames[w.rnd.IntN(maxKept)] = w.last
	}
}

// old returns an earlier frame of this direction or of any, or nil.
func (w *mutatedStream) old() []byte {
	if w.last != nil && w.rnd.IntN(2) == 0 {
		return w.last
	}
	w.m.mu.Lock()
	defer w.m.mu.Unlock()
	if len(w.m.savedFrames) == 0 {
		return nil
	}
	return w.m.savedFrames[w.rnd.IntN(len(w.m.savedFrames))]
}

// change appends the changed u, and reports whether the connection ends.
func (w *mutatedStream) change(u []byte) (end bool) {
	k := Kind(w.rnd.IntN(int(kinds)))
	changed, count := w.changed(k, u)
	if w.m.Forbid != nil && w.m.Forbid(changed) {
		w.out = append(w.out, u...)
		w.delayed = nil
		return false
	}
	w.m.count(k, count)
	w.out = append(w.out, changed...)
	return k == Truncate
}

// changed returns the changed u, and how many of its bytes are affected.
func (w *mutatedStream) changed(k Kind, u []byte) (changed []byte, count int) {
	whole := w.rnd.IntN(2) == 0
	from := w.rnd.IntN(len(u))
	to := min(len(u), from+1+w.rnd.IntN(maxShift))
	changed = bytes.Clone(u)
	switch k {
	case Flip:
		count = 1 + w.rnd.IntN(3)
		for range count {
			changed[w.rnd.IntN(len(u))] ^= 1 << w.rnd.IntN(8)
		}
		return changed, count
	case Cut:
		if whole {
			return nil, len(u)
		}
		return slices.Delete(changed, from, to), to - from
	case Repeat:
		if !whole {
			return slices.Insert(changed, to, u[from:to]...), to - from
		}
		if again := w.old(); again != nil && w.rnd.IntN(2) == 0 {
			return append(changed, again...), len(again)
		}
		return append(changed, u...), len(u)
	case Reorder:
		if whole {
			w.delayed = changed
			return nil, len(u)
		}
		return append(append(changed[:0:0], u[from:]...), u[:from]...), len(u)
	case Truncate:
		return changed[:from], len(u) - from
	default:
		junk := make([]byte, 1+w.rnd.IntN(maxShift))
		for i := range junk {
			junk[i] = byte(w.rnd.Uint32())
		}
		return slices.Insert(changed, from, junk...), len(junk)
	}
}
