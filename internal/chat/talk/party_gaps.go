package talk

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// answered returns the latest message of each member that the seat has received in a private conversation since
// it last wrote there. An author's whispers arrive in order, so the latest stands for all of them.
func (s *Seat) answered(all []participant) (latest []*entry) {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	isSamePerson := func(a, b participant) bool { return a.Address == b.Address && a.Key == b.Key }
	for _, e := range slices.Backward(c.room(Whispers).Entries()) {
		if !slices.EqualFunc(e.With, all, isSamePerson) || !s.sees(e) {
			continue
		}
		if s.wrote(e) {
			break
		}
		if !slices.ContainsFunc(latest, func(other *entry) bool { return other.From == e.From }) {
			latest = append(latest, e)
		}
	}
	return latest
}

// referencesFor returns references to the answered messages for one copy of a reply. It omits those that the
// receiver's own chat has written.
func referencesFor(reply *entry, answered []*entry) (references []reference) {
	for _, e := range answered {
		if e.From.Node != reply.To.Node {
			theirs := e.Record
			theirs.To = reply.To
			references = append(references, reference{ID: theirs.ID(), From: e.From, Age: reply.LocalTime - e.LocalTime})
		}
	}
	return references
}

// unresolved returns the references of an incoming whisper whose messages have neither arrived nor been deleted. It
// keeps one for each member at another chat, and ignores those so old that this chat may have dropped the message.
// The caller must hold mu.
func (c *Chat) unresolved(e *entry, references []reference) (missing []reference) {
	whispers := c.room(Whispers)
	maxAge := c.history.Policy().Recent() - time.UnixMilli(e.LocalTime).Sub(e.ShownTime())
	for _, ref := range references[:min(len(references), MaxRecipients)] {
		_, isMember := model.FindParticipant(e.With, ref.From)
		hasArrived := whispers.Get(ref.ID) != nil || slices.Contains(c.recentWhispers, ref.ID)
		isRepeated := slices.ContainsFunc(missing, func(other reference) bool { return other.From == ref.From })
		isPlausible := isMember && ref.From.Node != e.To.Node && !isRepeated
		if isPlausible && !hasArrived && ref.Age < maxAge.Milliseconds() {
			missing = append(missing, ref)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	for _, other := range whispers.Entries() {
		if other.IsDeletion() {
			missing = slices.DeleteFunc(missing, other.Resolves)
		}
	}
	return missing
}

// fillGaps updates the replies that were missing a whisper, after it or its deletion has arrived. The caller must
// hold mu.
func (c *Chat) fillGaps(arrived *entry) {
	if arrived.With == nil && !arrived.IsDeletion() {
		return
	}
	for _, e := range c.room(Whispers).Entries() {
		if e.Incoming && slices.ContainsFunc(e.After, arrived.Resolves) {
			e.After = slices.DeleteFunc(slices.Clone(e.After), arrived.Resolves)
			c.history.Update(e)
			c.emit(Event{Kind: Merged, Room: Whispers})
		}
	}
}
