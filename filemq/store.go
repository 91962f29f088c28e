package filemq

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

// Entry describes a file, or its deletion. It has these fields:
//
//	Path    string    // with a leading slash in messages, and without one in a store
//	Deleted bool      // ModTime is then when that was noticed, and size and digests are zero
//	Size    int64     // in bytes
//	ModTime time.Time // when the content last changed; zero if unknown
//	SHA1    SHA1      // digest of the content; zero if unknown
//	SHA256  SHA256    // digest of the content; zero if unknown
type Entry = engine.Entry

// Digests of a file's content.
type (
	// SHA1 is the digest in the cache that a client sends.
	SHA1 = engine.SHA1
	// SHA256 is the digest that verifies a file.
	SHA256 = engine.SHA256
)

// Unknown is the Size of a file if the server did not send it.
const Unknown = engine.Unknown

// Revision numbers the states of a store since it was opened. It grows with each change.
// Do not compare revisions of different stores, or of a store that was opened again.
type Revision uint64

// State has files and deletions at a revision.
type State struct {
	// Entries has one entry for each Path. SHA1 may be zero: a server computes it when a
	// client asks for it. The slice belongs to the caller.
	Entries  []Entry
	Revision Revision
}

// Source is a store whose files can be published.
//
// A file appears in it once it is complete, and not while it is being written. All
// methods may be called from any goroutine. All names satisfy engine.CheckName.
type Source interface {
	// Snapshot returns all files and the remembered deletions, sorted by Path. The store
	// remembers a limited number of deletions, also after a restart, until there is a
	// file of that name again. So a client that was away learns of them when it returns.
	Snapshot(ctx context.Context) (State, error)

	// Changes waits for changes after a revision and returns them in order, each path
	// once with its present state. The error matches ErrRevision if the store no longer
	// knows the changes since then: call Snapshot again. If ctx ends, the error is
	// ctx.Err().
	Changes(ctx context.Context, after Revision) (State, error)

	// Open opens the present content of a file. The error matches fs.ErrNotExist or
	// engine.ErrName.
	Open(ctx context.Context, path string) (Content, error)
}

// Content is a file opened for reading. It must be closed.
type Content interface {
	// Entry returns the entry of this content. It never changes.
	Entry() Entry
	// ReadAt returns an error that matches ErrChanged if the store notices that the file
	// was changed since it was opened. It may not notice, so the receiver checks the
	// digest.
	io.ReaderAt
	io.Closer
}

// Store is a Source that can also receive files. A file gets its name when it is complete
// and verified. Before, it is a Partial, which is kept after a restart. A call that fails
// does not change the store.
type Store interface {
	Source

	// Create starts or continues a file. It continues an earlier Partial of the same Path
	// if Size and SHA256 are known and equal, and drops it otherwise. Size may be
	// Unknown, and digests may be zero. The error matches engine.ErrName, or ErrBusy
	// while a Partial of that name is open, or says why the store refuses the file.
	Create(ctx context.Context, want Entry) (Partial, error)

	// Partials returns the files that Create would continue, sorted by Path.
	Partials(ctx context.Context) ([]Begun, error)

	// Delete removes a file, and folders that are then empty. The store remembers the
	// deletion. Delete does nothing if there is no such file.
	Delete(ctx context.Context, path string, at time.Time) error
}

// Span is a range of bytes in a file, from Start up to but not including End.
type Span struct{ Start, End int64 }

// Begun is a file that has arrived in part, with the ranges that are there.
type Begun struct {
	Entry Entry
	Have  []Span
}

// Partial is a file that arrives. End it with Commit, Close or Discard. Later calls of
// these three have no effect, and other calls are not allowed. Only one goroutine may
// call them and WriteAt. ReadAt may be called at the same time.
type Partial interface {
	// Have returns the ranges that were written, also by the Partial that this one
	// continues, sorted and without overlaps. After a crash, some may be missing or have
	// wrong bytes: Commit verifies all. The slice belongs to the caller.
	Have() []Span

	// WriteAt writes at any offset up to engine.MaxSize. It does not keep p.
	io.WriterAt

	// ReadAt reads bytes that were written. In a gap, the error is io.ErrUnexpectedEOF.
	io.ReaderAt

	// Commit verifies the content, flushes it and gives it its name in one step. It
	// replaces a file of the same name. is has what was not known at Create. Its Path
	// must be the same, and so must all fields that both have. The file gets the ModTime
	// of is, if that is set. Commit returns the entry with all digests. The error matches
	// ErrContent if the size, the ranges or the SHA-256 are wrong: the content is then
	// dropped. After any other error, it is kept, as with Close.
	Commit(ctx context.Context, is Entry) (Entry, error)

	// Close keeps what was written for a later Create. It drops a file without size or
	// digest, which can't be recognized later.
	Close() error

	// Discard drops what was written.
	Discard() error
}

// The errors of stores, for errors.Is.
var (
	// ErrRevision means that the store does not know what changed after that revision.
	ErrRevision = errors.New("filemq: revision not remembered: take a snapshot")
	// ErrChanged means that the file has changed since it was opened.
	ErrChanged = errors.New("filemq: file changed while it was read")
	// ErrContent means that the content differs from what was announced.
	ErrContent = errors.New("filemq: content is not what was announced")
	// ErrBusy means that the same file is already arriving.
	ErrBusy = errors.New("filemq: file is being written")
	// ErrFull means that the store has no room.
	ErrFull = errors.New("filemq: no room in the store")
	// ErrDeclined means that the store does not want the file, so it need not come again.
	ErrDeclined = errors.New("filemq: declined")
	// ErrClosed means that the client was closed.
	ErrClosed = errors.New("filemq: closed")
	// ErrEnded means that the Partial was committed, closed or discarded.
	ErrEnded = errors.New("filemq: writing has ended")
)
