package engine

import (
	"fmt"
)

// EventKind is the type of an [Event].
type EventKind uint8

// The kinds of events. At a server, each event concerns one client.
const (
	// Connected means that a client has sent OHAI, or that the server has answered it.
	Connected EventKind = iota + 1
	// Subscribed means that the client has subscribed to Path. Files is the number of files in its
	// cache.
	Subscribed
	// Progress means that Offset bytes of a file have been sent or received.
	Progress
	// Sent means that the server has sent a complete file, or a deletion.
	Sent
	// Delivered means that a file is in the inbox, complete and verified.
	Delivered
	// Deleted means that a file was removed from the inbox.
	Deleted
	// Failed means that a file could not be sent or stored, as Err explains. It will be retried.
	Failed
	// Refused means that the server has rejected this client, or that the client has rejected a
	// file, as Err explains.
	Refused
	// Disconnected means that the connection has closed, as Err explains. A client reconnects
	// automatically.
	Disconnected
)

var eventNames = [...]string{
	Connected: "CONNECTED", Subscribed: "SUBSCRIBED", Progress: "PROGRESS", Sent: "SENT", Delivered: "DELIVERED",
	Deleted: "DELETED", Failed: "FAILED", Refused: "REFUSED", Disconnected: "DISCONNECTED",
}

// String returns the kind in upper case.
func (k EventKind) String() string {
	if k >= Connected && k <= Disconnected {
		return eventNames[k]
	}
	return fmt.Sprintf("event %d", uint8(k))
}

// Event reports a change in a connection or a file transfer to the application.
type Event struct {
	Kind EventKind
	Link Link
	// Client is the name that a client has reported to the server.
	Client string
	// Path is the virtual path of the file, or of the subscribed directory.
	Path string
	// Entry describes the file. For Progress and Failed, some fields may be unset. In a client's
	// events, Entry.Path is the file's name in the inbox.
	Entry Entry
	// Offset is, for Progress, the number of bytes transferred so far. For Sent and Delivered, it
	// is the number of bytes that the receiver already had.
	Offset int64
	// Files is the number of files that a new subscriber already has.
	Files int
	Err   error
	// Behind is true, for a server's Disconnected, if the client had not received everything.
	Behind bool
}
