package packing

import (
	"net/netip"
	"time"
)

const (
	// minPlain is the smallest message that is worth packing, in bytes.
	minPlain = 128
	// minSaving is the fraction of its size by which a message must shrink for compression to count as useful.
	minSaving = 32
	// After n incompressible bytes, the next n/skipRatio bytes, up to maxSkip, are sent without trying. Little is
	// lost that way if the data becomes compressible.
	skipRatio = 4
	maxSkip   = 4 << 20
)

// A Packer decides which messages of one connection to pack. One goroutine may use it at a time.
// A nil Packer packs nothing.
type Packer struct {
	codec          *Codec
	start          time.Time
	pace           pace
	incompressible int64 // bytes since compression last made a message smaller
	skip           int64 // bytes to send before the next try
}

// Packer returns a Packer for a connection between two addresses. It returns nil if both belong to
// this host, where copying is faster than compressing.
func (c *Codec) Packer(local, remote netip.AddrPort) *Packer {
	if addr := remote.Addr(); addr.IsLoopback() || addr == local.Addr() {
		return nil
	}
	return &Packer{codec: c, start: time.Now()}
}

// NextFile discards what the Packer has learned about the compressibility of the data.
func (p *Packer) NextFile() {
	if p != nil {
		p.incompressible = 0
		p.skip = 0
	}
}

// Pack appends the packed form of a message to dst. If ok is false, the caller has to send plain
// itself, and packed is only memory for the next call. Call Pack right before each message is sent:
// the link's throughput is estimated from the timing of the calls.
func (p *Packer) Pack(dst, plain []byte) (packed []byte, ok bool) {
	size := int64(len(plain))
	if p == nil || size < minPlain || size > MaxPlain {
		return dst, false
	}
	if !p.pace.next(time.Since(p.start), size) {
		return dst, false
	}
	p.incompressible += size
	if p.skip > 0 {
		p.skip -= size
		return dst, false
	}
	packed, waited, worked := p.codec.pack(dst, plain)
	p.pace.packed(size, waited, worked)
	if int64(len(packed)-len(dst)) > size-size/minSaving {
		p.skip = min(p.incompressible/skipRatio-size, maxSkip)
		return packed, false
	}
	p.incompressible = 0
	return packed, true
}
