package filestore

import (
	"cmp"
	"context"
	"io/fs"
	"path/filepath"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/zre"
)

// feedersName is the file that records which mirror feeds each directory.
const feedersName = ownDir + "/mirrors"

// A Keeper is one sender's access to a store. Its names are those of the store, and it checks each change again when
// it makes it. It must be safe for concurrent use.
type Keeper interface {
	// Owner returns whose a file is.
	Owner(name string) tree.Owner
	// Refusal returns why a name is not the sender's to publish, or nil. It makes no system call.
	Refusal(name string, isDir bool) error
	// MayCompare reports whether the sender may learn if a file that is not its own has some content.
	MayCompare(name string) bool
	// SeesPrivate reports whether the sender may learn of a private file that another sender has delivered.
	SeesPrivate(name string) bool
	// IsInstalled reports whether an install command has succeeded for a file.
	IsInstalled(ctx context.Context, r fileguard.Receipt) bool
	// Receipt returns a receipt with only a name and the sender.
	Receipt(name string) fileguard.Receipt

	Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error)
	// Fetch stores a file in pieces, and returns how many of its bytes were there. The error may be filemq.ErrPieces.
	Fetch(ctx context.Context, want filemq.Entry, progress func(int64)) (had int64, err error)
	// Abandon cancels the downloads that have outlasted an earlier round, unless they are still wanted.
	Abandon(ctx context.Context, isWanted func(name string, digest filemq.SHA256) bool)
	// SetModes applies the modes and the time of a file, or creates an empty directory.
	SetModes(ctx context.Context, e filemq.Entry) error
	// Change calls change once nothing else is using a name, unless the sender has lost its permission.
	Change(ctx context.Context, name string, change func() error) error
	// Notify reports an event to the user.
	Notify(ev filemq.Event)
}

// A Claim is what the sender of a mirror says about itself.
type Claim struct {
	Group  string `json:"group,omitempty"`
	Top    string `json:"top"`              // the published name of the directory
	Origin string `json:"origin,omitempty"` // identifies a sender without a key
	Host   string `json:"host"`             // the tree.Tag of its host name
	Force  bool   `json:"force,omitempty"`

	Disks       tree.Disks `json:"disks"`
	Identity    string     `json:"identity,omitempty"` // the disk.Identity of the source
	Port        uint16     `json:"port,omitempty"`     // where it serves pieces
	Publication []byte     `json:"publication,omitempty"`
	IsPrivate   bool       `json:"private,omitempty"`   // the receiver must not pass pieces on
	Reinstall   bool       `json:"reinstall,omitempty"` // the files that a command has removed are needed again
	IsCheck     bool       `json:"check,omitempty"`     // the round changes nothing
}

// An Inbox lets the peers of a node mirror directories into a store.
type Inbox interface {
	// OpenTree returns a peer's view of a directory, and a context that also ends with the inbox. The error matches
	// filemq.ErrDeclined if the inbox wants no files from that peer. Otherwise, the caller must call release.
	OpenTree(ctx context.Context, from zre.ID, key curve.Key, claim *Claim) (_ context.Context, _ *Tree, release func(), err error)
}

// A Tree is the copy of one directory in a store, during one round of a mirror. Its names are those of package tree.
type Tree struct {
	Store    *Store
	Receipts *fileguard.Receipts
	Keeper   Keeper

	Top      string      // its name in the store; "" for the whole store
	Sender   string      // see tree.Feeder
	DirOwner string      // see fileguard.Terms.Owner; not empty
	Tag      string      // begins the marks of its files and directories
	Disks    tree.Disks  // end them
	Policy   tree.Policy // the receiver's part; without functions

	IsSource  bool // it is the sender's source itself
	IsSenders bool // the sender has created or adopted its top directory
	// Adopt is nil unless the tree is waiting for this sender. It is called before and after the adoption.
	Adopt func(isFinished bool) error
	// IsLate, if not nil, reports whether a file has arrived while the tree was waiting.
	IsLate func(name string) bool
	// WasSeen, if not nil, reports whether a copy that the source lacks counts as marked. Without a Tag, no other does.
	WasSeen func(name string) bool

	limit     disk.Limit
	unflushed []string // the files that Examine has read
	dirs      []string // the directories that it has found, each with a final slash
	dirsState []byte   // a digest of their versions, or nil if it could miss a change
}

// Name returns the name of an entry in the store.
func (t *Tree) Name(name string) string { return cmp.Or(tree.Join(t.Top, name), ".") }

// Mark returns the mark for a name in the store, or "" if t is nil.
func (t *Tree) Mark(name string) string {
	if t == nil {
		return ""
	}
	below, _ := tree.Below(t.Top, name)
	return t.Tag + t.Disks.Of(below)
}

// IsOwn reports whether an entry is the sender's.
func (t *Tree) IsOwn(name string, isDir bool) bool {
	if isDir {
		return t.Store.ownerOf(t.Name(name)) == t.DirOwner
	}
	return t.Keeper.Owner(t.Name(name)) == tree.Own
}

// Feeders returns the mirrors of the store, except those whose directories are missing or empty.
func (t *Tree) Feeders() (all []tree.Feeder, err error) {
	s := t.Store
	s.names.Lock()
	defer s.names.Unlock()
	if s.feeders == nil {
		s.feeders, err = appendfile.Open[tree.Feeder](s.cfg.Dir, filepath.FromSlash(feedersName), nil)
		if err != nil {
			return nil, err
		}
		s.feeders.Damage().Report(s.log, "a mirror from another source may not be refused")
	}
	for _, f := range s.feeders.All() {
		_, isOuter := tree.Below(f.Top, t.Top)
		_, isInner := tree.Below(t.Top, f.Top)
		if (isOuter || isInner) && s.files.isDirectory(cmp.Or(f.Top, ".")) && !disk.IsEmptyDir(s.pathOf(f.Top)) {
			all = append(all, f)
		}
	}
	return all, nil
}

// SetFeeder records a mirror in place of others, and returns once that would survive a power cut. Feeders must
// have succeeded.
func (t *Tree) SetFeeder(f tree.Feeder, replaced ...tree.Feeder) error {
	log := t.Store.feeders
	if old, _ := log.Get(f.Key()); old == f && len(replaced) == 0 {
		return nil
	}
	for _, other := range replaced {
		if err := log.Queue(tree.Feeder{Top: other.Top}); err != nil {
			return wrap(feedersName, err)
		}
	}
	return wrap(feedersName, cmp.Or(log.Queue(f), log.Sync()))
}

// ModeOf implements tree.Policy.ModeOf. Examine must have been called. What is not the sender's can only lose
// permissions, and in an inbox, that applies only to directories.
func (t *Tree) ModeOf(e *tree.Entry, l *tree.Local) fs.FileMode {
	isLocal := t.Store.cfg.Preserve == ExactModes
	source, has := accessOf(e), accessOf(&l.Entry)
	always := l.Mode & (ownerFileBits | fs.ModeSticky) // An adopted file may be read-only.
	if l.Kind == tree.Dir {
		always |= ownerDirBits
	}
	limit := t.limit
	switch isKept := l.Mode&fs.ModeSticky != 0 || (l.Kind != tree.Dir && !isLocal); {
	case !disk.HasModes || e.IsLink() || (l.Owner != tree.Own && isKept):
		return l.Mode
	case l.Owner != tree.Own:
		limit.Allowed = fs.ModePerm
		return l.Mode & (limit.Of(source, has).ModeFor(l.Group) | always)
	case !isLocal:
		source = limit.Of(source, has)
	}
	return source.ModeFor(l.Group) | always
}

func accessOf(e *tree.Entry) disk.Access { return disk.Access{Mode: e.Mode, Group: e.Group} }

// Entry converts an entry of the source. dir returns the entry from which a directory gets its permissions, or nil.
func (t *Tree) Entry(e *tree.Entry, dir func(name string) *tree.Entry) filemq.Entry {
	out := filemq.Entry{Path: t.Name(e.Name), Modes: disk.DirModes(accessOf(e))}
	if e.Kind != tree.Dir {
		out.Size = e.Size
		out.ModTime = framing.ParseFileTime(e.ModTime)
		out.SHA256 = e.Digest
		out.Modes = disk.FileModes(accessOf(e))
	}
	out.Modes = disk.WithParentModes(out.Path, out.Modes, func(name string) (disk.Access, bool) {
		if name, isInTree := tree.Below(t.Top, name); isInTree && dir != nil {
			if parent := dir(name); parent != nil {
				return accessOf(parent), true
			}
		}
		return disk.Access{}, false
	})
	return out
}
