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
//	Deleted bool      // if true, ModTime is when the deletion was detected; size and digests are zero
//	Size    int64     // in bytes
//	ModTime time.Time // when the content last changed; zero if unknown
//	SHA1    SHA1      // digest of the content; zero if unknown
//	SHA256  SHA256    // digest of the content; zero if unknown
//	Modes   string    // permission bits, if the source reports them; a dirstore keeps a private file private
//
// A *Entry has these methods:
//
//	SameContent(other *Entry) bool // reports whether both are known to have the same content
//	String() string                // describes the entry for debugging
type Entry = engine.Entry

// SHA1 is the digest with which a client lists the files that it already has. It is a [20]byte, as returned by
// [crypto/sha1.Sum], with these methods:
//
//	IsZero() bool   // reports whether the digest is unknown
//	String() string // returns 40 upper-case hex digits
type SHA1 = engine.SHA1

// SHA256 is the digest that verifies a file. It is a [32]byte, as returned by [crypto/sha256.Sum256], with
// these methods:
//
//	IsZero() bool   // reports whether the digest is unknown
//	String() string // returns 64 lower-case hex digits
type SHA256 = engine.SHA256

// Unknown is the Size of a file whose size the server did not send. Its value is -1.
const Unknown = engine.Unknown

// Revision identifies a state of a store, and increases with each change. Revisions are not comparable
// between stores, or after a store is reopened.
type Revision uint64

// State lists files and deletions as of a revision.
type State struct {
	// Entries contains one entry per Path. SHA1 may be zero, because a server computes it on demand. The
	// caller owns the slice.
	Entries []Entry
	// Revision is the value to pass to Changes for later changes.
	Revision Revision
}

// Source is a collection of files that can be published.
//
// A file appears in it only once it is complete, never while it is being written. All methods must be
// safe for concurrent use. All names satisfy [engine.CheckName].
type Source interface {
	// Snapshot returns all files and tombstones (remembered deletions), sorted by Path. The store keeps a
	// limited number of tombstones, even across restarts. A tombstone is removed when a new file takes its
	// name. This lets a client that was offline learn of deletions when it reconnects.
	Snapshot(ctx context.Context) (State, error)

	// Changes waits for changes after a revision, and returns them in order. Each path appears once, in
	// its current state. The error matches ErrRevision if the store no longer has the history since that
	// revision; call Snapshot again in that case. If ctx ends, the error is ctx.Err().
	Changes(ctx context.Context, after Revision) (State, error)

	// Open opens the current content of a file. The error matches fs.ErrNotExist or engine.ErrName.
	Open(ctx context.Context, path string) (Content, error)
}

// Content is a file opened for reading. It must be closed.
type Content interface {
	// Entry returns the metadata of the file. Every call returns the same value.
	Entry() Entry
	// ReadAt returns an error that matches ErrChanged if the store detects that the file has changed
	// since it was opened. Detection is best effort, so the receiver verifies the digest.
	io.ReaderAt
	io.Closer
}

// Store is a Source that can also receive files. A file appears under its name only once it is complete
// and verified. Until then it is a [Partial], which survives a restart. A call that fails leaves the
// store unchanged.
type Store interface {
	Source

	// Create starts or resumes a file. If an earlier Partial has the same Path, and the same known Size
	// and SHA256, Create resumes it. Any other Partial with that Path is discarded. Size may be Unknown,
	// and digests may be zero. The error matches engine.ErrName, or ErrBusy while a Partial with that
	// name is open, or else explains why the store rejects the file.
	Create(ctx context.Context, want Entry) (Partial, error)

	// Partials returns the files that Create could resume, sorted by Path.
	Partials(ctx context.Context) ([]Begun, error)

	// Delete removes a file, and any directories that become empty, and records a tombstone. It does
	// nothing if the file does not exist.
	Delete(ctx context.Context, path string, at time.Time) error
}

// Span is the half-open byte range [Start, End) of a file.
type Span struct{ Start, End int64 }

// Begun describes a partially received file, and the ranges that are present.
type Begun struct {
	Entry Entry  // the file being received
	Have  []Span // the ranges written so far
}

// Partial is a file that is being received. Finish it by calling Commit, Close or Discard. After
// that, calling any of them again has no effect, and no other method may be called. WriteAt,
// Commit, Close and Discard must be called from a single goroutine. ReadAt may be called
// concurrently.
type Partial interface {
	// Have returns the ranges written so far, including those of a resumed Partial, sorted and without
	// overlaps. After a crash, ranges may be missing or corrupt, so Commit verifies all data. The caller
	// owns the slice.
	Have() []Span

	// WriteAt writes at any offset up to engine.MaxSize. It does not retain p.
	io.WriterAt

	// ReadAt reads data that has been written. In a gap, it returns io.ErrUnexpectedEOF.
	io.ReaderAt

	// Commit verifies and flushes the content, and atomically gives the file its name, replacing any
	// existing file. It returns the entry with all digests.
	//
	// The entry passed to Commit supplies the fields that were unknown at Create. Its Path must equal
	// the one passed to Create, and so must every other field that is set in both entries. If its
	// ModTime is set, the file gets that modification time.
	//
	// If the size, ranges or SHA-256 are wrong, the content is discarded, and the error matches
	// ErrContent. After any other error, the content is kept, as with Close.
	Commit(ctx context.Context, is Entry) (Entry, error)

	// Close keeps the data, so that a later Create can resume the file. It discards a file whose size or
	// digest is unknown, because Create could not recognize such a file later.
	Close() error

	// Discard removes the data written so far.
	Discard() error
}

// Errors returned by stores and clients. Test for them with errors.Is.
var (
	// ErrRevision means that the store no longer has the changes since the given revision.
	ErrRevision = errors.New("filemq: revision is no longer available: call Snapshot")
	// ErrChanged means that the file has changed since it was opened.
	ErrChanged = errors.New("filemq: file changed while it was being read")
	// ErrContent means that the content differs from what was announced.
	ErrContent = engine.ErrContent
	// ErrBusy means that the same file is already being received.
	ErrBusy = errors.New("filemq: file is being written")
	// ErrFull means that the store is out of space.
	ErrFull = errors.New("filemq: no room in the store")
	// ErrDeclined means that the store rejects the file, and that it should not be retried.
	ErrDeclined = errors.New("filemq: declined")
	// ErrClosed means that the client was closed.
	ErrClosed = errors.New("filemq: closed")
	// ErrEnded means that the Partial was committed, closed or discarded.
	ErrEnded = errors.New("filemq: partial file is no longer open")
)
