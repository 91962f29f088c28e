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

// Header is the header with the endpoint of a FILEMQ server, as tcp://host:port, in
// programs that follow the ZeroMQ Guide.
const Header = "X-FILEMQ"

// Options say what to publish and where to store received files. With the zero value, a
// Content publishes what Publish and similar methods add, and receives nothing.
type Options struct {
	// Inbox is the folder for received files. It must exist. If empty, the node receives
	// nothing.
	Inbox string
	// Room limits the files in Inbox.
	Room dirstore.Room
	// Overwrite lets a sender replace or delete its files even if they were modified in Inbox. No
	// backup is kept, and publishing the same version again restores a modified file. Files from
	// other senders, links and directories are still protected. If false, a modified file is kept,
	// and the update or deletion is reported as a Failed event.
	Overwrite bool
	// Outbox is a folder whose files are published to everybody while they are in it.
	// Files in its folder @G are published to the group G. If empty, only Publish and
	// similar methods publish files.
	Outbox string
	// Links are folders that symbolic links in Outbox may point into: see
	// dirstore.Config.
	Links []string
	// Listen is the address of the server of files for everybody. If empty, it is a free
	// port, on the address of the node if it has only one, and otherwise on all
	// addresses.
	Listen string
	// Unlisted keeps peers from hearing of what is published: only those that get an Offer
	// receive it.
	Unlisted bool
	// Quiet is how long a file must stay unchanged before it is published. If zero, it is
	// dirstore.DefaultQuiet. If negative, files are published at once.
	Quiet time.Duration
	// From names the peers to receive files from. If empty, all peers are accepted.
	//
	// With a roster, each word is a member's name or a role, and the log of the node warns of
	// others. A name that a keyring has means only its key. Otherwise, a word is the name of a
	// node, its ID, or at least four first digits of that, all of which any peer can claim.
	From []string
	// Accept reports whether to receive files from a peer that From admits. It must not call
	// the node, except for Node.Identity, which tells what the peer has proved. If nil, all
	// peers are accepted.
	Accept func(zyre.Peer) bool
	// Ask decides about each file before anything of it is received. Of the event, it gets
	// Peer, Name, Member, Group and File. The same file may come again, as after an interruption.
	// While Ask runs, files of that peer may have to wait. ctx ends when the answer is of no
	// use anymore. If nil, all files are received.
	Ask func(ctx context.Context, ev Event) bool
	// Notify is called for each event. Several goroutines call it, but the events of one
	// peer are in order. While it runs, files of that peer may have to wait. It must not
	// call Close. It may be nil.
	Notify func(Event)
	// Logger receives the files that can't be published, with the reason, and the Failed
	// events if Notify is nil. The default is the node's logger.
	Logger *slog.Logger

	optionHooks
}

type optionHooks = hooks.Slot[hooks.ContentOptions]

// Kind says what happened.
type Kind int

// The kinds of events.
const (
	Progress  Kind = iota + 1 // Offset bytes of a file from Peer have arrived
	Delivered                 // a file from Peer is complete and verified
	Retracted                 // Peer has retracted a file, which was removed
	Sent                      // this node has sent Peer a file
	Failed                    // a file could not be received, stored or sent; with File.Deleted, it was not removed
)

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

// Event is something that happened to a file.
type Event struct {
	Kind Kind
	// Peer is the sender or the receiver of the file. With security, it has proved its
	// key. It is zero if the client is not a known peer, such as a client in C.
	Peer zyre.ID
	Name string // the name that Peer claims
	// Member is the name that a keyring or a roster gives the key of Peer, or empty.
	Member string
	// Remote is the address of the receiver, if this node sent the file or could not send
	// it.
	Remote netip.AddrPort
	// Group is the group that the file is for; empty for everybody.
	Group string
	// File describes the file. Its Path is the published name.
	File filemq.Entry
	// Path is the path of a Delivered file in the inbox.
	Path string
	// Offset is the number of bytes that have arrived (Progress), or that were there
	// before this transfer, also in an old version (Delivered).
	Offset int64
	Reason string // why it Failed
}
