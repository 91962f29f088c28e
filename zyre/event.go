package zyre

import (
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// ID is the 16-byte UUID that identifies a node. Its String method returns 32 uppercase
// hex digits.
type ID = zre.ID

// ParseID parses 32 hex digits in upper or lower case, with or without dashes and
// braces.
func ParseID(s string) (ID, error) { return zre.ParseID(s) }

// Event is a received message or a change in the mesh. Its fields are:
//
//	Kind     EventKind         // what happened
//	Peer     ID                // the peer; for Leader, the new leader, which may be this node
//	Name     string            // the name of Peer
//	Group    string            // Join, Leave, Shout, Leader: the group
//	Frames   [][]byte          // Whisper, Shout: the content, zero or more frames
//	Headers  map[string]string // Enter: the headers of the peer; read-only
//	Endpoint string            // Enter: where the peer was reached, as tcp://host:port
//	Reason   string            // Exit: one of the Reason constants, such as ReasonGoodbye
//	Lost     int               // Exit: how many messages to the peer may have been lost
//
// The application owns the frames. Events that arrived together may share one buffer. If you keep
// only a few frames for long, copy them, so that the buffer can be garbage collected.
type Event = node.Event

// EventKind is the type of an event. An application receives these kinds:
//
//	Enter    a peer has connected, and can be sent messages
//	Exit     a peer is gone: see Event.Reason and Event.Lost
//	Join     a peer joined a group
//	Leave    a peer left a group
//	Whisper  a message to this node
//	Shout    a message to a group that this node is in
//	Evasive  a peer was silent for Config.Evasive and has not answered a PING yet
//	Silent   the peer has still not answered, a second after the PING
//	Leader   a group has a new leader: see Node.Leader
//	Stop     this node has stopped; the last event
//
// Enter means that both sides can send, so you can always reply. Every Enter is followed by one Exit, and
// every Join by a Leave or by the peer's Exit. When the node itself closes, it reports one Stop instead of
// an Exit for each remaining peer. If more than 4096 of these events are queued, the node removes pairs
// that cancel each other, such as a Join and its Leave.
//
// String returns the name that the C library uses, such as ENTER.
type EventKind = node.EventKind

// The kinds of events. Ready, Evasive and Silent are also the states of a [Peer].
const (
	Ready   = node.Ready   // not an event: the state of a responsive peer
	Enter   = node.Enter   // a peer has connected
	Evasive = node.Evasive // a peer is slow to respond
	Silent  = node.Silent  // a peer does not answer
	Exit    = node.Exit    // a peer is gone
	Join    = node.Join    // a peer joined a group
	Leave   = node.Leave   // a peer left a group
	Whisper = node.Whisper // a message to this node
	Shout   = node.Shout   // a message to a group
	Leader  = node.Leader  // a group has a new leader
	Stop    = node.Stop    // this node has stopped
)

// The values of Event.Reason, which explain why a peer has exited.
const (
	ReasonGoodbye  = node.ReasonGoodbye  // the peer shut down gracefully
	ReasonExpired  = node.ReasonExpired  // it was silent for Config.Expired, or this node was suspended for too long
	ReasonRefused  = node.ReasonRefused  // its process exited: its port refuses connections
	ReasonSequence = node.ReasonSequence // messages from it were lost in transit
	ReasonOverflow = node.ReasonOverflow // it made no progress for Config.SlowPeer
	ReasonReplaced = node.ReasonReplaced // it restarted, moved or began a new session, or another node took over its endpoint
	ReasonProtocol = node.ReasonProtocol // it violated the protocol
	ReasonClosed   = node.ReasonClosed   // its connection closed, but its port still accepts connections
	ReasonRevoked  = node.ReasonRevoked  // its access was revoked: see Node.Revoke
)
