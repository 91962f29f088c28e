package content

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// A download in pieces continues after its publisher has left, so it could overwrite a version that was
// published later. A later publication of the same name therefore supersedes it. While
// another version is being downloaded, the inbox does not claim to have any version, so that a publisher
// announces its version even if the inbox already has it. That version is then reported as delivered again and,
// below 128 KiB, sent again.
//
// A connected publisher is never interrupted, because two publishers would cancel each other forever. Nor is a
// download canceled just because its publisher has left: the receivers can still complete it among themselves.

var errOtherVersion = errors.New("another version is being downloaded")

// isContested reports whether a version with a different digest is being downloaded.
func (c *incomingFiles) isContested(name string, digest filemq.SHA256) bool {
	next, isArriving := c.versions()[name]
	return isArriving && next != digest
}

// versions returns the digests of all files being downloaded, in pieces or not. A digest that is not yet
// known matches no content.
func (c *incomingFiles) versions() map[string]filemq.SHA256 {
	inPieces := c.all()
	all := c.store.OpenParts()
	for _, a := range inPieces {
		all[a.name] = a.wanted().SHA256
	}
	return all
}

// arriving returns the digests of the versions that closing clients have yet to store, and of those that are being
// downloaded. It reads them in the order in which a version passes through them. Different ones add up to zero.
func (c *Content) arriving() map[string]filemq.SHA256 {
	all := map[string]filemq.SHA256{}
	add := func(name string, next filemq.SHA256) {
		if other, isKnown := all[name]; isKnown && other != next {
			next = filemq.SHA256{}
		}
		all[name] = next
	}
	for client := range c.departing.Range {
		for path, next := range hooks.Of(client.(*filemq.Client)).Pending {
			add(strings.TrimPrefix(path, "/"), next)
		}
	}
	for name, next := range c.incoming.versions() {
		add(name, next)
	}
	return all
}

// hideContested edits a snapshot, so that the sender announces or deletes each name for which another
// version is being downloaded.
func (b *inbox) hideContested(entries []filemq.Entry, arriving map[string]filemq.SHA256) []filemq.Entry {
	for name, next := range arriving {
		path, ok := b.localName(name)
		isOutsideOffer := b.offered != "" && name != b.offered
		if !ok || isOutsideOffer || !b.maySupersede(name) {
			continue
		}
		i, isThere := slices.BinarySearchFunc(entries, path, comparePath)
		switch {
		case !isThere && !b.mayListPartial(name):
		case !isThere:
			entries = order.Insert(entries, i, filemq.Entry{Path: path})
		case entries[i].SHA256 != next:
			entries[i] = filemq.Entry{Path: path}
		}
	}
	return entries
}

// maySupersede reports whether the sender may cancel the download of another version of name.
func (b *inbox) maySupersede(name string) bool {
	if b.rights.refusal(name) != nil {
		return false
	}
	a := b.incoming.get(name)
	isOwnDownload := a != nil && a.in.sender == b.sender
	if b.owns(name) || isOwnDownload {
		return true
	}
	if !b.senders.Missing(name) {
		return false
	}
	policy := b.rights.c.guard.Policy()
	_, published := splitPath(name)
	if !b.senders.secure {
		return true
	}
	return policy.IsRoster() && policy.Allows(b.rights.key, access.Publish, published)
}

// supersede cancels the download a: immediately if it is from the same sender, and otherwise once its
// publisher has left. It reports whether a was canceled now.
func (b *inbox) supersede(a *incomingFile) bool {
	if a.in.sender != b.sender {
		if !b.maySupersede(a.name) {
			return false
		}
		a.isSuperseded.Store(true)
		if !a.isAbandoned() {
			return false
		}
	}
	a.stop(errNotWanted)
	return true
}

// clear cancels any download of name, and waits for it to stop.
func (b *inbox) clear(ctx context.Context, name string) {
	if a := b.incoming.get(name); a != nil && b.supersede(a) {
		select {
		case <-a.ended:
		case <-ctx.Done():
		}
	}
}

// isAbandoned reports whether the publisher has left, and no other publisher is waiting for the
// file.
func (a *incomingFile) isAbandoned() bool {
	r := a.in.rights
	p, isHere := r.c.node.Peer(r.peer.ID)
	hasLeft := !isHere || r.c.keyOf(&p) != r.key
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.waiting == 0 && hasLeft
}

// get returns the incoming file of a name, or nil.
func (c *incomingFiles) get(name string) *incomingFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.files[name]
}

func (c *incomingFiles) all() []*incomingFile {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Values(c.files))
}
