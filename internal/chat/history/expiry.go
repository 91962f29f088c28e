package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// Package retention decides every lifetime. This file describes entries to it, and carries out its decisions.

// Readers describes who can still read the store. What nobody can read does not stay as long.
type Readers struct {
	Rooms  []string // the rooms that the chat is in
	Guests []string // the IDs of the guests who have a seat
}

// canRead reports whether the host or a guest with a seat can read a whisper.
func (r Readers) canRead(e *Entry) bool { return e.isFor("") || slices.ContainsFunc(r.Guests, e.isFor) }

// isFor reports whether a local guest, or the host for "", has written or received a whisper.
func (e *Entry) isFor(guest string) bool {
	return (e.Outgoing && e.From.Guest == guest) || (e.Incoming && e.To.Guest == guest)
}

// Kind returns the kind of an entry for the policy.
func (e *Entry) Kind() retention.Kind {
	switch {
	case e.IsDeletion():
		return retention.Deletion
	case e.IsNote():
		return retention.Note
	}
	return retention.Message
}

// Delivery returns how far the delivery of this copy of a whisper has progressed.
func (e *Entry) Delivery() retention.Delivery {
	isOpen := e.State != model.Failed && (e.State == model.Held || e.FilePending)
	switch {
	case e.State == model.Waiting:
		return retention.Queued
	case isOpen && e.Outgoing:
		return retention.Unconfirmed
	case isOpen, e.OwesReceipt:
		return retention.Receiving
	}
	return retention.Settled
}

// Item describes an entry to the policy.
func (h *Store) Item(e *Entry, p retention.Policy, readers Readers) retention.Item {
	r := h.Room(e.Room)
	it := retention.Item{
		Kind:        e.Kind(),
		Delivery:    e.Delivery(),
		Since:       time.UnixMilli(max(e.LocalTime, e.FailedAt)),
		RoomAge:     time.Duration(r.NextOrder(p.Trusted)-e.SortKey) * time.Microsecond,
		IsLeft:      e.Room != model.Whispers && !slices.Contains(readers.Rooms, e.Room),
		IsEphemeral: !e.IsShared(),
		IsOrphan:    e.Disowned && !readers.canRead(e),
	}
	if n := len(r.entries); n > 0 {
		it.Behind = time.Duration(r.entries[n-1].SortKey-e.SortKey) * time.Microsecond
	}
	// The author of a private conversation sees one copy, which must stay for as long as any is on its way.
	if e.With != nil && e.Outgoing && !e.isArchived {
		for _, other := range r.entries[r.firstFrom(e.SortKey):r.firstFrom(e.SortKey+1)] {
			if other.FirstID == e.FirstID {
				it.Delivery = max(it.Delivery, other.Delivery())
			}
		}
	}
	return it
}

// Wants reports whether a record from a peer's history, which was written age ago, is neither expired nor archived.
func (h *Store) Wants(r model.Record, age time.Duration) bool {
	p := h.Policy()
	written := p.Now.UnixMilli() - age.Milliseconds()
	e := &Entry{ID: r.ID(), Record: r, SortKey: h.Room(r.Room).sortKey(r.Order, written, p.Now), LocalTime: written}
	fate := p.Fate(h.Item(e, p, Readers{Rooms: []string{r.Room}}))
	// A room that the chat has left and joined again has recent messages in the archive.
	isArchived := h.archive.byID[e.archiveID()] != nil
	return !isArchived && (fate == retention.Stay || fate == retention.Last)
}

// Expiring returns the number of messages that a setting would delete now.
func (h *Store) Expiring(keep time.Duration, readers Readers) (count int) {
	now := h.now()
	p := retention.Policy{Keep: keep, Now: now, Trusted: now}
	countIf := func(e *Entry, isLost bool) {
		isExtraCopy := e.Outgoing && e.To != e.FirstRecipient()
		if isLost && !e.IsDeletion() && !isExtraCopy && h.IsShown(e) {
			count++
		}
	}
	for _, r := range h.rooms {
		for _, e := range r.entries {
			countIf(e, p.Fate(h.Item(e, p, readers)) == retention.Erase)
		}
	}
	for e := range h.archive.all() {
		countIf(e, !p.Keeps(h.Item(e, p, readers)))
	}
	return count
}

// CleanUp archives or drops the messages whose time is up, and enforces the limits of the archive.
func (h *Store) CleanUp(readers Readers) Effects {
	h.runClock.follow(h.now())
	if h.expire(readers) && h.files != nil {
		h.files.rewrite = true // appending would leave the expired texts on disk
	}
	h.limitArchive()
	clock.Wake(h.saveDue)
	return h.takeEffects()
}

// expire archives or drops the messages that have left the recent history, and reports whether there were any.
// It also drops archived messages that the setting no longer keeps.
func (h *Store) expire(readers Readers) (changed bool) {
	p := h.Policy()
	if h.keep.Skipped != 0 {
		h.noticeSkippedClock(readers)
	}
	h.dropArchived(func(e *Entry) bool { return !p.Keeps(h.Item(e, p, readers)) })
	for name, r := range h.rooms {
		if h.expireRoom(r, p, readers) {
			changed = true
			h.effects.Changed = append(h.effects.Changed, name)
		}
		if len(r.entries) == 0 && !slices.Contains(readers.Rooms, name) {
			delete(h.rooms, name)
		}
	}
	h.CopyToArchive(readers)
	return changed
}

// expireRoom is like expire for the recent history of one room.
func (h *Store) expireRoom(r *Room, p retention.Policy, readers Readers) (changed bool) {
	var kept, erased, lasting []*Entry
	for _, e := range r.entries {
		switch fate := p.Fate(h.Item(e, p, readers)); {
		case fate == retention.Last:
			lasting = append(lasting, e)
		case fate == retention.GiveUp && e.Delivery() == retention.Unconfirmed:
			h.effects.Overdue = append(h.effects.Overdue, e)
		case fate == retention.Archive && !r.isForged(e): // a forgery would use up the share of the key that it names
			kept = append(kept, e)
		case fate == retention.Archive, fate == retention.Erase:
			erased = append(erased, e)
		}
	}
	erased = append(erased, h.surplusDeletions(lasting)...)
	if len(kept)+len(erased) == 0 {
		return false
	}
	last := r.entries[len(r.entries)-1]
	for _, e := range slices.SortedFunc(slices.Values(slices.Concat(kept, erased)), (*Entry).Compare) { // the fastest order
		r.drop(e)
	}
	if r.byID[last.ID] == nil && last.SortKey > r.peerTime.order {
		r.peerTime = last.sample() // the time of the room must not go back
	}
	for _, e := range erased {
		e.leaveSegment()
	}
	h.effects.Dropped = append(h.effects.Dropped, erased...)
	h.archive.add(kept)
	return true
}

// surplusDeletions returns those of a room's old deletions that exceed their limit.
func (h *Store) surplusDeletions(lasting []*Entry) []*Entry {
	if len(lasting) <= h.maxOldDeletions {
		return nil
	}
	slices.SortStableFunc(lasting, func(a, b *Entry) int { return cmp.Compare(a.ArrivedAt, b.ArrivedAt) })
	return toEvict(lasting, h.maxOldDeletions, func(*Entry) int { return 1 })
}

// isForged reports whether an entry of the room has a signature that is unchecked and wrong.
func (r *Room) isForged(e *Entry) bool {
	return r.quotas[e.QuotaKey()].unverified[e] && !e.HasValidSignature()
}

// Disown gives up the whispers and notes that nobody can read now that a guest has been removed from readers. The
// absence of a guest from readers does not prove a removal, because the list of guests may have been lost.
func (h *Store) Disown(guest string, readers Readers) Effects {
	isOrphan := func(e *Entry) bool { return e.Room == model.Whispers && e.isFor(guest) && !readers.canRead(e) }
	for _, e := range h.Room(model.Whispers).entries {
		if isOrphan(e) {
			e.Disowned = true
			h.Update(e)
		}
	}
	h.dropArchived(isOrphan)
	clock.Wake(h.saveDue)
	return h.takeEffects()
}

// GuestsWithKept returns the IDs of the guests who can read a note or a whisper that belongs in the archive.
func (h *Store) GuestsWithKept(readers Readers) map[string]bool {
	owners := map[string]bool{}
	if len(readers.Guests) == 0 {
		return owners
	}
	p := h.Policy()
	for e := range h.AllWhispers() {
		for _, guest := range []string{e.From.Guest, e.To.Guest} {
			if guest != "" && !owners[guest] && e.isFor(guest) && p.Keeps(h.Item(e, p, readers)) {
				owners[guest] = true
			}
		}
	}
	return owners
}
