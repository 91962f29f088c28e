package filemq

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq/engine"
)

// EventKind is the type of an [Event]. Its String method returns the name of its constant in upper case.
type EventKind = engine.EventKind

// The kinds of events. At a server, each event concerns one client.
const (
	// Connected means that a client has connected, and the server has accepted it.
	Connected = engine.Connected
	// Subscribed means that the client has subscribed to Event.Path.
	Subscribed = engine.Subscribed
	// Progress means that Event.Offset bytes of a file have been sent or received.
	Progress = engine.Progress
	// Sent means that the server has sent a complete file, or a deletion.
	Sent = engine.Sent
	// Delivered means that a file is in the client's inbox, complete and verified.
	Delivered = engine.Delivered
	// Deleted means that a file was removed from the client's inbox.
	Deleted = engine.Deleted
	// Failed means that a file could not be sent or stored. It will be retried.
	Failed = engine.Failed
	// Refused means that the server has rejected this client, or that the client has rejected a file.
	Refused = engine.Refused
	// Disconnected means that the connection has closed. A client reconnects automatically.
	Disconnected = engine.Disconnected
)

// Event reports a change in a connection or a file transfer. Both servers and clients report
// events.
type Event struct {
	Kind EventKind
	// Remote is the address of the other end, if it is connected.
	Remote netip.AddrPort
	// Key is the authenticated public key of the other end, or zero without CURVE.
	Key curve.Key
	// Client is the name that the client reported (ClientConfig.Name). It is set only in a
	// server's events. It is not authenticated.
	Client string
	// Path is the virtual path of the file, or of the subscribed directory.
	Path string
	// Entry describes the file. For Progress and Failed, some fields may be unset. In a client's
	// events, Entry.Path is the file's name in the inbox.
	Entry Entry
	// Offset is, for Progress, the number of bytes transferred so far. For Sent and Delivered, it is the
	// number of bytes that the receiver already had.
	Offset int64
	// Files is the number of files that a new subscriber already has. It is set in a server's
	// Subscribed events.
	Files int
	// Reason explains a Failed, Refused or Disconnected event.
	Reason string
	// Err is the error whose text is Reason. It matches the error of the local store, if that is the cause. Of a
	// client's errors, a server recognizes only [ErrContent].
	Err error
	// Behind is true, in a server's Disconnected event, if the client had not received everything.
	Behind bool
}

// maxEvents limits the events queued for a slow Notify. Beyond it, connections block.
const maxEvents = 1024
