package node

import (
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// A path that drops large packets can deliver every HELLO, and none of the messages that are
// repeated behind it. Both nodes then seem alive to each other, and would resume forever.

// maxFutileResumes is how many resumes in a row may deliver nothing, provided that they also span
// two thirds of Config.Expired. The remaining third is roughly the time that passes before the
// first resume.
const maxFutileResumes = 3

// futileResumes counts consecutive resumes that the peer accepted, but that delivered no message.
type futileResumes struct {
	since     mono.Time // when the first happened; valid if count > 0
	count     int32     // reset when a message is acknowledged
	exhausted bool      // the limit is exceeded, so the next tick ends the session
	// hasMoved is true if a part of the next message has arrived. The path then carries large packets, but
	// only briefly, as between fades.
	hasMoved bool
}

// countResume records that the mailbox b replaces previous.
func (b *mailbox) countResume(now mono.Time, previous *mailbox, cfg *Config) {
	f := &b.ledger.futile
	switch {
	case b.unacked() == 0:
		*f = futileResumes{}
	case previous.awaitsResumeAck:
		// Not even the last HELLO arrived. The peer is silent then, and expires in the usual way.
	case f.count == 0:
		f.count = 1
		f.since = now
	default:
		f.count++
		span := cfg.Expired * 2 / 3
		if f.hasMoved {
			span += maxContactExtension * cfg.Expired
		}
		f.exhausted = f.count > maxFutileResumes && now.Sub(f.since) >= span
	}
}

// stallResumes is how many futile resumes in a row are reported as a Stall.
const stallResumes = 2

// A Stall reports that a session keeps resuming without delivering its messages. The peer does not
// become SILENT then, because each resume is a sign of life.
type Stall struct {
	Peer    zre.ID
	Inbound bool // it is the peer's messages that do not arrive
}

func (s Stall) String() string {
	if s.Inbound {
		return "stall from " + short(s.Peer)
	}
	return "stall to " + short(s.Peer)
}

// inboundResumes counts the peer's consecutive resumes between which nothing has arrived.
type inboundResumes struct {
	received    int64 // recvState.received at the last one
	partArrived bool  // a part of a long message has arrived since then
	futile      int32
}

// countInboundResume records that the peer has resumed, after sending the given number of messages.
func (r *recvState) countInboundResume(sent int64) {
	last := r.resumes
	r.resumes = inboundResumes{received: r.received}
	if sent > r.received && r.received == last.received && !last.partArrived {
		r.resumes.futile = min(last.futile+1, stallResumes)
	}
}
