package content

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/zyremesh/go-zyre/content/internal/pieces"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// minSizeForPieces is the minimum size, in bytes, of a file that is downloaded in pieces.
const minSizeForPieces = 4 << 20

// Fetch implements filemq.Fetcher. If the file is already being downloaded, this publisher becomes an
// additional source.
func (b *inbox) Fetch(ctx context.Context, want filemq.Entry, from filemq.Origin, progress func(int64)) (got filemq.Entry, had int64, err error) {
	name, err := b.name(want.Path)
	switch {
	case err != nil:
		return got, 0, err
	case want.Size < 1 || want.Size > pieces.MaxSize:
		return got, 0, fmt.Errorf("content: %q: %w: unsupported size of %d bytes", name, filemq.ErrPieces, want.Size)
	}
	kind := usualAttempt
	for {
		// An additional publisher supplies piece digests, so it needs the permission too.
		if err := b.rights.check(name); err != nil {
			return got, 0, err
		}
		if err := b.admit(ctx, name, want.SHA256, b.senders.Missing(name)); err != nil {
			b.stopEarly(name)
			return got, 0, err
		}
		a, news := b.incoming.find(b, name, &want, from, kind)
		mine := a.in.sender == b.sender
		same, known := a.is(&want, mine)
		switch {
		case same && !news:
			a.isSuperseded.Store(false)
			a.join(ctx, from)
		case !same:
			b.supersede(a)
		}
		if same && !mine && a.isAbandoned() && b.maySupersede(name) {
			if got, had, isDone := b.adopt(ctx, a, progress); isDone {
				return got, had, nil
			}
		}
		if same && mine {
			got, had, err = a.await(ctx, progress)
			if errors.Is(err, filemq.ErrContent) && a.trustsChunks && a.hasOld {
				b.rights.c.log.Info("repeating a delta update, and verifying each piece", "file", name, "error", err)
				kind = carefulAttempt
				continue
			}
			if err != nil && a.digest != nil && ctx.Err() == nil && b.incoming.ctx.Err() == nil {
				continue // the file may have changed after its early announcement
			}
			return got, had, err
		}
		select {
		case <-a.ended:
		case <-known:
		case <-ctx.Done():
			return got, 0, context.Cause(ctx)
		}
	}
}

// adopt takes over a download whose publisher has left, and waits for it. It reports whether the file
// now counts as delivered by this sender.
func (b *inbox) adopt(ctx context.Context, a *incomingFile, progress func(int64)) (got filemq.Entry, had int64, isDone bool) {
	got, had, err := a.await(ctx, progress)
	if err != nil {
		return got, 0, false
	}
	if isDone = b.has(ctx, a.name, &got); !isDone {
		a.notifyEnd()
	}
	return got, had, isDone
}

// join adds another publisher as a source. If that fails, the download continues without it.
func (a *incomingFile) join(ctx context.Context, from filemq.Origin) {
	select {
	case <-a.started:
	case <-ctx.Done():
		return
	}
	if a.get != nil {
		_ = a.get.Ask(ctx, from)
	}
}

// has is like confirm, but reports false after an error, and while another version is being written.
func (b *inbox) has(ctx context.Context, name string, want *filemq.Entry) bool {
	if next, isWritten := b.Store.OpenParts()[name]; isWritten && next != want.SHA256 {
		return false
	}
	isThere, _ := b.confirm(ctx, name, want.SHA256) // the transfer reports the problem
	return isThere
}

// openWhole opens a file that this node publishes or passes on, if its digest matches.
func (c *Content) openWhole(name string, sha256 filemq.SHA256) (filemq.Content, bool, error) {
	if f, ok := c.openEarly(name, sha256); ok {
		return f, true, nil
	}
	if open := hooks.Of(&c.opt).OpenMirrored; open != nil {
		group, published := splitPath(name)
		f, size, err := open(hooks.File{Group: group, Name: published, SHA256: sha256.String()})
		return mirroredFile{f, filemq.Entry{Path: name, Size: size, SHA256: sha256}}, true, err
	}
	out := c.outbox.get()
	passedOn, _ := c.passedOn.Load(name)
	for _, store := range []*filestore.Store{out, c.in} {
		if store == nil || (store == c.in && passedOn != sha256) {
			continue
		}
		f, err := store.Open(c.ctx, name)
		if err != nil {
			continue
		}
		if is := f.Entry(); is.SHA256 == sha256 {
			return f, store == out, nil
		}
		_ = f.Close() // opened read-only
	}
	return nil, false, fmt.Errorf("content: %q: %w", name, fs.ErrNotExist)
}
