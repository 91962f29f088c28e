package content

import (
	"context"
	"log/slog"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// Header is the header in which programs based on the ZeroMQ Guide announce the endpoint of their FILEMQ
// server, as tcp://host:port.
const Header = "X-FILEMQ"

// Options configure what to publish and where to store received files. With the zero value, a Content
// publishes only the files added by Publish and related methods, and receives nothing.
type Options struct {
	// Inbox is the directory for received files. It must exist. If empty, the node receives nothing.
	Inbox string
	// Room limits the storage that received files may use in Inbox.
	Room dirstore.Room
	// Overwrite lets a sender replace or delete its files even if they were modified in Inbox. No
	// backup is kept, and publishing the same version again restores a modified file. With a
	// roster, it also lets members replace and delete each other's files. Symbolic links, directories
	// and your own files are still protected. If Overwrite is false, a modified file is kept, and the
	// update or deletion is reported as a Failed event.
	Overwrite bool
	// Outbox is a directory whose files are published to all peers for as long as they are in it.
	// Files in its subdirectory @G are published to the group G. If Outbox is empty, files are
	// published only by Publish and related methods. A file that the roster does not allow this node
	// to publish causes a Failed event. "zyre receive --preserve" gets the permissions of the files and
	// their directories.
	Outbox string
	// Links lists the directories that link files (NAME.ln) in Outbox may point into: see
	// [dirstore.Config]. Symbolic links in Outbox are never published.
	Links []string
	// Listen is the address of the FILEMQ server for files that are published to all peers. If
	// empty, the server picks a free port, and listens on the node's address, or on all addresses if
	// the node has several.
	Listen string
	// Unlisted stops the node from announcing its files, so that a peer downloads a file only if you
	// send it an offer. See [Content.Offer]. This is not access control: any peer that knows the
	// server's port can still subscribe to the files.
	Unlisted bool
	// Quiet is how long a file must stay unchanged before it is published. The default is
	// dirstore.DefaultQuiet. If negative, files are published as soon as possible.
	Quiet time.Duration
	// From lists the peers to receive files from. If empty, all peers are accepted.
	//
	// With a roster, each entry is a member name or a role, and any other entry is logged as a warning.
	// With a keyring, a name from the keyring matches only a peer that has authenticated with the key
	// of that name. Otherwise, an entry is a node name, a node ID, or a prefix of an ID with at least
	// four digits. None of these three is authenticated.
	From []string
	// Accept is an additional filter for peers that pass the From list. It returns true to receive
	// files from the peer. It must not call the node, except for Node.Identity, which returns the
	// peer's authenticated identity. If nil, all peers are accepted.
	Accept func(zyre.Peer) bool
	// Ask reports whether to receive a file, and is called before any of its data is transferred. Only
	// the fields Peer, Name, Member, Group and File of the event are set. Ask may be called again for
	// the same file, for example after an interruption. While it runs, other files from that peer may be
	// delayed. ctx is canceled when the answer is no longer needed. If nil, all files are received.
	Ask func(ctx context.Context, ev Event) bool
	// Notify, if not nil, is called for each event. It is called from several goroutines, but the events
	// of one peer arrive in order. While it runs, files from that peer may be delayed. If it calls
	// Close, closing continues in the background.
	Notify func(Event)
	// Logger logs why a file cannot be published. If Notify is nil, it also logs Failed events. The
	// default is the node's logger.
	Logger *slog.Logger

	optionHooks
}

type optionHooks = hooks.Slot[hooks.ContentOptions]

// Kind is the type of an [Event].
type Kind int

// The kinds of events.
const (
	Progress  Kind = iota + 1 // Offset bytes of a file from Peer have arrived
	Delivered                 // a file from Peer is complete and verified
	Retracted                 // Peer has retracted a file, which was removed
	Sent                      // this node has sent a file to Peer
	Failed                    // receiving, storing or sending failed; with File.Deleted, removal failed
)

// String returns the upper-case name of the kind.
func (k Kind) String() string {
	switch k {
	case Progress:
		return "PROGRESS"
	case Delivered:
		return "DELIVERED"
	case Retracted:
		return "RETRACTED"
	case Sent:
		return "SENT"
	case Failed:
		return "FAILED"
	}
	return "NONE"
}

// Event reports the progress or the result of a file transfer.
//
// A Sent event can occur before the receiver has stored the file. [Content.Flush] waits for that.
type Event struct {
	Kind Kind
	// Peer is the sender or receiver of the file. On a secure mesh, it is authenticated. It is zero
	// if the receiver is not a node of the mesh, for example a standalone FILEMQ client.
	Peer zyre.ID
	Name string // the peer's name, which is not authenticated
	// Member is the name of the peer's key in the keyring or roster, or empty if it has none.
	Member string
	// Remote is the receiver's address, if this node sent the file or failed to send it.
	Remote netip.AddrPort
	// Group is the group to which the file was published, or empty for a public file.
	Group string
	// File describes the file. Its Path is the published name.
	File filemq.Entry
	// Path is where the file was stored in the inbox. It is set for Delivered events.
	Path string
	// Offset is, for Progress, the number of bytes received so far. For Delivered, it is the number of
	// bytes that were already present before this transfer, including those reused from an old version.
	Offset int64
	Reason string // the reason for a Failed event
	Err    error  // the error behind Reason: see [filemq.Event]
}
