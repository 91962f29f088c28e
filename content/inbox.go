package content

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// inbox is one sender's view of the store, for public files or for one group. It rejects changes that
// the rules deny, and changes to files that another sender owns or that were modified locally.
type inbox struct {
	*filestore.Store
	senders     *senders
	sender      string
	rights      *rights
	mirror      *filestore.Tree // nil except in the round of a mirror
	groupDir    string          // "@group/", or "" for public files
	offered     string          // store name of the offered file, or "" if this is not an offer
	isPrivate   bool            // the files are sent only to this node, which must not pass them on
	isQuery     bool            // the modes come from a query, which the sender's subscription can overtake
	incoming    *incomingFiles
	slots       chan struct{}                                     // semaphore for downloads of large files
	updateSlots chan struct{}                                     // semaphore for delta updates of smaller files
	ask         func(ctx context.Context, want filemq.Entry) bool // reports whether to receive a file; nil accepts all
	notify      func(filemq.Event)                                // reports events when the sender has left
}

// name validates a path from the sender, and returns its full name in the store.
func (b *inbox) name(path string) (string, error) {
	if err := engine.CheckName(path); err != nil {
		return "", err
	}
	if b.groupDir == "" && isGroupName(path) {
		return "", fmt.Errorf("%w: %q is in a directory reserved for groups", engine.ErrName, path)
	}
	return b.groupDir + path, nil
}

// localName strips the group directory from a full store name.
func (b *inbox) localName(name string) (path string, ok bool) {
	if b.groupDir == "" {
		return name, !isGroupName(name)
	}
	return strings.CutPrefix(name, b.groupDir)
}

// Snapshot implements filemq.Source. It lists only the files relevant to this sender, as they were
// delivered. A local modification therefore does not cause a retransfer, unless Options.Overwrite is
// set, or a single run must report it.
func (b *inbox) Snapshot(ctx context.Context) (filemq.State, error) {
	_ = b.rights.identify(ctx) // Each change asks again, and reports the error.
	hidesModified := b.rights.c.opt.Overwrite || b.reportsModified()
	arriving := b.rights.c.arriving() // first, so that a version that is stored meanwhile is in one of the lists
	st, err := b.candidates(ctx)
	if b.Moved() != nil {
		st.Entries = nil // the transfers then fail, which informs both ends
	}
	kept := st.Entries[:0]
	var names []string
	for _, e := range st.Entries {
		path, ok := b.localName(e.Path)
		if !ok || e.Deleted || !b.owns(e.Path) || !b.mayList(e.Path) {
			continue
		}
		if b.senders.Missing(e.Path) { // The store may not have noticed that yet.
			continue
		}
		names = append(names, e.Path)
		if r := b.senders.Get(e.Path); !r.Covers(e.SHA256) {
			e = filemq.Entry{SHA256: r.Digest()}
		}
		if b.takesOver(b.groupDir+path) || (hidesModified && !b.isUnmodified(ctx, b.groupDir+path)) {
			e = filemq.Entry{} // The sender then announces its version.
		}
		e.Path = path
		kept = append(kept, e)
	}
	if b.Store.AwaitFlushed(names...) != nil {
		kept = nil // as above
	}
	kept = append(kept, b.consumed(ctx)...)
	order.Sort(kept, func(a, b filemq.Entry) int { return comparePath(a, b.Path) })
	st.Entries = b.hideContested(kept, arriving)
	return st, err
}

func comparePath(e filemq.Entry, path string) int { return strings.Compare(e.Path, path) }

// candidates returns the stored files that the sender might publish. For an offer, it returns only
// the offered file, so that the cost does not grow with the inbox.
func (b *inbox) candidates(ctx context.Context) (st filemq.State, err error) {
	if b.offered == "" {
		return b.Store.Snapshot(ctx)
	}
	if f, err := b.Store.Open(ctx, b.offered); err == nil { // otherwise, it has to be sent
		st.Entries = append(st.Entries, f.Entry())
		_ = f.Close() // opened read-only
	}
	return st, nil
}

// Partials implements filemq.Store.
func (b *inbox) Partials(ctx context.Context) ([]filemq.Begun, error) {
	_ = b.rights.identify(ctx) // as in Snapshot
	all, err := b.Store.Partials(ctx)
	kept := all[:0]
	for _, p := range all {
		if path, ok := b.localName(p.Entry.Path); ok && b.rights.mayKnow(p.Entry.Path) && b.mayListPartial(p.Entry.Path) {
			p.Entry.Path = path
			kept = append(kept, p)
		}
	}
	return kept, err
}

// Create implements filemq.Store.
func (b *inbox) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	name, err := b.name(want.Path)
	if err != nil {
		return nil, err
	}
	isMissing := b.senders.Missing(name)
	if err := b.admit(ctx, name, want.SHA256, isMissing); err != nil {
		return nil, err
	}
	b.clear(ctx, name)
	p, err := b.create(ctx, want, isMissing, b.CreateWith)
	if errors.Is(err, fileguard.ErrForeign) && b.has(ctx, name, &want) {
		return presentFile{b, want}, nil
	}
	return p, err
}

type createFunc = func(filemq.Entry, fileguard.Terms) (filestore.Partial, error)

// createNow checks a file, and then starts or resumes it with the given store method. isMissing means that
// the caller has just found no entry with that name. If one appears, Commit checks it.
func (b *inbox) createNow(ctx context.Context, want filemq.Entry, isMissing bool, create createFunc) (filemq.Partial, error) {
	name, err := b.name(want.Path)
	if err != nil {
		return nil, err
	}
	want.Path = name
	if err := b.rights.check(name); err != nil {
		return nil, err
	}
	if !isMissing {
		if err := b.Store.FollowRename(want, b.beforeRename); err != nil {
			return nil, err
		}
		if err := b.precheck(ctx, name, want.SHA256); err != nil {
			return nil, err
		}
	}
	if b.rights.c.isArchive() && treeentry.IsLink(want.SHA256) {
		if err := b.rights.checkTree(name); err != nil {
			return nil, err
		}
	}
	if b.ask != nil && !b.ask(ctx, want) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, fmt.Errorf("content: %q: %w", name, filemq.ErrDeclined)
	}
	if err := b.rights.check(name); err != nil { // the rules may have changed during Ask
		return nil, err
	}
	p, err := create(want, b.terms(want.Path))
	if errors.Is(err, fs.ErrExist) && b.mirror == nil { // Only the plan of a mirror knows what is excluded.
		p, err = b.createInstead(ctx, want, create)
	} else if err != nil && b.discardFailed(ctx, &want, err) {
		p, err = create(want, b.terms(want.Path))
	}
	if err != nil {
		return nil, err
	}
	return &checkedPartial{p, b}, nil
}

// createInstead handles the conflict of a file with the sender's earlier files or directories. It
// tries again even if it cannot remove them, because a concurrent operation may just have done so.
func (b *inbox) createInstead(ctx context.Context, want filemq.Entry, create createFunc) (filestore.Partial, error) {
	if _, err := b.obstacles(want.Path, false); errors.Is(err, errOtherSender) {
		return nil, err
	} else if err != nil {
		return create(want, b.terms(want.Path))
	}
	if !want.SHA256.IsZero() { // An outdated version must not remove anything.
		if err := b.askGate(ctx, want.Path, want.SHA256, false); err != nil {
			return nil, err
		}
	}
	reason := b.makeWay(ctx, want.Path, false)
	p, err := create(want, b.terms(want.Path))
	if reason != nil && errors.Is(err, fs.ErrExist) {
		err = fmt.Errorf("%w: %w", err, reason)
	}
	return p, err
}

// Delete implements filemq.Store.
func (b *inbox) Delete(ctx context.Context, path string, at time.Time) error {
	name, err := b.name(path)
	if err != nil {
		return err
	}
	if err := b.rights.identify(ctx); err != nil {
		return err
	}
	if b.needsForce(name) && b.rights.refusal(name) == nil {
		err := b.otherSenderError(deleteAdvice)
		return errtext.New(err.Error(), err, filemq.ErrDeclined)
	}
	maySupersede := b.maySupersede(name)
	b.clear(ctx, name)
	if err := b.rights.check(name); err != nil {
		return err
	}
	if maySupersede && b.Store.DropPart(name) && b.isFree(name) {
		return nil // the first version had not arrived yet
	}
	if b.isFree(name) {
		return fmt.Errorf("content: %q was not removed: it did not come from this sender", name)
	}
	if err := b.Moved(); err != nil {
		return err
	}
	unlock, err := b.lockDeletion(ctx, name)
	if err != nil {
		return err
	}
	defer unlock()
	return b.rule().Delete(ctx, name, at, filemq.ErrDeclined)
}

// checkedPartial is a partial file whose Commit checks ownership and permissions again.
type checkedPartial struct {
	filestore.Partial
	in *inbox
}

// Commit implements filemq.Partial.
func (p *checkedPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	b := p.in
	path := is.Path
	is.Path = b.groupDir + path
	is.Modes = b.limitModes(is.Path, is.Modes)
	unlock, _, err := b.lockPath(ctx, is.Path, is.SHA256)
	if err != nil {
		return filemq.Entry{}, err
	}
	terms := b.terms(is.Path)
	terms.Permit = p.permission(&is)
	got, err := terms.Commit(ctx, p.Partial, is, b.receiptFor(is.Path), func(next filemq.SHA256, isFree bool) (present filemq.SHA256, err error) {
		if err := b.senders.CheckSideFile(ctx, is.Path, next); err != nil {
			return filemq.SHA256{}, err
		}
		if isFree {
			b.rights.c.adoptions.noteArrival(is.Path)
		} else {
			present, err = b.check(ctx, is.Path, next, b.replacedDigest)
		}
		if err = cmp.Or(terms.Permit(), err); err != nil { // The rules may have changed while the file was being hashed.
			return present, err
		}
		err = b.askGate(ctx, is.Path, next, true)
		err = cmp.Or(b.rights.check(is.Path), err) // the gate may have taken a while
		return present, err
	})
	unlock(err == nil)
	if got.Path != "" {
		got.Path = path
		b.senders.noteDelivery(is.Path, b.sender)
	}
	return got, err
}
