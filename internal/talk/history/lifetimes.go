package history

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/model"
)

// transientLifetime is how long a whisper waits for a chat without a persistent ID.
const transientLifetime = time.Hour

// DeliveryLifetime returns how long a new whisper or deletion waits for its receiver. isPersistent means that the
// receiver keeps its ID across restarts. It reads nothing that changes, so it needs no lock.
func (h *Store) DeliveryLifetime(isPersistent bool) time.Duration {
	if isPersistent {
		return retention
	}
	return transientLifetime
}

// RemainingDelivery returns how much longer a whisper of an earlier run waits for its receiver.
func (h *Store) RemainingDelivery(e *Entry) time.Duration {
	return min(retention, retention-h.now().Sub(time.UnixMilli(e.LocalTime)))
}

// AbsenceLimit returns how long an offline contact or guest is remembered, which is as long as a whisper can wait.
func (h *Store) AbsenceLimit() time.Duration { return retention }

// GapLimit returns how much older than an incoming reply a message can be that the store would still contain.
func (h *Store) GapLimit(reply *Entry) time.Duration {
	return min(h.keep.Keep, retention) - time.UnixMilli(reply.LocalTime).Sub(reply.ShownTime())
}

// KeepsLongerThanPeers reports whether an entry stays here longer than its author may keep it, so that its
// attachment cannot be downloaded again.
func (h *Store) KeepsLongerThanPeers(e *Entry) bool { return h.keep.Keep > retention && e.IsShared() }

// UsesArchive reports whether the store keeps older messages, or has notes to keep.
func (h *Store) UsesArchive() bool { return h.keep.Keep > retention || len(h.archive.segments) > 0 }

// Wants reports whether a record from a peer's history, which was written age ago, is neither expired nor archived.
func (h *Store) Wants(r model.Record, age time.Duration) bool {
	room := h.Room(r.Room)
	now := h.now()
	written := now.UnixMilli() - age.Milliseconds()
	e := &Entry{ID: r.ID(), Record: r, SortKey: room.sortKey(r.Order, written, now), LocalTime: written}
	hasExpired := room.hasExpired(e, now) && !e.isLastingDeletion(now)
	// A room that the chat has left and joined again has recent messages in the archive.
	isArchived := h.archive.byID[e.archiveID()] != nil
	return !hasExpired && !isArchived && !h.currentRule(Readers{}).endsEarly(e)
}
