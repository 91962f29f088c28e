package fileguard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// The reasons why a file must stay. Nodes match the text of ErrChanged in failure reasons.
var (
	ErrChanged = errors.New("the file was changed here")
	ErrForeign = errors.New("an existing file with that name did not come from this sender: remove it to receive this one")
)

// A Rule decides what one sender may do with the names in a directory:
//
//   - It may replace or delete a file only if a receipt shows that the file is its own, and that the
//     content is as it was delivered. A missing receipt is not permission.
//   - A file that has the right content counts as delivered, and keeps its owner, except with TakesOver.
//   - It may remove its own files and directories to create an entry of the other kind.
//
// The caller checks that the sender may publish the names.
type Rule struct {
	*Receipts
	Store Store
	// Sender and Origin are those of new receipts. They are empty in a directory with a single source.
	Sender, Origin string
	// TakesOver gives the sender each identical file that it could replace.
	TakesOver bool
	// Owns reports whether the receipt of a name counts as the sender's. If it is nil, any receipt does.
	Owns func(name string) bool
	// Overwrite lets the sender replace and delete its files even if they were modified.
	Overwrite bool
	// Permit, if not nil, returns an error if the sender has lost the permission to delete a name.
	Permit func(name string) error
}

// A Store is the filestore.Store of a directory.
type Store interface {
	AwaitFlushed(names ...string) error
	DeleteWith(name string, at time.Time, terms Terms) error
}

func (r Rule) owns(name string) bool {
	if r.Owns == nil {
		return !r.Get(name).IsTombstone()
	}
	return r.Owns(name)
}

// Check returns the digest of the file that the content next would replace, or zero if there is none. next
// is zero for a deletion. The error is ErrForeign or ErrChanged if the entry must stay. Check does not read
// a file that is not the sender's.
func (r Rule) Check(ctx context.Context, name string, next engine.SHA256, digest Digester) (present engine.SHA256, err error) {
	if !r.owns(name) {
		if _, err := r.Lstat(name); err != nil {
			return present, nil // the store reports names that the system rejects
		}
		return present, ErrForeign
	}
	present, err = r.digestOf(ctx, name, digest)
	isUsersLink := treeentry.IsLink(present) && !r.Get(name).MayBeLink()
	mayOverwrite := r.Overwrite && !isUsersLink
	isExpendable := present.IsZero() || present == next || mayOverwrite || r.Get(name).Covers(present)
	if err == nil && !isExpendable {
		err = ErrChanged
	}
	return present, err
}

// digestOf returns the digest of a file or a link, or zero if there is none. The error is ErrChanged for any
// other kind of entry.
func (s *Receipts) digestOf(ctx context.Context, name string, digest Digester) (present engine.SHA256, err error) {
	info, err := s.Lstat(name)
	switch {
	case isMissing(err):
		return present, nil
	case err != nil:
		return present, err
	case !info.Mode().IsRegular() && info.Mode().Type() != fs.ModeSymlink:
		return present, ErrChanged
	}
	present, err = digest(ctx, name)
	if err != nil {
		return engine.SHA256{}, fmt.Errorf("cannot tell whether the file was changed: %w", err)
	}
	return present, nil
}

// Confirm reports whether a file has the content want, regardless of its owner. If so, the file counts as delivered,
// and would survive a power cut. An error means that it has the content, but cannot be flushed.
func (r Rule) Confirm(ctx context.Context, name string, want engine.SHA256, digest Digester) (bool, error) {
	old := r.Get(name)
	if present, _ := r.digestOf(ctx, name, digest); present != want || want.IsZero() {
		return false, nil
	}
	err := r.Store.AwaitFlushed(name)
	if next := r.keptReceipt(old, want); err == nil && next != old {
		err = r.Swap(old, next)
	}
	if err == nil {
		err = r.Flush()
	}
	return err == nil, err
}

// keptReceipt returns the receipt of a file that was found with the right content. In an inbox, a file of
// the user gets one without a sender, so that the result of its command survives a restart.
func (r Rule) keptReceipt(old Receipt, content engine.SHA256) Receipt {
	next := Receipt{Name: old.Name, Sender: old.Sender, Origin: old.Origin, SHA256: content.String()}
	next.IsPublic = old.IsPublic && old.SHA256 == next.SHA256
	isOwn := r.owns(old.Name)
	switch {
	case r.Sender == "" && old.Digest().IsZero(): // In a mirror, that would make it a copy.
		return old
	case isOwn && (old.Sender == UnknownSender || r.TakesOver):
		next.Sender = r.Sender
		next.Origin = r.Origin
	case !isOwn && !r.Overwrite && !old.Covers(content): // The user's change stays protected from the owner.
		next.Sender = ""
		next.Origin = ""
	}
	if next.Sender == old.Sender {
		next.Mirror = old.Mirror
		next.WasLinked = old.WasLinked
	}
	return next
}

// Swap replaces a receipt, unless a commit has changed it or is about to.
func (s *Receipts) Swap(old, next Receipt) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.commits[old.Name] != nil || s.Get(old.Name) != old {
		return nil
	}
	return notSaved(s.log.Put(next))
}

// Delete deletes a file of the sender, and its receipt. If the file must stay, the error also matches
// declined, with which a store says that the deletion should not be retried. In an inbox, a modified
// file then belongs to the local user. A mirror keeps its receipt, and reports it again in each run.
func (r Rule) Delete(ctx context.Context, name string, at time.Time, declined error) error {
	isOwn := r.owns(name)
	if !isOwn && r.IsDir(name) {
		return nil // the file has already given way to a directory
	}
	err := r.Store.DeleteWith(name, at, Terms{Guard: r.deletionGuard(ctx, name)})
	switch {
	case errors.Is(err, ErrForeign):
		return errtext.New("the file did not come from this sender, so it stays", ErrForeign, declined)
	case errors.Is(err, ErrChanged):
		err = errtext.New("the file was changed here, so it stays", ErrChanged, declined)
		if r.Sender == "" {
			return err
		}
	case err != nil || !isOwn:
		return err
	}
	return errors.Join(err, r.Put(Receipt{Name: name}))
}

// deletionGuard checks the permission last, because it may change while the file is being hashed.
func (r Rule) deletionGuard(ctx context.Context, name string) Guard {
	return func(next engine.SHA256, _ bool) error {
		_, err := r.Check(ctx, name, next, r.ReadDigest)
		if r.Permit == nil {
			return err
		}
		return cmp.Or(r.Permit(name), err)
	}
}
