package zrelog

import (
	"encoding/binary"
	"math"
)

// ring buffers a reporter's newest RECORDs for collectors that have not received them yet. When it is
// full, it drops the oldest. Its records have consecutive sequence numbers.
type ring struct {
	maxBytes  int
	frames    [][]byte // its length is a power of two, and grows up to maxFrames
	maxFrames int
	reserved  int    // bytes up to which both limits are lifted
	holdAfter uint64 // later application lines are never dropped
	first     uint64 // the number of the oldest record; next if there is none
	next      uint64 // the number of the next record
	bytes     int    // memory of all frames
	block     []byte // memory for the next frames, shared by many to reduce garbage collection
}

const (
	// firstFrames is a ring's initial capacity. It is small because most nodes log little.
	firstFrames = 64
	// firstBlock and lastBlock are the minimum and maximum size of a memory block for frames. Each block
	// is twice the size of the previous one.
	firstBlock = 2 << 10
	lastBlock  = 64 << 10
	// frameBytes is the memory overhead per frame.
	frameBytes = 24
)

// newRing returns a ring for a number of records and bytes.
func newRing(records, bytes int) ring {
	n := firstFrames
	for n < records {
		n *= 2
	}
	return ring{maxBytes: bytes, maxFrames: n, holdAfter: math.MaxUint64, first: 1, next: 1}
}

// holdsLines reports whether hooks.Reporter.Hold is in use.
func (g *ring) holdsLines() bool { return g.holdAfter != math.MaxUint64 }

// push adds a copy of a RECORD with the next number.
func (g *ring) push(frame []byte) (seq uint64) {
	size := len(frame) + frameBytes
	g.makeRoom(size)
	if held := int(g.next - g.first); held == len(g.frames) {
		g.grow(max(2*held, firstFrames))
	}
	if cap(g.block)-len(g.block) < len(frame) {
		g.block = make([]byte, 0, max(min(max(2*cap(g.block), firstBlock), lastBlock), len(frame)))
	}
	start := len(g.block)
	g.block = append(g.block, frame...)
	kept := g.block[start:len(g.block):len(g.block)]
	binary.BigEndian.PutUint64(kept[seqAt:], g.next)
	*g.at(g.next) = kept
	g.next++
	g.bytes += size
	return g.next - 1
}

// makeRoom drops the oldest records until one more fits, or the oldest is held.
func (g *ring) makeRoom(size int) {
	for g.first < g.next && g.bytes+size > g.reserved {
		if int(g.next-g.first) < g.maxFrames && g.bytes+size <= g.maxBytes {
			return
		}
		if g.first > g.holdAfter && Event((*g.at(g.first))[headBytes-1]) == Text {
			return
		}
		g.drop()
	}
}

// reserve lets the ring exceed its limits up to that many bytes. 0 restores them, and frees the excess.
func (g *ring) reserve(bytes int) {
	g.reserved = bytes
	if bytes == 0 && len(g.frames) > g.maxFrames {
		g.makeRoom(0)
		if int(g.next-g.first) <= g.maxFrames {
			g.grow(g.maxFrames)
		}
	}
}

// drop removes the oldest record.
func (g *ring) drop() {
	f := g.at(g.first)
	g.bytes -= len(*f) + frameBytes
	*f = nil
	g.first++
}

func (g *ring) at(seq uint64) *[]byte { return &g.frames[seq&uint64(len(g.frames)-1)] }

func (g *ring) grow(size int) {
	old := *g
	g.frames = make([][]byte, size)
	for seq := g.first; seq < g.next; seq++ {
		*g.at(seq) = *old.at(seq)
	}
}

// read fills buf with records, starting at sequence number from or at the oldest one. It returns
// how many it read and the sequence number of the first. The caller must not modify them.
func (g *ring) read(buf [][]byte, from uint64) (n int, at uint64) {
	at = max(from, g.first)
	for n < len(buf) && at+uint64(n) < g.next {
		buf[n] = *g.at(at + uint64(n))
		n++
	}
	return n, at
}
