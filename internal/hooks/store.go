package hooks

import (
	"context"
	"io/fs"
	"os"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// Store contains the hooks of a dirstore.Store. Entry and Digest are filemq.Entry and
// filemq.SHA256: importing them would add FILEMQ to every program that uses package zyre.
type Store[Entry, Digest any] struct {
	// FollowRename makes room for a file whose name changed only in case, on a file system that
	// ignores case. It calls before first, and stops if that fails. Create performs the same rename:
	// see fileguard.WithRename.
	FollowRename func(want Entry, before func(Rename) error) error
	// AwaitFlushed returns when the files or deletions with these names would survive a power cut, and
	// flushes them if necessary. Call it before confirming a state that no Commit or Delete has just returned.
	// The name of a directory ends with a slash. The store then uses this Unicode normalization form for a file.
	AwaitFlushed func(names ...string) error
	// MarkDeleted records the deletion of a name that the store has never contained. It does
	// nothing for other names.
	MarkDeleted func(name string, at time.Time) error
	// Forget is like Unlink, but publishes no deletion, so receivers keep their copies.
	Forget func(name string)
	// OpenParts returns the digests of the files that are being written, by name. A digest is zero
	// if it is unknown.
	OpenParts func() map[string]Digest
	// DropPart removes an incomplete file unless it is being written, and reports whether it did.
	DropPart func(name string) bool
	// Rescan makes the store examine all files, so that Settle also covers changes that it has not noticed yet.
	Rescan func()
	// Survey calls Rescan and Settle, and then returns all entries, including deletions, in no order.
	Survey func(context.Context) (entries []Surveyed[Entry], err error)
	// Status returns how far the store has come in publishing its files.
	Status func() StoreStatus

	// Indexed returns what the store has published under a name. It makes no system call.
	Indexed func(name string) (f Indexed[Entry], ok bool)

	// SnapshotOf is like Snapshot, but returns only the entries that isWanted selects.
	SnapshotOf func(ctx context.Context, isWanted func(name string, isUntouched bool) bool) (entries []Entry, revision uint64, err error)

	// Unchanged returns the digest of a file if its size, inode and both times are as they were when it was
	// hashed. Otherwise, and if it has no change time, the FileInfo is nil. On tmpfs, it can miss a write through
	// a memory mapping until the store reads the file again.
	Unchanged func(name string) (Digest, fs.FileInfo)

	// Reread makes the store forget the digest of a file, and read it again, because it has changed without
	// getting other times. It does so at most once a minute for each digest, since a peer can ask for it.
	Reread func(name string)

	// IsMisspelled reports whether a name leads to an entry whose name differs in case, or that a sender has
	// delivered in another normalization form.
	IsMisspelled func(name string) bool

	// IsFlushed reports whether AwaitFlushed would have nothing to do for an unchanged file.
	IsFlushed func(name string) bool

	// The following functions are for a store with StoreConfig.Preserve. ctx may contain the owner of
	// directories: see disk.WithOwnerMode.

	// SetModes applies the modes of an entry to the file, if it has that content, and to its
	// directories. If the entry is an empty directory, SetModes creates it, but does not flush it. A file
	// with hard links is replaced with a copy first.
	SetModes func(ctx context.Context, e Entry) error
	// ReleaseDir removes a directory if it is empty, and was created for the owner.
	ReleaseDir func(ctx context.Context, name string)
	// RemoveDirs calls ReleaseDir for each directory, and flushes the result.
	RemoveDirs func(ctx context.Context, names []string) error

	// OwnedDirs returns the mark of each directory that was created for the owner, if its name with a final
	// slash begins with prefix. MarkDir sets that mark: see fileguard.Mirror.
	OwnedDirs func(ctx context.Context, prefix string) map[string]string
	MarkDir   func(ctx context.Context, name, mark string) error

	// Limit returns the limit for the modes in the tree that contains a name.
	Limit func(name string) disk.Limit

	// TreeOwner returns for whom a top directory was created or claimed, with StoreConfig.Archive. It returns ""
	// if that is unknown, or the directory has been replaced since. It takes no lock.
	TreeOwner func(name string) string
	// ClaimTree sets the TreeOwner of a directory, if it exists and has none.
	ClaimTree func(name, owner string) error
	// AdoptDir makes an existing directory count as created for the owner, unless it has another.
	AdoptDir func(ctx context.Context, name string) error
	// HandOverDir does that regardless of its present owner. If it is shared with the files of others, it gains no
	// permissions.
	HandOverDir func(ctx context.Context, name string, isShared bool) error
	// HandOverTree is HandOverDir for a shared top directory, and also sets its TreeOwner and its Limit.
	HandOverTree func(ctx context.Context, name string, isGroupWritable bool) error
	// OwnsDir reports whether a directory counts as created for the owner, and whether it is also not shared.
	OwnsDir func(ctx context.Context, name string) (isOwn, isExclusive bool)
	// FlushOwners returns once the owners of all directories would survive a power cut.
	FlushOwners func() error
	// PruneDirs removes the empty directories that the store has created, unless StoreConfig.KeepDir
	// keeps them.
	PruneDirs func()
}

// Indexed is the result of Store.Indexed.
type Indexed[Entry any] struct {
	Entry Entry
	// IsDeleted means that the store has published a deletion. The other fields are then zero.
	IsDeleted bool
	// IsUntouched means that the first scan found the file as the journal describes it, with this mode and group.
	IsUntouched bool
	Mode        fs.FileMode
	Group       int
}

// Surveyed is a result of Store.Survey.
type Surveyed[Entry any] struct {
	Entry    Entry
	Modes    string // as they are announced, without those of its directories
	Revision uint64 // when it last changed
}

// Digests are those of a file. SHA1 is zero for a large one.
type Digests struct {
	SHA1   [20]byte
	SHA256 [32]byte
}

// A DigestCache keeps the digests of files between runs, by absolute path. It must be safe for concurrent use.
type DigestCache interface {
	Recall(path string, info fs.FileInfo) (d Digests, isKnown bool)
	Remember(path string, info fs.FileInfo, d Digests)
	Forget(path string)
}

// StoreStatus is the result of Store.Status.
type StoreStatus struct {
	Revision uint64 // a filemq.Revision
	Files    int
	IsIdle   bool     // Settle would return immediately
	Changing []string // the files that have kept changing for a few seconds, sorted; must not be modified
}

// StoreConfig contains the hooks of a dirstore.Config. Digest is filemq.SHA256.
type StoreConfig[Digest any] struct {
	// InMemory opens a store without a directory, and ignores Config.Dir. Such a store publishes
	// linked files, and keeps delivered files in a limited amount of memory.
	InMemory bool
	// FirstDigests, if it is not nil, is filled by Open with the oldest digest of each name in the
	// journal. The journal cannot distinguish a later delivery from a local edit, so only that
	// version counts as delivered. A digest is zero if the timestamps show an edit in place.
	FirstDigests map[string]Digest
	// JournalIn, if it is not nil, is the directory of another open store, in which a read-only store keeps its journal.
	// Such a store must not open files before its first scan has ended.
	JournalIn *os.Root

	// NeedsChangeTime makes the store read a file that has no change time, whatever its journal says.
	NeedsChangeTime bool

	// Digests, if it is not nil, saves reading linked files.
	Digests DigestCache

	// AnnouncesModes makes the entries of published files include their permission bits.
	AnnouncesModes bool
	// Preserve selects what the store does with the modes of received entries.
	Preserve Preserve
	// KeepDir, if it is not nil, reports whether a directory must stay when it becomes empty.
	KeepDir func(name string) bool
	// OnDir, if it is not nil, is called with each directory that may be new or have a new mode, before
	// its files are published, and with "." when directories may have been removed.
	OnDir func(name string)
	// IsIncomplete, if it is not nil, is asked about a linked file that has been stable for Config.Quiet.
	// If it returns true, the file is not published, and it is asked again after that time.
	IsIncomplete func(path string) bool
	// MissingSource, if it is not nil, is asked about a linked file that is missing. If it returns a
	// directory, that has disappeared as a whole, and the file does not count as deleted.
	MissingSource func(path string) string
	// KeepsCopies declares that no deletion is sent, so the files of an unmounted disk can count as deleted.
	KeepsCopies bool
	// Archive makes the symbolic links in the directory entries like files, which are never followed. The
	// store also writes runs of zeros as holes, and Store.SetModes also sets the modification time.
	Archive bool
	// KeepsLink, if it is not nil, is asked about a linked file that is a symbolic link. If it returns true, the
	// link itself is published.
	KeepsLink func(name, target string) bool
	// Excludes, if it is not nil, reports whether the store must neither scan nor publish a name. It must also
	// return true for everything below an excluded directory.
	Excludes func(name string, isDir bool) bool
	// Admit, if it is not nil, is asked before a version of a regular file is published, and withholds it by returning
	// an error. info describes the file to which path has just led. It must be safe for concurrent use.
	Admit func(name, path string, info fs.FileInfo) error
	// OnSkipped, if it is not nil, is called after each full scan.
	OnSkipped func(Skipped)
}

// Skipped counts the entries that a scan has left out. A directory counts once.
type Skipped struct {
	Hidden, Links, Special int // because of their kind
	// Unpublished counts the others that the index lacks as they were found: those that are new, changed or
	// unreadable, or have an unsupported name.
	Unpublished int
}

// Preserve selects how a store applies the modes of received entries.
type Preserve int

// The ways to apply modes.
const (
	NoModes      Preserve = iota // only keep private files private
	LimitedModes                 // for peers: apply the umask, the owners of directories and the limit on empty ones
	ExactModes                   // for a local mirror
)

// Rename describes a rename that changes only the case of a name.
type Rename struct {
	// Cause is the old name of the incoming file.
	Cause string
	// Files maps old names to new ones. It has several entries if a directory is renamed.
	Files map[string]string
}
