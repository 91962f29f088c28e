package link

import (
	"math"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/preset"
)

// Limits restricts the memory and time that a peer can consume. If a field is zero, its default is used.
type Limits struct {
	// Handshake is the timeout for each step from the TCP connection to READY: the greeting, and
	// one or two commands. Dial also uses it as the connect timeout for each candidate.
	Handshake time.Duration
	// Command is the largest command body in bytes, during the handshake and
	// after.
	Command int
	// Message is the largest message, all frames together, in bytes.
	Message int64
	// Frames is the largest number of frames in a message.
	Frames int
	// HalfOpen is the maximum number of accepted connections with a handshake in progress. At the
	// limit, a new connection evicts the oldest. HalfOpenPerAddr is the same limit for each remote
	// address. The addresses of an IPv6 /64 network count as one, here and in ConnsPerAddr.
	HalfOpen, HalfOpenPerAddr int
	// Conns is the maximum number of established connections of a Listener. At the limit, new
	// connections are closed. ConnsPerAddr is the same limit for each remote address; note that one
	// host may run many nodes.
	Conns, ConnsPerAddr int
}

// The defaults of Limits.
const (
	DefaultHandshake       = 5 * time.Second
	DefaultCommand         = 8 << 10
	DefaultMessage         = 64 << 20
	DefaultFrames          = 1024
	DefaultHalfOpen        = 256
	DefaultHalfOpenPerAddr = 64
	DefaultConns           = 8192
	DefaultConnsPerAddr    = 2048
)

const (
	// maxIdentity is the longest identity that ZMTP allows: RFC 23, "The Identity Property".
	maxIdentity = 255
	// maxProperties limits the number of properties in READY; Command limits its size.
	maxProperties = 64
	// maxReason limits the length of the text that is kept from a peer's ERROR.
	maxReason = 255
	// maxPingContext is the longest context echoed in PONG. RFC 37,
	// "Connection Heartbeating".
	maxPingContext = 16
	// maxPongs is how many PONGs may wait to be written to a peer that sends
	// PING and reads nothing.
	maxPongs = 16
	// maxSurplus is how many connections above HalfOpenPerAddr may wait for their
	// handshake; further ones are closed.
	maxSurplus = 1024
	// maxAddresses is how many addresses of one host name Dial tries.
	maxAddresses = 8
)

const (
	// minHandshakeTime is how long a handshake runs before a newer one may evict it.
	minHandshakeTime = 20 * time.Millisecond
	// dialStagger is how long Dial gives a candidate before it tries the next
	// one as well.
	dialStagger = 250 * time.Millisecond
	// brokenGrace is how long reading continues after a write has failed: the peer may
	// have sent something before the connection broke.
	brokenGrace = 250 * time.Millisecond
	// keepAliveIdle, keepAliveInterval and keepAliveCount make the kernel close an accepted
	// connection half a minute after its other end has vanished.
	keepAliveIdle     = 15 * time.Second
	keepAliveInterval = 5 * time.Second
	keepAliveCount    = 3
)

const (
	// maxRead is the maximum size of one read, in bytes.
	maxRead = 64 << 10
	// maxSpans is how many frames a Batch keeps memory for, 64 KiB: more come in
	// one read only if they are tiny.
	maxSpans = 8192
	// keepCopied is the size, in bytes, up to which a read is copied to an exactly sized buffer
	// before delivery. A handler that retains frames thus holds less than twice their size.
	keepCopied = maxRead / 2
	// largeFrame is the size of a body, in bytes, from which an incomplete frame gets
	// memory of its own. Its rest is read directly into that.
	largeFrame = 16 << 10
	// minBody and maxPooledBody are the sizes of the smallest and largest pooled buffers for such a frame, in bytes.
	minBody       = 32 << 10
	maxPooledBody = 1 << 20
	// readAhead is how much is read after a large frame at first, in bytes. Another large
	// frame often follows, and this part of it has to be copied.
	readAhead = 512
	// headSlab is the size of the allocation that the heads of large messages share, in bytes.
	headSlab = 128
	// firstBodyAlloc is how much memory the header of a large frame can claim, in bytes.
	// It grows by the factor bodyGrowth as the body arrives.
	firstBodyAlloc = 256 << 10
	bodyGrowth     = 4

	// smallChunk and largeChunk are the sizes of the buffers in which frames
	// wait to be written.
	smallChunk = 4 << 10
	largeChunk = 64 << 10
	// minSharedFrame is the size of a frame, in bytes, from which QueueLocked with share keeps
	// a reference instead of a copy.
	minSharedFrame = 8 << 10
	// sealAhead is about how many bytes are encrypted before they are written.
	sealAhead = 64 << 10
	// maxVector is how many segments go into one gathering write.
	maxVector = 16
)

func (l Limits) withDefaults() Limits {
	preset.Set(&l.Handshake, DefaultHandshake)
	preset.Set(&l.Command, DefaultCommand)
	preset.Set(&l.Message, DefaultMessage)
	preset.Set(&l.Frames, DefaultFrames)
	preset.Set(&l.HalfOpen, DefaultHalfOpen)
	preset.Set(&l.HalfOpenPerAddr, DefaultHalfOpenPerAddr)
	preset.Set(&l.Conns, DefaultConns)
	preset.Set(&l.ConnsPerAddr, DefaultConnsPerAddr)
	// On 32-bit systems, no slice can be longer.
	l.Message = min(l.Message, math.MaxInt)
	return l
}

// frameLimits are the Limits that apply after the handshake. A Conn stores only these.
type frameLimits struct {
	message         int64
	frames, command int32
}

func (l *Limits) ofFrames() frameLimits {
	return frameLimits{l.Message, int32(min(l.Frames, math.MaxInt32)), int32(min(l.Command, math.MaxInt32))}
}

func (f frameLimits) limits() Limits {
	return Limits{Message: f.message, Frames: int(f.frames), Command: int(f.command)}
}
