// Package fileguard lets a sender replace or delete only the files that it can be shown to have delivered.
// Receipts record the deliveries, a Rule decides, and a Guard can veto an operation of a store just before
// it takes effect. Files are compared by content, because an edit can preserve the size and the modification time.
package fileguard

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A Guard returns an error if a file must stay as it is. next is the SHA-256 of the verified
// content that would get its name, or zero for a deletion. isFree means that the store has just found
// nothing with that name.
//
// The store calls a Guard without a lock, so it may read the whole file. If the file changes
// meanwhile, the store leaves it alone and returns an error.
type Guard func(next engine.SHA256, isFree bool) error

// AnyOwner is the owner of the directories that are created for a sender without a key.
const AnyOwner = "any"

// Terms say for whom, and on which conditions, a store changes a name. The zero value imposes none.
type Terms struct {
	// Owner is for whom directories are created, or "" for AnyOwner. Only their owner can make them more accessible.
	Owner string
	// Audience is stored with a partial file: see filestore.Store.AudienceOf.
	Audience string
	// MarkOf returns the mark that a mirror leaves on a file or directory that it creates.
	MarkOf func(name string) string
	// Guard is called before a file is committed or deleted.
	Guard Guard
	// Receipts are those to which Guard writes. The store flushes them before the file gets its name, so that a power
	// cut leaves no file without a receipt. One flush can serve many files.
	Receipts *Receipts
	// Permit is called after all flushes, immediately before an entry gets its name. It must not block.
	Permit func() error
	// MayBeSecret selects the files that the store closes before their directory opens, unless they have been announced
	// as part of the open directory. It must not block.
	MayBeSecret func(name string) bool
	// BeforeRename can veto a rename that makes room for a file whose name has changed only in case.
	BeforeRename func(Rename) error
	// Run identifies the sender's process. Modes that MayBeOutdated never replace others from the same process.
	Run           string
	MayBeOutdated bool
}

// DirOwner returns Owner, or its default.
func (t *Terms) DirOwner() string { return cmp.Or(t.Owner, AnyOwner) }

// Mark calls MarkOf, if that is set.
func (t *Terms) Mark(name string) string {
	if t.MarkOf == nil {
		return ""
	}
	return t.MarkOf(name)
}

// CheckPermission calls Permit, if that is set.
func (t *Terms) CheckPermission() error {
	if t.Permit == nil {
		return nil
	}
	return t.Permit()
}

// A Digester returns the digest of a regular file or a symbolic link in the directory.
type Digester func(ctx context.Context, name string) (engine.SHA256, error)

// Missing reports whether the directory has no entry with that name.
func (s *Receipts) Missing(name string) bool {
	_, err := s.Lstat(name)
	return isMissing(err)
}

// IsDir reports whether a name is that of a directory, and not of a link to one.
func (s *Receipts) IsDir(name string) bool {
	info, err := s.Lstat(name)
	return err == nil && info.IsDir()
}

func isMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

const readSize = 128 << 10

var readBuffers = sync.Pool{New: func() any { return new([readSize]byte) }}

// ReadDigest is a Digester that reads the file.
func (s *Receipts) ReadDigest(ctx context.Context, name string) (engine.SHA256, error) {
	f, err := s.Open(name)
	if errors.Is(err, ErrLink) {
		target, err := s.root.Readlink(filepath.FromSlash(name))
		return treeentry.LinkDigest(filepath.ToSlash(target)), err
	}
	if err != nil {
		return engine.SHA256{}, err
	}
	defer f.Close() // it was only read
	defer context.AfterFunc(ctx, func() { _ = f.Close() })()
	sum := sha256.New()
	buffer := readBuffers.Get().(*[readSize]byte)
	defer readBuffers.Put(buffer)
	_, err = io.CopyBuffer(sum, struct{ io.Reader }{f}, buffer[:]) // File.WriteTo would allocate its own buffer.
	return engine.SHA256(sum.Sum(nil)), cmp.Or(ctx.Err(), err)
}

// A Partial is a file that has arrived completely, but does not have its name yet.
type Partial interface {
	CommitWith(ctx context.Context, is engine.Entry, terms Terms) (engine.Entry, error)
}

// Commit commits a file that has arrived from a sender, and adds a receipt to t.Receipts with the Sender, Origin
// and IsPublic of from. is.Path is its name in the directory. check is a Guard that also returns the digest of the file to replace.
func (t Terms) Commit(ctx context.Context, p Partial, is engine.Entry, from Receipt,
	check func(next engine.SHA256, isFree bool) (present engine.SHA256, err error),
) (engine.Entry, error) {
	s := t.Receipts
	var c *commit // remains nil if check rejects the file
	t.Guard = func(next engine.SHA256, isFree bool) error {
		present, err := check(next, isFree)
		if err != nil {
			return err
		}
		c = &commit{during: Receipt{Name: is.Path, Sender: from.Sender, Origin: from.Origin, SHA256: next.String(), Mirror: t.Mark(is.Path)}}
		c.during.IsPublic = from.IsPublic
		if !present.IsZero() {
			c.during.Before = present.String()
		}
		c.during.WasLinked = present == next && s.Get(is.Path).WasLinked // The store keeps that file.
		return s.begin(c)
	}
	got, err := p.CommitWith(ctx, is, t)
	isStored := err == nil || got.Path != ""
	if c == nil {
		return got, err
	}
	mustFlush, endErr := s.end(c, isStored)
	if mustFlush {
		err = errors.Join(err, cmp.Or(notSaved(endErr), s.Flush()))
	}
	return got, err
}

// IsReplacing reports whether the commit in progress for a name has found this content there.
func (s *Receipts) IsReplacing(name string, content engine.SHA256) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.commits[name]
	return c != nil && c.during.Before != "" && c.during.Before == content.String()
}

// A commit is a change of a receipt that waits for its file to get its name.
type commit struct {
	before Receipt
	during Receipt // covers both the old and the new content
}

// begin stores c.during. The store flushes it: see Terms.Receipts.
func (s *Receipts) begin(c *commit) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	c.before = s.Get(c.during.Name)
	s.commits[c.during.Name] = c
	return notSaved(s.log.Queue(c.during))
}

// end stores the final receipt, unless the commit of a later version has begun. mustFlush is false if the
// receipt that the store has flushed still covers the file, so that an error does no harm.
func (s *Receipts) end(c *commit, isStored bool) (mustFlush bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	name := c.during.Name
	if s.commits[name] != c {
		return false, nil
	}
	delete(s.commits, name)
	if !isStored {
		return true, s.log.Queue(c.before)
	}
	wasReplaced := s.Get(name) != c.during // for example, by the deletion of the old version
	after := c.during
	after.Before = ""
	return wasReplaced, s.log.Put(after)
}
