package node

import (
	"github.com/zyremesh/go-zyre/zre"
)

// seqWrap is how a peer counts: C, NetMQ and Go go from 65535 to 0, pyre and zyre.js from
// 65534 to 0.
type seqWrap uint8

const (
	wrapUnknown seqWrap = iota
	wrap65536
	wrap65535
)

// maxCommonSeq is the highest sequence number that all implementations use.
const maxCommonSeq = 65534

// expects returns the sequence number that p's next message must have; seq is the number that it
// actually has. RFC 36, "ZRE Commands": the number grows by one with each message and wraps. The
// first wraparound reveals how p counts.
func (p *peer) expects(seq uint16) uint16 {
	if p.recv.lastSeq != maxCommonSeq {
		return p.recv.lastSeq + 1
	}
	if p.recv.seqWrap == wrapUnknown {
		p.recv.seqWrap = wrap65536
		if seq == 0 {
			p.recv.seqWrap = wrap65535
		}
	}
	if p.recv.seqWrap == wrap65535 {
		return 0
	}
	return maxCommonSeq + 1
}

// wrapFiller is sent with the number 65535 to a peer that may not use that number. A peer that
// does counts the message. zyre.js does not know LEADER and drops it uncounted, so the
// following 0 is in order. All ignore a LEADER for a group without members.
var wrapFiller = zre.Msg{
	Kind: zre.KindLeader, Group: clusterHeader, Node: "00000000000000000000000000000000",
}

// needsFiller reports whether wrapFiller has to precede the next message to p: the next number is
// ambiguous, p has not shown how it counts, and its ID is a random UUID, like those of zyre.js and
// C. NetMQ has byte-swapped UUIDs and fails on messages that it does not know.
func (p *peer) needsFiller(b *mailbox) bool {
	return b.lastSeq == maxCommonSeq && p.recv.seqWrap == wrapUnknown && isRandomUUID(p.id)
}

// nextSeq returns the sequence number of the next message to p, and counts it.
func (p *peer) nextSeq(b *mailbox) uint16 {
	if b.lastSeq == maxCommonSeq && p.recv.seqWrap == wrap65535 {
		b.lastSeq = 0
	} else {
		b.lastSeq++
	}
	return b.lastSeq
}

// isRandomUUID reports whether id has the version and variant bits of RFC 9562
// version 4.
func isRandomUUID(id zre.ID) bool { return id[6]>>4 == 4 && id[8]>>6 == 2 }

// isSwappedUUID reports whether id looks like a version 4 UUID of .NET, and so of NetMQ: its
// first fields are little-endian.
func isSwappedUUID(id zre.ID) bool { return !isRandomUUID(id) && id[7]>>4 == 4 && id[8]>>6 == 2 }
