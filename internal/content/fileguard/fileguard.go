// Package fileguard lets a sender replace or delete only the files that it can be shown to have delivered.
// Receipts record the deliveries, a Rule decides, and a Guard can veto a dirstore.Store operation just before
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

// The keys of context values.
type (
	key           struct{}
	receiptsKey   struct{}
	permissionKey struct{}
	secretsKey    struct{}
)

// With returns a context with which Commit and Delete of a store call guard first.
func With(ctx context.Context, guard Guard) context.Context {
	return context.WithValue(ctx, key{}, guard)
}

// From returns the Guard of a context, or nil.
func From(ctx context.Context) Guard {
	guard, _ := ctx.Value(key{}).(Guard)
	return guard
}

// ReceiptsFrom returns the Receipts to which the Guard of a context writes, or nil. The store must flush
// them after it has called the Guard, and before the file gets its name, so that a power cut leaves no
// file without a receipt. One flush can serve many files.
func ReceiptsFrom(ctx context.Context) *Receipts {
	receipts, _ := ctx.Value(receiptsKey{}).(*Receipts)
	return receipts
}

// WithPermission returns a context with which Commit of a store calls check after all flushes,
// immediately before the file gets its name. The store holds a lock, so check must not block.
func WithPermission(ctx context.Context, check func() error) context.Context {
	return context.WithValue(ctx, permissionKey{}, check)
}

// CheckPermission calls the function of WithPermission, if the context has one.
func CheckPermission(ctx context.Context) error {
	if check, ok := ctx.Value(permissionKey{}).(func() error); ok {
		return check()
	}
	return nil
}

// WithSecrets returns a context with which a store closes files before their directory opens: those for which mayBeSecret
// is true, unless they have been announced as part of the open directory. The store holds a lock, so mayBeSecret must
// not block. It may be nil.
func WithSecrets(ctx context.Context, mayBeSecret func(name string) bool) context.Context {
	return context.WithValue(ctx, secretsKey{}, mayBeSecret)
}

// SecretsFrom returns the function of WithSecrets, or nil.
func SecretsFrom(ctx context.Context) func(name string) bool {
	mayBeSecret, _ := ctx.Value(secretsKey{}).(func(string) bool)
	return mayBeSecret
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
	Commit(ctx context.Context, is engine.Entry) (engine.Entry, error)
}

// Commit commits a file that has arrived from a sender, and stores a receipt for it with the Sender, Origin and Mirror
// of from. is.Path is its name in the directory. check is a Guard that also returns the digest of the file to replace.
func (s *Receipts) Commit(ctx context.Context, p Partial, is engine.Entry, from Receipt,
	check func(next engine.SHA256, isFree bool) (present engine.SHA256, err error),
) (engine.Entry, error) {
	var c *commit // remains nil if check rejects the file
	guard := func(next engine.SHA256, isFree bool) error {
		present, err := check(next, isFree)
		if err != nil {
			return err
		}
		c = &commit{during: Receipt{Name: is.Path, Sender: from.Sender, Origin: from.Origin, SHA256: next.String(), Mirror: from.Mirror}}
		if !present.IsZero() {
			c.during.Before = present.String()
		}
		c.during.WasLinked = present == next && s.Get(is.Path).WasLinked // The store keeps that file.
		return s.begin(c)
	}
	ctx = context.WithValue(ctx, receiptsKey{}, s)
	got, err := p.Commit(With(ctx, guard), is)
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

// begin stores c.during. The store flushes it: see ReceiptsFrom.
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
