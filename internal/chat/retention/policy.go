// Package retention decides how long a chat stores everything: messages, notes, deletions, deliveries,
// attachments and the seats of guests. The rules are the same for the host and for guests. The package is pure:
// package talk describes what it stores, and applies the result.
//
// Nothing that is kept depends on something that expires sooner:
//
//   - A deletion never expires, because another chat may keep its message forever. Only the number of deletions
//     is limited ([Evict]).
//   - A failed delivery is stored from the time of the failure, so that its author can see it.
//   - A chat that archives messages downloads their attachments before the senders erase them ([FileBudget]).
//   - A guest keeps their seat for as long as the chat keeps anything that they can read only from that seat.
package retention

import (
	"math"
	"time"
)

const (
	// Days is Window in days.
	Days = 30
	// Window is how long chats exchange a message, and the default of Policy.Keep.
	Window = Days * 24 * time.Hour
	// Forever is the value of Policy.Keep that never expires a message.
	Forever time.Duration = math.MaxInt64

	// transientWait is how long a whisper waits for a chat without a persistent ID.
	transientWait = time.Hour
)

// unsetClock is a time in 1990. Earlier ones come from a machine that did not know the date.
var unsetClock = time.Unix(20*365*24*60*60, 0)

// Kind is the kind of an Item.
type Kind int

// The kinds of items.
const (
	Message Kind = iota
	Note
	Deletion
)

// Delivery is how far the delivery of a private Item has progressed.
type Delivery int

// The states of a delivery.
const (
	Settled     Delivery = iota // it was delivered or has failed, or the item belongs to a room
	Receiving                   // this chat has it, but still owes the sender a receipt, or lacks its file
	Unconfirmed                 // the recipient's chat has it, but has not confirmed its file, or that a guest got it
	Queued                      // this chat is still sending it: see Wait
)

// An Item describes something in the history of a chat.
type Item struct {
	Kind     Kind
	Delivery Delivery
	// Since is when it was written or, if its delivery has failed, when that happened, by the local clock.
	Since time.Time
	// Behind is its distance from the latest item of its room, and RoomAge from the present. Both are measured by
	// the logical clock of the room.
	Behind, RoomAge time.Duration

	IsLeft      bool // the chat has left its room
	IsEphemeral bool // its author has asked chats not to store it
	IsOrphan    bool // only guests who have been removed could read it
}

// A Fate is what happens to an Item of the recent history.
type Fate int

// The fates of an item.
const (
	Stay    Fate = iota // it remains in the recent history
	Last                // it is a deletion that remains beyond the Window, within MaxOldDeletions
	GiveUp              // its delivery fails now, and it remains
	Archive             // it moves to the archive
	Erase
)

// A Policy is the user's setting at one moment.
type Policy struct {
	Keep time.Duration // how long messages are stored
	Now  time.Time     // the local clock
	// Trusted is Now, or an earlier time while the clock may be wrong. Messages expire by it if Keep is not Window.
	Trusted time.Time
}

// Archives reports whether messages are kept beyond the Window.
func (p Policy) Archives() bool { return p.Keep > Window }

// Recent returns how long a message is certain to stay in the recent history.
func (p Policy) Recent() time.Duration { return min(p.Keep, Window) }

// Fate decides what happens to an item of the recent history.
func (p Policy) Fate(it Item) Fate {
	hasEnded := p.isBeyondWindow(it)
	endsEarly := p.Keep < Window && it.Delivery == Settled && p.isTooOld(it)
	switch {
	case it.Kind == Deletion && !it.IsEphemeral && hasEnded:
		return Last
	case it.Delivery == Queued:
		return Stay
	case it.Delivery == Unconfirmed && hasEnded:
		return GiveUp
	case !hasEnded && !endsEarly:
		return Stay
	case p.Keeps(it):
		return Archive
	}
	return Erase
}

// isBeyondWindow requires both the local clock and that of the room to have passed the Window, so that neither a
// wrong clock nor a peer's false order expires an item early. The clock of a room stops when the chat leaves it.
func (p Policy) isBeyondWindow(it Item) bool {
	return p.Now.Sub(it.Since) > Window && (it.IsLeft || it.Behind > Window)
}

// Keeps reports whether an item belongs in the archive, now or when it leaves the recent history.
func (p Policy) Keeps(it Item) bool {
	if it.Kind == Deletion || it.Delivery == Queued || it.IsEphemeral || it.IsOrphan {
		return false
	}
	return it.Kind == Note || (p.Archives() && !p.isTooOld(it))
}

// isTooOld reports whether an item is a message that is older than Keep.
func (p Policy) isTooOld(it Item) bool {
	if it.Kind != Message || p.Keep == Forever {
		return false
	}
	if it.Since.Before(unsetClock) && it.RoomAge <= p.Keep {
		return false
	}
	return p.Trusted.Sub(it.Since) > p.Keep
}

// IsShownToGuests reports whether a message of a room is young enough for guests. An idle room keeps older ones in
// its recent history. claimed is the author's timestamp, which counts too, because the local clock may have been
// behind when the message arrived.
func (p Policy) IsShownToGuests(it Item, claimed time.Time) bool {
	isRecent := func(t time.Time) bool { return p.Trusted.Sub(t) <= Window }
	isUndated := it.Since.Before(unsetClock) && claimed.Before(unsetClock)
	return isRecent(it.Since) || isUndated || (isRecent(claimed) && !claimed.After(p.Now))
}

// Remembers reports whether a chat still lists an offline person. ownsKept means that the person is its guest,
// and can read a note or a private message for which Keeps is true.
func (p Policy) Remembers(lastSeen time.Time, ownsKept bool) bool {
	return ownsKept || p.Now.Sub(lastSeen) <= Window
}

// Wait returns how long an item is queued for its recipient. isPersistent means that the recipient's chat keeps
// its ID across restarts.
func Wait(kind Kind, isPersistent bool) time.Duration {
	switch {
	case kind == Deletion:
		return Forever
	case isPersistent:
		return Window
	}
	return transientWait
}
