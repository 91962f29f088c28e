package zrelog

import (
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Record is one entry in the log of a mesh: an event of a node, or a log line of its
// application. In a parsed record, all texts are UTF-8 without NUL, and everything is
// within the limits of this package.
type Record struct {
	// Time is when it happened, by the clock of the reporting node, in nanoseconds since
	// 1970-01-01 UTC. Zero means unknown.
	Time int64
	// Received is when a collector received the record, by the collector's clock, in
	// nanoseconds since 1970-01-01 UTC. It is not part of the message.
	Received int64

	// Node is the reporting node. It is zero if only its hash is known, from a LOG.
	Node zre.ID
	// Name is the name of Node, up to MaxName bytes.
	Name string
	// Run tells the runs of one node apart: when its reporter was attached, in
	// nanoseconds since 1970-01-01 UTC.
	Run int64
	// Seq is the number of the record in this Run of Node, from 1. A missing number means
	// a lost record, unless the collector only receives some levels. Zero means that the
	// record has no number: it arrived as a LOG, or the collector has made it.
	Seq uint64
	// Replayed means that the record is older than the connection that delivered it.
	Replayed bool

	// Peer is the node that the record is about; zero for none.
	Peer  zre.ID
	Level Level
	Event Event
	// Group is the group that the record is about, up to MaxGroup bytes; empty for none.
	Group string
	// Text has up to MaxText bytes. It is the log line of an application; WHISPER or
	// SHOUT for Send and Recv; and the name of Peer for other events.
	Text string
	// Attrs has further attributes by name. A value is nil, a bool, an int64, a uint64
	// above the range of int64, a float64 other than NaN, a string, or a []any or
	// map[string]any of values. Values are at most MaxDepth deep, and there are at most
	// MaxValues.
	Attrs map[string]any
	// Cut means that the reporter has shortened Text or Attrs.
	Cut bool
}

// The attributes of events.
const (
	AttrReason   = "reason"   // Exit: one of the reasons of package zyre
	AttrLost     = "lost"     // Exit: number of messages that may be lost; Gap: number of lost records
	AttrEndpoint = "endpoint" // Enter: where the peer was reached
	AttrHeaders  = "headers"  // Enter: the headers of the peer
	AttrBytes    = "bytes"    // Send, Recv: of the content
	AttrFrames   = "frames"   // Send, Recv: of the content
	AttrFirst    = "first"    // Gap: the Seq of the first missing record
	AttrPeers    = "peers"    // Status: number of entered peers
	AttrSent     = "sent"     // Status: ZRE messages sent since the node started
	AttrReceived = "received" // Status: ZRE messages received since the node started
	AttrQueued   = "queued"   // Status: messages to peers that the network has not accepted yet
	AttrWaiting  = "waiting"  // Status: events that the application has not received
	AttrDropped  = "dropped"  // Status: records that a collector has missed
	AttrRTT      = "rtt"      // Status: the median of the peers' last round trips, in µs
	AttrRTTMax   = "rttmax"   // Status: the longest of those round trips, in µs
	AttrHash     = "hash"     // the hash of a node whose ID is unknown
	AttrPeerHash = "peerhash" // the hash of a peer whose ID is unknown
)

// The attributes that a collector with a roster or keyring adds. It takes them from no reporter.
const (
	AttrMember     = "nodemember" // the name that the key of Node has there
	AttrPeerMember = "peermember" // Enter: the same for Peer, if the collector has met it
)

// When returns Time as a time in UTC, or the zero time if it is unknown.
func (r *Record) When() time.Time {
	if r.Time == 0 {
		return time.Time{}
	}
	return time.Unix(0, r.Time).UTC()
}

// limit shortens r to the limits of a message, so that the rest can be freed.
func (r *Record) limit() {
	var text, attrs bool
	r.Name, _ = trim(r.Name, MaxName)
	r.Group, _ = trim(r.Group, MaxGroup)
	r.Text, text = trim(r.Text, MaxText)
	r.Attrs, attrs = trimAttrs(r.Attrs)
	r.Cut = r.Cut || text || attrs
}
