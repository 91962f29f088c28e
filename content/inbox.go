package content

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/errtext"
	"github.com/zyremesh/go-zyre/internal/fileguard"
)

// inbox is the part of a store that one sender can change, for everybody or for one
// group. It refuses changes of files that belong to another sender, or that the owner of
// the inbox has changed.
type inbox struct {
	*dirstore.Store
	senders  *senders
	sender   string
	foreign  bool   // the server of the sender may be another implementation
	folder   string // "@group/", or "" for everybody
	incoming *incomingFiles
	slots    chan struct{}                                     // one for each file that arrives in pieces
	ask      func(ctx context.Context, want filemq.Entry) bool // whether to receive a file; nil: yes
	notify   func(filemq.Event)                                // reports events when the sender has left
}

// name returns the name of a file in the whole store.
func (b *inbox) name(path string) (string, error) {
	if err := engine.CheckName(path); err != nil {
		return "", err
	}
	if b.folder == "" && isGroupName(path) {
		return "", fmt.Errorf("%w: %q is in a folder of groups", engine.ErrName, path)
	}
	return b.folder + path, nil
}

// localName removes the folder from a name of the whole store.
func (b *inbox) localName(name string) (path string, ok bool) {
	if b.folder == "" {
		return name, isPublicName(name)
	}
	return strings.CutPrefix(name, b.folder)
}

// Snapshot implements filemq.Source. It has only the files that the sender needs to know, as
// they were delivered: a change by the owner of the inbox is no reason to send one again.
func (b *inbox) Snapshot(ctx context.Context) (filemq.State, error) {
	st, err := b.Store.Snapshot(ctx)
	if b.Moved() != nil {
		st.Entries = nil // the files then fail, which tells both ends
	}
	kept := st.Entries[:0]
	for _, e := range st.Entries {
		path, ok := b.localName(e.Path)
		if !ok || e.Deleted || !b.senders.owns(e.Path, b.sender) || b.justRemoved(e.Path) {
			continue
		}
		if r := b.senders.receipt(e.Path); !r.covers(e.SHA256) {
			e = filemq.Entry{SHA256: r.digest()}
		}
		e.Path = path
		kept = append(kept, e)
	}
	st.Entries = kept
	return st, err
}

// justRemoved reports whether a file was removed and the store has not noticed yet. The
// sender would otherwise be told that the file exists, and not send it.
func (b *inbox) justRemoved(name string) bool {
	_, err := b.senders.root.Lstat(filepath.FromSlash(name))
	return errors.Is(err, fs.ErrNotExist)
}

// Partials implements filemq.Store.
func (b *inbox) Partials(ctx context.Context) ([]filemq.Begun, error) {
	all, err := b.Store.Partials(ctx)
	kept := all[:0]
	for _, p := range all {
		if path, ok := b.localName(p.Entry.Path); ok {
			p.Entry.Path = path
			kept = append(kept, p)
		}
	}
	return kept, err
}

// Create implements filemq.Store.
func (b *inbox) Create(ctx context.Context, want filemq.Entry) (filemq.Partial, error) {
	if name, err := b.name(want.Path); err == nil {
		b.incoming.clear(ctx, name, b.sender, errNotWanted)
	}
	return b.create(ctx, want, b.Store.Create)
}

// create checks a file, and starts or continues it with the given method of the store.
func (b *inbox) create(ctx context.Context, want filemq.Entry, create func(context.Context, filemq.Entry) (filemq.Partial, error)) (filemq.Partial, error) {
	name, err := b.name(want.Path)
	if err != nil {
		return nil, err
	}
	if err := b.precheck(ctx, name, want.SHA256); err != nil {
		return nil, err
	}
	want.Path = name
	if b.ask != nil && !b.ask(ctx, want) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, fmt.Errorf("content: %q: %w", name, filemq.ErrDeclined)
	}
	p, err := create(ctx, want)
	if err != nil {
		return nil, err
	}
	return &checkedPartial{p, b, name}, nil
}

// Delete implements filemq.Store.
func (b *inbox) Delete(ctx context.Context, path string, at time.Time) error {
	name, err := b.name(path)
	if err != nil {
		return err
	}
	b.incoming.clear(ctx, name, b.sender, filemq.ErrRetracted)
	if !b.senders.owns(name, b.sender) {
		return fmt.Errorf("content: %q is not removed: it did not come from this sender", name)
	}
	if err := b.Moved(); err != nil {
		return err
	}
	guard := func(next [32]byte) error {
		_, err := b.check(ctx, name, next, b.readDigest)
		return err
	}
	err = b.Store.Delete(fileguard.With(ctx, guard), name, at)
	if errors.Is(err, errChanged) {
		err = b.notRemoved()
	} else if err != nil {
		return err
	}
	// A file that has stayed belongs to the owner of the inbox from now on.
	return errors.Join(err, b.senders.record(receipt{Name: name}))
}

// notRemoved returns the final refusal to delete a changed file.
func (b *inbox) notRemoved() error {
	const text = "the file was changed here, so it stays"
	if b.foreign { // a server in C would hang on the report that ErrKept causes
		return errtext.New(text, filemq.ErrDeclined)
	}
	return errtext.New(text, filemq.ErrDeclined, fileguard.ErrKept)
}

// checkedPartial is a file that arrives from the sender.
type checkedPartial struct {
	filemq.Partial
	in   *inbox
	name string
}

// Commit implements filemq.Partial.
func (p *checkedPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	path := is.Path
	is.Path = p.in.folder + path
	senders := p.in.senders
	var before, after receipt
	guard := func(next [32]byte) error {
		present, err := p.in.check(ctx, p.name, next, p.in.readDigest)
		if err != nil {
			return err
		}
		// Record the file before it gets its name, so that a crash leaves none without a receipt.
		before = senders.receipt(p.name)
		after = receipt{Name: p.name, Sender: p.in.sender, SHA256: filemq.SHA256(next).String()}
		during := after
		if !present.IsZero() {
			during.Before = present.String()
		}
		return senders.record(during)
	}
	got, err := p.Partial.Commit(fileguard.With(ctx, guard), is)
	if err != nil && got.Path == "" {
		return filemq.Entry{}, errors.Join(err, senders.record(before))
	}
	_ = senders.record(after) // the receipt that the guard has stored covers the file too
	got.Path = path
	return got, err
}
