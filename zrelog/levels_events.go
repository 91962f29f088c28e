package zrelog

import (
	"fmt"
	"strconv"
	"strings"
)

// Level is the severity of a record. Lower values are more severe.
type Level uint8

// The levels defined by RFC 20, plus Debug. Unknown levels are passed through unchanged.
const (
	Error   Level = 1
	Warning Level = 2
	Info    Level = 3
	Debug   Level = 4 // not in RFC 20
)

// Event is the type of a record.
type Event uint8

// The event types. RFC 20 defines types 1 to 6. In the RFC, Join and Leave always refer to the
// reporting node. In this package, they refer to Record.Peer if that field is set. Unknown events are
// passed through unchanged.
const (
	Text    Event = 0  // an application log line
	Join    Event = 1  // the node, or a peer, has joined a group
	Leave   Event = 2  // the node, or a peer, has left a group
	Enter   Event = 3  // a peer has entered
	Exit    Event = 4  // a peer has exited
	Send    Event = 5  // the node has sent a whisper or shout
	Recv    Event = 6  // the node has received a whisper or shout
	Evasive Event = 7  // a peer has gone quiet and has not yet responded
	Silent  Event = 8  // the peer has still not responded
	Leader  Event = 9  // a group has a new leader: the peer or the node
	Gap     Event = 10 // records are missing here; generated only by collectors
	Status  Event = 11 // periodic report of the node's state
	Heard   Event = 12 // an Evasive or Silent peer has responded again
)

var levelNames = map[Level]string{Error: "ERROR", Warning: "WARNING", Info: "INFO", Debug: "DEBUG"}

var eventNames = map[Event]string{
	Text: "TEXT", Join: "JOIN", Leave: "LEAVE", Enter: "ENTER", Exit: "EXIT", Send: "SEND", Recv: "RECV",
	Evasive: "EVASIVE", Silent: "SILENT", Leader: "LEADER", Gap: "GAP", Status: "STATUS", Heard: "HEARD",
}

// String returns the upper-case name of the level, or its number if it is unknown.
func (l Level) String() string { return nameOf(levelNames, l) }

// String returns the upper-case name of the event, or its number if it is unknown.
func (e Event) String() string { return nameOf(eventNames, e) }

func nameOf[T ~uint8](names map[T]string, v T) string {
	if s, ok := names[v]; ok {
		return s
	}
	return strconv.Itoa(int(v))
}

// ParseLevel parses a level name or number. It ignores case, and accepts "warn" for Warning.
func ParseLevel(s string) (Level, error) {
	if strings.EqualFold(s, "warn") {
		return Warning, nil
	}
	l, ok := parseName(levelNames, s)
	if !ok {
		return 0, fmt.Errorf("zrelog: %.40q is not a level: expected error, warning, info, debug or a number up to 255", s)
	}
	return l, nil
}

// ParseEvent parses an event name or number. It ignores case.
func ParseEvent(s string) (Event, error) {
	e, ok := parseName(eventNames, s)
	if !ok {
		return 0, fmt.Errorf("zrelog: %.40q is not an event: expected text, join, leave, enter, exit, send, recv, "+
			"evasive, silent, leader, gap, status, heard or a number up to 255", s)
	}
	return e, nil
}

func parseName[T ~uint8](names map[T]string, s string) (T, bool) {
	for v, name := range names {
		if strings.EqualFold(name, s) {
			return v, true
		}
	}
	n, err := strconv.ParseUint(s, 10, 8)
	return T(n), err == nil
}

// MarshalText implements encoding.TextMarshaler, using the format of String.
func (l Level) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler, using [ParseLevel].
func (l *Level) UnmarshalText(b []byte) (err error) {
	*l, err = ParseLevel(string(b))
	return err
}

// MarshalText implements encoding.TextMarshaler, using the format of String.
func (e Event) MarshalText() ([]byte, error) { return []byte(e.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler, using [ParseEvent].
func (e *Event) UnmarshalText(b []byte) (err error) {
	*e, err = ParseEvent(string(b))
	return err
}
