package content

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// gate holds the hooks.Gate of an inbox, which can only be set after Attach.
type gate struct {
	hooks.Gate // set before isSet is closed
	isSet      chan struct{}
	// deletions maps each name whose deletion is pending to a channel that is closed afterwards.
	deletions sync.Map
}

// hasCommand reports whether the receiver runs an install command, or has its files confirmed.
func (g *gate) hasCommand() bool { return clock.IsClosed(g.isSet) && g.Lock != nil }

func (v inboxView) SetGate(g hooks.Gate) {
	v.c.gate.Gate = g
	close(v.c.gate.isSet)
}

// admit asks the gate before a transfer, so that a rejected version cannot supersede a download. If the
// sender may not replace the file, the gate is not asked, and the transfer fails for that reason.
func (b *inbox) admit(ctx context.Context, name string, digest filemq.SHA256, isMissing bool) error {
	if err := b.rights.identify(ctx); err != nil {
		return err
	}
	if !b.isGated() || digest.IsZero() || !b.mayReplace(name, isMissing) {
		return nil
	}
	return b.askGate(ctx, name, digest, false)
}

func (b *inbox) isGated() bool { return hooks.Of(&b.rights.c.opt).HasGate }

// mayReplace reports whether a version from the sender would currently take the name. isMissing means that
// the inbox has no entry with that name.
func (b *inbox) mayReplace(name string, isMissing bool) bool {
	isFree := (isMissing || b.pendingDeletion(name) != nil) && b.incoming.get(name) == nil
	return (isFree && b.rights.refusal(name) == nil) || b.maySupersede(name)
}

// askGate returns the gate's objection to a version of a file, if there is a gate.
func (b *inbox) askGate(ctx context.Context, name string, digest filemq.SHA256, isCommit bool) error {
	if !b.isGated() {
		return nil
	}
	c := b.rights.c
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	if err := c.awaitGate(ctx); err != nil {
		return err
	}
	arrival := b.rights.arrival(hooks.Arrival{File: hooks.File{SHA256: digest.String()}, IsCommit: isCommit, IsPublic: b.isPublic()})
	arrival.File.Group, arrival.File.Name = splitPath(name)
	policy := c.guard.Policy()
	if err := c.gate.Admit(ctx, arrival); err != nil {
		if errors.Is(err, access.ErrDenied) {
			b.rights.noteRefusal(policy)
		}
		return fmt.Errorf("content: %w", err)
	}
	return nil
}

// arrival completes an arrival with its sender.
func (r *rights) arrival(a hooks.Arrival) *hooks.Arrival {
	a.Peer = r.peer.ID
	a.PeerName = r.peer.Name
	a.Key = r.key
	a.Groups = r.peer.Groups
	a.Publication = r.publication
	return &a
}

func (c *Content) awaitGate(ctx context.Context) error {
	if clock.IsClosed(c.gate.isSet) {
		return nil
	}
	select {
	case <-c.gate.isSet:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-c.ctx.Done():
		return ErrClosed
	}
}

// consumed returns the sender's files that were installed and then removed. They need no new transfer.
func (b *inbox) consumed(ctx context.Context) (entries []filemq.Entry) {
	if !b.isGated() {
		return nil
	}
	names := []string{b.offered}
	if b.offered == "" {
		names = b.senders.Names(b.groupDir)
	}
	for _, name := range names {
		r := b.senders.Get(name)
		path, ok := b.localName(r.Name)
		if !ok || !b.owns(r.Name) || !b.isConsumed(ctx, r) {
			continue
		}
		b.rights.consumed.Store(r.Name, true)
		if b.isConsumed(ctx, r) { // a request for the file may have come too early to see the mark
			entries = append(entries, filemq.Entry{Path: path, SHA256: r.Digest()})
		}
	}
	return entries
}

func (b *inbox) isConsumed(ctx context.Context, r fileguard.Receipt) bool {
	return b.isInstalled(ctx, r) && b.senders.Missing(r.Name)
}

func (b *inbox) isInstalled(ctx context.Context, r fileguard.Receipt) bool {
	c := b.rights.c
	if !b.isGated() || c.awaitGate(ctx) != nil {
		return false
	}
	isInstalled, _ := c.gate.Outcome(receiptOf(r).File)
	return isInstalled
}

// isDelivered is like has, but also accepts a file that was consumed. The inbox must be that of an offer.
func (b *inbox) isDelivered(ctx context.Context, want *filemq.Entry) bool {
	isWanted := func(e filemq.Entry) bool { return e.SHA256 == want.SHA256 }
	return b.has(ctx, b.offered, want) || slices.ContainsFunc(b.consumed(ctx), isWanted)
}

// stopEarly stops the sender's download of a file whose digest was not known when it began.
func (b *inbox) stopEarly(name string) {
	if a := b.incoming.get(name); a != nil && a.in.sender == b.sender && a.isEarly() {
		a.stop(errNotWanted)
	}
}
