package filecopy

import (
	"context"
	"iter"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// File is one version of a published file.
type File struct {
	Group  string // empty for everybody
	Name   string
	SHA256 string // in hex
}

// Receipt is a file that was delivered to an inbox. It may have been changed or removed since.
type Receipt struct {
	File
	Key  curve.Key // of the sender; zero without security
	Peer string    // the name of the sender, without security
}

// Inbox tells the commands what a node has received. Its methods are safe for concurrent use.
type Inbox interface {
	// Path returns the path of a file below the inbox, with slashes, or "" for an invalid group.
	Path(f File) string
	// Receipts returns the delivered files, sorted by their paths.
	Receipts() []Receipt
	// Expects returns why the node takes no such file from a peer, or nil.
	Expects(from zre.ID, key curve.Key, f File) error
	// Has reports whether f was delivered and still has that content, which it reads. The error
	// says why a peer cannot give the name that content.
	Has(ctx context.Context, from zre.ID, f File) (bool, error)
	// CheckLatest returns an error if another version has replaced f, or is on its way.
	CheckLatest(f File) error
}

// Subscription is a change of the files that a peer asks a publisher for.
type Subscription struct {
	Peer  zre.ID
	Key   curve.Key
	Group string // empty for the files for everybody
	Ended bool   // the connection has ended, with all its subscriptions
}

// Package content sets these functions. c is a *content.Content, and opt a *content.Options.
var (
	// InboxOf returns the inbox of c, which must have one.
	InboxOf func(c any) Inbox
	// Published yields all published files once they have been read, and again after each change.
	// It ends with ctx or c.
	Published func(ctx context.Context, c any) iter.Seq[[]File]
	// OnSubscription changes opt, so that the servers of files call f.
	OnSubscription func(opt any, f func(Subscription))
)
