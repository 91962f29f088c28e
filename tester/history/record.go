package history

import (
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Kind is the type of a [Record].
type Kind uint8

// Actions of a node or its application.
const (
	Up        Kind = iota + 1 // the node starts: Name, Mesh, Impl
	Crashed                   // it exits without notifying its peers
	Closed                    // it was closed by its application
	Joined                    // it joins Group; also for each group at its start
	Left                      // it leaves Group
	Whispered                 // Whisper to Peer returned nil: N, Seq
	Shouted                   // Shout to Group returned nil: N, Seq
	Refused                   // Whisper reported that Peer is unknown
)

// Events of an application. All of them are about Peer.
const (
	Enter   Kind = iota + 16 // Name
	Exit                     // Reason, Lost
	Join                     // Group
	Leave                    // Group
	Evasive                  //
	Silent                   //
	Leader                   // Group; Peer may be the node itself
	Whisper                  // N, Seq, From
	Shout                    // Group, N, Seq, From
)

// Annotations, which are not actions or events of an application.
const (
	Quiet Kind = iota + 32 // the faults are over, applications are idle, and all messages have arrived
	Fault                  // a fault was injected: Text
	Wire                   // Node sends a message to Peer: Text
	Read                   // Node reads a message from Peer: Text
)

var kindNames = [...]string{
	Up: "up", Crashed: "crashed", Closed: "closed", Joined: "joined", Left: "left", Whispered: "whispered",
	Shouted: "shouted", Refused: "refused", Enter: "ENTER", Exit: "EXIT", Join: "JOIN", Leave: "LEAVE",
	Evasive: "EVASIVE", Silent: "SILENT", Leader: "LEADER", Whisper: "WHISPER", Shout: "SHOUT", Quiet: "quiet",
	Fault: "fault", Wire: "wire", Read: "read",
}

// String returns the upper-case name from the C API for an event, and a lower-case word for other
// kinds.
func (k Kind) String() string {
	if int(k) < len(kindNames) && kindNames[k] != "" {
		return kindNames[k]
	}
	return fmt.Sprintf("record %d", uint8(k))
}

// ParseKind reads what String returned.
func ParseKind(s string) (Kind, error) {
	for k, name := range kindNames {
		if name == s && s != "" {
			return Kind(k), nil
		}
	}
	return 0, fmt.Errorf("history: unknown record kind %q", s)
}

// Record is one action or event of a node. It shares no memory with other values.
type Record struct {
	At   time.Duration `codec:"t"` // time since the start of the history; monotonic within a run of a node
	Kind Kind          `codec:"k"`
	// Node is the node that acted or received the event, and Life is the number of its run. The
	// runs of one ID are counted from 1.
	Node zre.ID `codec:"n,omitempty"`
	Life uint32 `codec:"l,omitempty"`
	Peer zre.ID `codec:"p,omitempty"`

	Name   string `codec:"name,omitempty"`
	Group  string `codec:"g,omitempty"`
	Reason string `codec:"why,omitempty"`  // Exit: the reason; Whisper and Shout: what is wrong with the message
	Lost   int    `codec:"lost,omitempty"` // Exit: as in the event

	// These fields are set for a message: see Message. From is the sender's run.
	N    uint64 `codec:"N,omitempty"`
	Seq  uint64 `codec:"S,omitempty"`
	From uint32 `codec:"L,omitempty"`

	// Mesh is set for Up. A node must see all nodes of its mesh, and no others.
	Mesh string `codec:"mesh,omitempty"`
	// Impl is set for Up, and is empty for this library. What other implementations observe is not
	// checked.
	Impl string `codec:"impl,omitempty"`
	Text string `codec:"x,omitempty"` // Fault, Wire, Read
}

// String returns the record in one line, with the first 8 hex digits of IDs.
func (r *Record) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%-12s ", r.At)
	if !r.Node.IsZero() {
		fmt.Fprintf(&b, "%s/%d ", Short(r.Node), r.Life)
	}
	b.WriteString(r.Kind.String())
	if !r.Peer.IsZero() {
		b.WriteString(" " + Short(r.Peer))
	}
	for _, f := range []struct{ name, value string }{
		{"name", r.Name}, {"group", r.Group}, {"reason", r.Reason}, {"mesh", r.Mesh}, {"impl", r.Impl},
	} {
		if f.value != "" {
			b.WriteString(" " + f.name + " " + f.value)
		}
	}
	if r.Kind == Exit {
		fmt.Fprintf(&b, " lost %d", r.Lost)
	}
	if r.N != 0 {
		fmt.Fprintf(&b, " n %d seq %d", r.N, r.Seq)
	}
	if r.From != 0 {
		fmt.Fprintf(&b, " of life %d", r.From)
	}
	if r.Text != "" {
		b.WriteString(" " + r.Text)
	}
	return b.String()
}

// Short returns the first 8 hex digits of an ID.
func Short(id zre.ID) string { return id.String()[:8] }
