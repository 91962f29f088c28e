package story

import (
	"cmp"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/zrelog/goodbye"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// Change contains the fields of a record that a Story needs.
type Change struct {
	At       int64  // Unix ns on the collector's clock, or on the node's for replayed records
	Node     zre.ID // the reporting node
	Name     string // the reporting node's name
	Run      int64  // distinguishes the reporting node's runs; see zrelog.Record.Run
	Peer     zre.ID // the node that it is about; zero for Node itself
	Event    zrelog.Event
	Level    zrelog.Level
	Group    string
	Text     string // the name of Peer, or a log line without its color codes
	Reason   string // why Peer has exited; set only for an Exit
	Endpoint string // Peer's endpoint; set only for an Enter
	Lost     int64  // lost messages, or missing records of a Gap
	RTT      int64  // Status: median and maximum round-trip time in µs; 0 if unknown
	RTTMax   int64
	Queued   int64 // Status: messages that wait to be sent
	Messages int64 // Status: sent and received since the node started
	Peers    int64 // Status: number of peers

	Collector bool  // Enter: Peer is a collector
	Leaf      bool  // Enter: Node is a leaf
	PeerLeaf  bool  // Enter: Peer is a leaf
	Paused    int64 // if not 0, the collector did not run from this time until At
	Started   bool  // the pause ended with a restart of the collector

	Member     string // the authenticated name of Node
	PeerMember string // Enter: the authenticated name of Peer

	IsDelayed bool // Text: it has waited on its way, so it is not a sign of life
	// IsBackdated marks a line that keeps its original time, and is not a sign of life: it is older than its run, or
	// more than a day late.
	IsBackdated bool

	attrs    uint32 // Text: a checksum of the attributes
	created  int64  // see createdAt
	received int64  // see zrelog.Record.Received
	seq      uint64 // see zrelog.Record.Seq
}

// createdAt returns when the record was created, which does not depend on how late it arrived.
func (c *Change) createdAt() int64 { return cmp.Or(c.created, c.At) }

// ChangeOf converts r to a Change. ok is false for records that do not affect a Story, such as Send
// and Recv.
func ChangeOf(r *zrelog.Record) (c Change, ok bool) {
	if r.Event == zrelog.Send || r.Event == zrelog.Recv || r.Event > zrelog.Heard {
		return c, false
	}
	if paused, ok := pauseOf(r); ok {
		return paused, true
	}
	at := r.Received
	isFiledByTime := r.Filing == zrelog.FileByTime
	happenedEarlier := (r.Replayed || isFiledByTime) && store.Filed(r) < at
	if at == 0 || happenedEarlier {
		at = r.Time
	}
	c = Change{
		At: at, Node: r.Node, Name: r.Name, Run: r.Run, Peer: r.Peer, Event: r.Event, Level: r.Level, Group: r.Group, Text: r.Text, seq: r.Seq,
		Lost: whole(r.Attrs[zrelog.AttrLost]), received: r.Received, created: goodbye.Created(r), IsBackdated: isFiledByTime || goodbye.IsBackdated(r),
	}
	c.Member, _ = r.Attrs[zrelog.AttrMember].(string)
	switch r.Event {
	case zrelog.Enter:
		c.PeerMember, _ = r.Attrs[zrelog.AttrPeerMember].(string)
		c.Endpoint, _ = r.Attrs[zrelog.AttrEndpoint].(string)
		headers, _ := r.Attrs[zrelog.AttrHeaders].(map[string]any)
		c.Collector = headers[zrelog.Header] != nil
		c.PeerLeaf = headers[naming.LeafHeader] != nil
		c.Leaf = r.Attrs[zrelog.AttrLeaf] != nil
	case zrelog.Exit:
		c.Reason, _ = r.Attrs[zrelog.AttrReason].(string)
	case zrelog.Status:
		c.RTT = whole(r.Attrs[zrelog.AttrRTT])
		c.RTTMax = whole(r.Attrs[zrelog.AttrRTTMax])
		c.Queued = whole(r.Attrs[zrelog.AttrQueued])
		c.Peers = whole(r.Attrs[zrelog.AttrPeers])
		c.Messages = whole(r.Attrs[zrelog.AttrSent]) + whole(r.Attrs[zrelog.AttrReceived])
	}
	if r.Event == zrelog.Text {
		c.Text = usertext.WithoutEscapes(c.Text)
		c.attrs = checksumOf(r.Attrs)
	} else {
		c.Text = shortened(c.Text)
	}
	c.Endpoint = shortened(c.Endpoint)
	c.Reason = shortened(c.Reason)
	return c, true
}

// maxField limits the names, endpoints and reasons in a Change, in bytes. The live page keeps
// hundreds of thousands of changes, and a reporter could put 24 KiB into each field.
const maxField = 300

// shortened returns at most maxField bytes of text, and retains no more memory than that.
func shortened(text string) string {
	if len(text) <= maxField {
		return text
	}
	return strings.ToValidUTF8(strings.Clone(text[:maxField]), "")
}

func whole(v any) int64 {
	n, _ := v.(int64)
	return max(n, 0)
}
