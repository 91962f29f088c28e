package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// rule returns the rule of ownership for this sender.
func (b *inbox) rule() fileguard.Rule {
	return fileguard.Rule{
		Receipts: b.senders.Receipts, Store: b.Store, Permit: b.rights.check,
		Sender: b.sender, Origin: b.receiptFor("").Origin, Owns: b.owns, Overwrite: b.rights.c.opt.Overwrite,
	}
}

// terms returns the terms on which the store changes a name for this sender.
func (b *inbox) terms(name string) fileguard.Terms {
	return fileguard.Terms{
		Owner: b.rights.c.treeOwnerOf(b.sender), Receipts: b.senders.Receipts, BeforeRename: b.beforeRename, MarkOf: b.mirror.Mark,
		Audience:    b.audience(),
		Permit:      func() error { return b.rights.check(name) },
		MayBeSecret: b.owns, // The sender can open its copies again.
		Run:         b.rights.peer.ID.String() + b.rights.peer.Endpoint, MayBeOutdated: b.isQuery,
	}
}

// check returns an error unless the sender may replace the file name with the content next. next is zero
// if the digest is unknown. It returns the digest of the existing file, if any.
func (b *inbox) check(ctx context.Context, name string, next filemq.SHA256, digest fileguard.Digester) (present filemq.SHA256, err error) {
	present, err = b.rule().Check(ctx, name, next, digest)
	if err == nil && !present.IsZero() && present == next { // The caller may confirm the file.
		err = b.Store.AwaitFlushed(name)
	}
	if errors.Is(err, fileguard.ErrForeign) && b.needsForce(name) {
		err = b.otherSenderError(replaceAdvice)
	}
	if errors.Is(err, fileguard.ErrChanged) {
		err = fmt.Errorf("%w, so it was not replaced: rename or remove it to receive this version", err)
		if b.reportsModified() { // Retries would only delay the end of the run.
			err = errtext.New(err.Error(), err, verdict.ErrFinal)
		}
	}
	return present, err
}

// reportsModified reports whether a modified copy fails the sender's run. A command's own results cover its files.
func (b *inbox) reportsModified() bool {
	return b.rights.claim().IsSingleRun && !b.rights.c.gate.hasCommand()
}

// isFree reports whether there is neither an entry nor a receipt of the sender.
func (b *inbox) isFree(name string) bool { return !b.owns(name) && b.senders.Missing(name) }

// mayCompare reports whether the sender may learn if a file has some content. For a file that is not its
// own, it must be able to publish that name without anyone's consent, and no other user may have planted the file.
func (b *inbox) mayCompare(name string) bool {
	return b.rights.check(name) == nil && (b.owns(name) || b.isComparable(name))
}

// isComparable is mayCompare for a name that the sender may publish, but does not own.
func (b *inbox) isComparable(name string) bool {
	return b.ask == nil && !b.rights.isAttachment(name) && b.Conflict(name) == nil && !disk.IsPlanted(b.senders.Root(), name)
}

// confirm reports whether a file has the given content, and would survive a power cut. If so, it counts as
// delivered, regardless of its owner.
func (b *inbox) confirm(ctx context.Context, name string, want filemq.SHA256) (bool, error) {
	isUnsupported := treeentry.IsLink(want) && !b.rights.c.isArchive()
	if isUnsupported || b.isFree(name) || !b.mayCompare(name) {
		return false, nil
	}
	rule := b.rule()
	rule.TakesOver = b.takesOver(name)
	isThere, err := rule.Confirm(ctx, name, want, b.quickDigest(want))
	if !isThere {
		return false, err
	}
	if err := cmp.Or(b.Moved(), b.rights.check(name)); err != nil {
		return false, err
	}
	if b.owns(name) {
		b.Store.DropPart(name)
	}
	b.senders.noteDelivery(name, b.sender)
	return true, nil
}

// A presentFile stands for a file that the inbox has already, but did not list, because it is not the
// sender's. It discards the data, so that the sender cannot keep the owner from starting an update.
type presentFile struct {
	in   *inbox
	want filemq.Entry
}

func (presentFile) Have() []filemq.Span                    { return nil }
func (presentFile) WriteAt(p []byte, _ int64) (int, error) { return len(p), nil }
func (presentFile) ReadAt([]byte, int64) (int, error)      { return 0, io.ErrUnexpectedEOF }
func (presentFile) Close() error                           { return nil }
func (presentFile) Discard() error                         { return nil }

// Commit implements filemq.Partial.
func (p presentFile) Commit(ctx context.Context, _ filemq.Entry) (filemq.Entry, error) {
	if !p.in.has(ctx, p.in.groupDir+p.want.Path, &p.want) {
		return filemq.Entry{}, fileguard.ErrForeign
	}
	return p.want, p.in.SetModes(ctx, p.want) // Its directories may be the sender's.
}

// isUnmodified reports whether a file is known to be unmodified since its delivery.
func (b *inbox) isUnmodified(ctx context.Context, name string) bool {
	f, err := b.Store.Open(ctx, name)
	if err != nil {
		return false
	}
	defer f.Close() // opened read-only
	digest := f.Entry().SHA256
	if isTouched(f) { // an edit may have kept size and time
		digest, err = b.senders.ReadDigest(ctx, name)
	}
	return err == nil && b.senders.Get(name).Covers(digest)
}

// isTouched reports whether the change time of a file differs from that when it was hashed.
func isTouched(f filemq.Content) bool {
	t, isOnDisk := f.(interface{ IsTouched() bool })
	return isOnDisk && t.IsTouched()
}

// alwaysReadBelow is the size, in bytes, below which reading a file is cheap enough not to rely on its times.
const alwaysReadBelow = 32 << 20

// replacedDigest is a Digester for a file that is about to be replaced. It does not read a large one again while
// a reliable change time shows that nobody has touched it since it was hashed.
func (b *inbox) replacedDigest(ctx context.Context, name string) (filemq.SHA256, error) {
	known, info := b.Store.Unchanged(name)
	if info != nil && info.Size() >= alwaysReadBelow && b.hasReliableChangeTime(name) {
		return known, nil
	}
	present, err := b.senders.ReadDigest(ctx, name)
	if err == nil && info != nil && present != known { // Otherwise, each further attempt would download the update first.
		b.Store.Reread(name)
	}
	return present, err
}

func (b *inbox) hasReliableChangeTime(name string) bool {
	file, err := b.senders.Open(name)
	if err != nil {
		return false
	}
	defer file.Close() // opened read-only
	return disk.KeepsChangeTime(file)
}

// precheck is like check, but runs before the transfer. It avoids hashing, so it may miss a change.
// It accepts a directory that makeWay may be able to remove.
func (b *inbox) precheck(ctx context.Context, name string, next filemq.SHA256) error {
	_, err := b.check(ctx, name, next, b.quickDigest(next))
	if err == nil {
		return nil
	}
	conflict := b.Conflict(name) // the name differs only in spelling, or is that of a directory
	if errors.Is(conflict, fs.ErrExist) {
		o, err := b.obstacles(name, false)
		switch {
		case err == nil && len(o.Dirs) > 0:
			return nil
		case errors.Is(err, errOtherSender):
			return errtext.New(err.Error(), conflict, err)
		}
	}
	return cmp.Or(conflict, fmt.Errorf("content: %q: %w", name, err))
}

// beforeRename lets the store rename a file or directory of the sender, if the sender changed only the case
// of its name and the file system is case-insensitive.
func (b *inbox) beforeRename(r fileguard.Rename) error {
	if !b.owns(r.Cause) && !b.senders.Missing(r.Cause) {
		return fmt.Errorf("this file system does not distinguish the name from %q: %w", r.Cause, fileguard.ErrForeign)
	}
	for old := range r.Files {
		if err := b.rights.check(old); err != nil {
			return err
		}
	}
	return b.senders.Follow(r)
}

// quickDigest returns a Digester that trusts the store's cached digest while size, time and inode are
// unchanged. It still hashes a file that appears to equal next, because no commit would verify that one.
func (b *inbox) quickDigest(next filemq.SHA256) fileguard.Digester {
	return func(ctx context.Context, name string) (filemq.SHA256, error) {
		f, err := b.Store.Open(ctx, name)
		if err != nil {
			return b.senders.ReadDigest(ctx, name)
		}
		known := f.Entry().SHA256
		_ = f.Close() // opened read-only
		if known == next {
			return b.senders.ReadDigest(ctx, name)
		}
		return known, nil
	}
}
