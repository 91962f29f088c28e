package hooks

import (
	"context"
	"io"
	"io/fs"
	"iter"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/content/idlewatch"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/zre"
)

// Content contains the hooks of a content.Content.
type Content struct {
	// PublishCopy is like PublishTo, but publishes a copy of the file, so that later changes, renames
	// and deletions have no effect on peers. ctx cancels the copying. The error matches
	// filemq.ErrChanged if the file changes while it is copied, unless it only grows, as a log does.
	PublishCopy func(ctx context.Context, group, path, name string) error
	// PublishInPlace is like PublishTo, but does not require permission to publish the name, as chats
	// accept attachments without one. The file is not copied, and must stay until the Content is closed.
	// It is a copy in a private directory, so its mode is not announced.
	PublishInPlace func(group, path, name string) error
	// Unpublish undoes PublishInPlace. Unlike RetractFrom, it lets receivers keep their copies.
	Unpublish func(group, name string) error
	// PublishDirs replaces the directories whose modes are sent to receivers that preserve them. Call it
	// before the files in them are published. It does not retain dirs.
	PublishDirs func(groups []string, dirs []Dir)
	// OfferWithDirs is like Offer, but includes as many empty directories of PublishDirs as fit. Without a
	// name, it returns offers of only directories that cover all of them, for which Take reports failures.
	OfferWithDirs func(ctx context.Context, name string) ([][]byte, error)
	// Published yields all published files once they have been hashed, and again after each change.
	// With isPartial, it does not wait for the files that are still being hashed. The sequence ends when
	// ctx is done or the Content is closed.
	Published func(ctx context.Context, isPartial bool) iter.Seq[[]File]
	// Describe returns the size, modes and time of a published file as JSON, or nil if the file has changed.
	Describe func(ctx context.Context, f File) []byte
	// Resume makes the servers ask ContentOptions.MaySend again about the files that it has withheld
	// from these peers, or from any if there are none.
	Resume func(peers ...zre.ID)
	// Results calls use with the table of results. use must not block, or call anything but the table.
	Results func(use func(*verdict.Table))
	// Look shows the table the peers of the node, and returns how far the files have been published.
	Look func() Outbox
	// Changing returns the files that keep changing, and that no receiver has in their published version.
	Changing func() []verdict.Name
	// Port returns the port of the server for public files, or 0 before the first one.
	Port func() uint16
	// PiecesPort returns the port at which pieces are served.
	PiecesPort func() uint16
	// Fetch receives all public files of a peer's unlisted server, until ctx is done.
	Fetch func(ctx context.Context, from zre.ID, port uint16) error
	// Inbox describes the received files. It is nil without Options.Inbox.
	Inbox Inbox
}

// Outbox is the state of the published files.
type Outbox struct {
	IsRead   bool // every file has been read, except those that keep changing
	IsServed bool // the servers have been announced, and they and the table know all that has been read
}

// ContentOptions contains the hooks of a content.Options. They are copied with the options, so set
// them before calling content.Attach.
type ContentOptions struct {
	// AcceptAttachments makes the inbox accept files in the top directory of a group, where the chat
	// sends attachments, even if no rule of the roster allows the sender to publish them.
	AcceptAttachments bool
	// ServeOnly restricts the keys that may download files from a secure node. If it is nil, every
	// peer that the node admits may download them.
	ServeOnly func(curve.Key) bool
	// MaySend, if not nil, decides whether a client gets a file now. If not, the client's later files
	// wait too, until Content.Resume. It must not block or use the Content. peer is only a claim.
	MaySend func(peer zre.ID, key curve.Key, f File) bool
	// Defers, if not nil, reports whether a file or its deletion must not be sent to a client yet. Later changes overtake
	// it, and Content.Resume asks again. has reports whether the client has the published version of another name. Defers
	// must not block or use the Content. peer is only a claim, and the names do not include the group.
	Defers func(peer zre.ID, name string, isDeletion bool, has func(name string) bool) bool
	// IsIncomplete is StoreConfig.IsIncomplete for the published files. It may be nil.
	IsIncomplete func(path string) bool
	// MissingSource is StoreConfig.MissingSource for the published files. It may be nil.
	MissingSource func(path string) string

	// OpenMirrored, if not nil, opens the files whose pieces are served, in place of the published ones.
	OpenMirrored func(File) (_ Readable, size int64, err error)
	// KeepsCopies keeps the deletion of a published file from being sent.
	KeepsCopies bool
	// OnSubscription is called when a peer subscribes to files or disconnects. It may be nil.
	OnSubscription func(Subscription)
	// HasGate makes the inbox store only the files that pass its Gate. They wait for Inbox.SetGate.
	HasGate bool
	// Preserve makes the inbox apply the senders' permission bits, and create empty directories.
	Preserve bool
	// Archive lets the node publish hidden names, and makes the inbox accept whole trees, for which it
	// also needs Preserve. See package treeentry.
	Archive bool
	// KeepsLink is StoreConfig.KeepsLink for the published files. name does not include the group.
	KeepsLink func(name, target string) bool
	// Admit is StoreConfig.Admit for the published files. name does not include the group.
	Admit func(name, path string, info fs.FileInfo) error
	// IsNotifySafe declares that Options.Notify neither panics nor calls Close. Guarding against that
	// takes a goroutine and a stack trace for each event.
	IsNotifySafe bool
}

// A Readable is an open file.
type Readable interface {
	io.ReaderAt
	io.Closer
}

// FileConfig contains the hooks of a filemq.ClientConfig or ServerConfig.
type FileConfig struct {
	// IsNotifySafe declares that Notify does not call Close, which saves the cost of detecting that.
	IsNotifySafe bool
	// Results enables the reports of results.
	Results verdict.Options
	// Statuses is empty, or has the Store.Status of each mount. The server then reports the files that keep changing.
	Statuses []func() StoreStatus
}

// Dir is a published directory.
type Dir struct {
	Name    string
	Info    fs.FileInfo
	IsEmpty bool // nothing in it is published
	IsGone  bool // it was removed since it was listed
}

// FileClient contains the hooks of a filemq.Client.
type FileClient struct {
	// AwaitIdle waits until the server has had nothing to send for idle, or has failed to confirm that, and
	// until Notify has received all events. If ctx ends first, it returns the result so far, which is never
	// Pending. Call it once, after Subscribe. limit is that of idlewatch.Watch.Limit, or 0.
	AwaitIdle func(ctx context.Context, idle, limit time.Duration) idlewatch.Result
	// Pending yields the changes that have arrived, but that the inboxes have not finished: a virtual path, and the
	// SHA-256 of its next version, which is zero for a deletion. The loop must not block or use the client.
	Pending iter.Seq2[string, [32]byte]
}

// FileServer contains the hooks of a filemq.Server.
type FileServer struct {
	// Resume asks verdict.Options.MaySend again for the clients with these names, or for all if there are none.
	Resume func(clients []string)
}

// A Gate lets a receiver decide which files its inbox stores, and when.
type Gate struct {
	// Admit returns nil if a file may be received. It is called before the transfer if the digest is
	// known, and always just before the file gets its name. An error that matches filemq.ErrDeclined is
	// final, and any other is retried. If it also matches access.ErrDenied, the file is requested again
	// when the policy changes. A digest of zeros means that the file would give way to the other kind.
	Admit func(context.Context, *Arrival) error
	// Outcome returns what has become of a delivered file. An installed one is not downloaded again once it is
	// removed. A failed one may be deleted to make room.
	Outcome func(File) (isInstalled, hasFailed bool)
	// Claim, if not nil, asks the peer of an Arrival for its claim. It must return one that it knows even if ctx is done.
	Claim func(context.Context, *Arrival) (Claim, error)
	// Lock is nil without an install command, which also lets senders replace each other's files. It waits until the
	// path of a file may be changed, and keeps commands from starting for it until unlock is called. The digest of f
	// is that of the next version, or zeros. hasWaited means that a command was running.
	Lock func(ctx context.Context, f File) (unlock func(isStored bool), hasWaited bool, err error)
}

// Arrival describes a file that a peer is sending.
type Arrival struct {
	File     File
	Peer     zre.ID
	PeerName string
	Key      curve.Key // zero without security
	Groups   []string  // the groups that the peer has joined; must not be modified
	IsCommit bool      // the file is complete
	IsPublic bool      // it is published to all peers or a group, and does not come by an offer or a mirror
	// Publication is the offer for all files in the round of a mirror, as JSON. It is nil for other senders.
	Publication []byte
}

// A Claim is what a sender says of itself.
type Claim struct {
	Origin      string // identifies it without security; empty if it has none
	Force       bool   // it wants to take over the files of other senders
	IsSingleRun bool   // it exits once the files have arrived, so it must learn at once of those that cannot
}

// File identifies one version of a published file.
type File = verdict.File

// Receipt records a file that was delivered to an inbox. It may have been modified or removed since.
type Receipt struct {
	File
	Key  curve.Key // the sender's public key; zero without security
	Peer string    // name of the sender; only set without security
	// These are the fields of fileguard.Receipt.
	Origin                string
	IsPublic, IsInherited bool
}

// Inbox reports what a node has received. Its methods are safe for concurrent use.
type Inbox interface {
	// Path returns the slash-separated path of a file in the inbox, or "" if its group is invalid.
	Path(f File) string
	// Receipts returns the delivered files, sorted by path.
	Receipts() []Receipt
	// Expects returns nil if the node would accept f from a peer, and the reason otherwise.
	Expects(from zre.ID, key curve.Key, f File) error
	// Has reads the file and reports whether it has the content of f, and is flushed. It returns an error
	// if the peer is not allowed to store that content under that name. It requests a removed file again.
	// It applies a result of Content.Describe, which may be empty, to a file that has the content.
	Has(ctx context.Context, from zre.ID, f File, description []byte) (bool, error)
	// CheckLatest returns an error if another version has replaced f or is being received.
	CheckLatest(f File) error
	// Resubscribe makes a publisher announce its files again soon. It does not block.
	Resubscribe(peer zre.ID)
	// Dir returns the directory of the inbox.
	Dir() string
	// SetGate sets the Gate that ContentOptions.HasGate announces. Call it at most once.
	SetGate(Gate)
	// Receipt returns the receipt for the path of f, which may be for another version, or empty. Its
	// sender is the last one for which the file has counted as delivered.
	Receipt(f File) Receipt
	// MayReplace reports whether a version of f from a peer would currently take its name.
	MayReplace(from zre.ID, f File) bool
	// Allows returns nil if the sender of a file, who may have left, is still allowed to publish it.
	Allows(from zre.ID, r Receipt) error
	// Shows reports whether a peer would be allowed to publish f, or some file if f has no name. It logs no denial.
	Shows(to zre.ID, key curve.Key, f File) bool
	// MarkPublic sets Receipt.IsPublic, if the receipt for the path of f has that digest.
	MarkPublic(f File) (hasChanged bool)
	// Adopt offers top directories to the first sender that mirrors most of the files of each. An adoption is repeated only after a call
	// without its name. report is called for each directory that a sender gets. Call it at most once, before the first mirror.
	Adopt(names []string, report func(name, sender string)) error
}

// Subscription is a change in the set of files that a peer requests from a publisher.
type Subscription struct {
	Peer  zre.ID
	Key   curve.Key
	Ended bool // the connection has closed, which ends all its subscriptions
}

// StoreStatus is the result of Store.Status.
type StoreStatus struct {
	Revision uint64 // a filemq.Revision
	Files    int
	IsIdle   bool     // Settle would return immediately
	Changing []string // the files that have kept changing for a few seconds, sorted; must not be modified
}
