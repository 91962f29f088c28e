package talk

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// A deletion is a record without content that takes the place of a message: it has the same audience, author
// and order. It is therefore stored, synchronized and limited like that message. No seat sees it.

// DeletionCaveat tells a user who deletes a message which copies remain.
const DeletionCaveat = "Other programs and saved files keep their copy."

// ErrNotErased means that Delete succeeded, except that it could not write to the disk.
var ErrNotErased = errors.New("the message was removed from the conversation, but stays on this chat's disk until saving works again")

// checkDeletable returns an error unless the seat may delete an entry that it sees. The caller must hold mu.
func (s *Seat) checkDeletable(e *entry) error {
	isHostOfAuthor := e.Outgoing && s == s.chat.host
	switch {
	case !s.wrote(e) && !isHostOfAuthor:
		return errors.New("only its author, or the host of a guest, can delete a message")
	case e.IsNote(), s.chat.isAllWaiting(e):
		return nil
	case len(e.Signer) == 0:
		return errors.New("the message is not signed, because this chat runs as a script: use --state DIR to be able to delete messages")
	case !s.chat.canSignDeletion(e):
		return errors.New("the message was written under another identity, or before this chat could delete messages")
	}
	return nil
}

// isAllWaiting reports whether a whisper is waiting for all its recipients. The caller must hold mu.
func (c *Chat) isAllWaiting(e *entry) bool {
	return !slices.ContainsFunc(copiesOf(c.history, e), func(other *entry) bool { return other.State != Waiting })
}

func (c *Chat) canSignDeletion(e *entry) bool {
	return e.Deletable && c.signer != nil && ed25519.PublicKey(e.Signer).Equal(c.signer.Public())
}

// Delete deletes messages here and in all other chats, and cancels those that are waiting. If the seat may not
// delete one of them, it deletes none. On success, their text is no longer on this chat's disk.
func (s *Seat) Delete(ctx context.Context, ids ...string) error {
	c := s.chat
	entries, err := s.beginDeletion(ids)
	if err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx) // a closed page must not leave the deletion half done
	var forRooms []*entry
	for _, e := range entries {
		if deletion := c.deleteOwn(ctx, e); deletion != nil && e.Room != Whispers {
			forRooms = append(forRooms, deletion)
		}
	}
	saveErr := c.Save()
	ctx, stop := context.WithTimeout(ctx, sendTimeout)
	defer stop()
	for _, deletion := range forRooms {
		c.addressRoom(deletion.Room, nil)
		_ = c.pushRecord(ctx, &deletion.Record, nil) // a chat that misses it fetches it later
	}
	if saveErr != nil { // the host has a notice with the cause, whose paths guests must not see
		return ErrNotErased
	}
	return nil
}

// beginDeletion returns the entries of messages that the seat may delete, and stops their delivery.
func (s *Seat) beginDeletion(ids []string) (entries []*entry, _ error) {
	c := s.chat
	if len(ids) > MaxBatch {
		return nil, fmt.Errorf("at most %d messages can be deleted at a time", MaxBatch)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := s.checkSeated(); err != nil {
		return nil, err
	}
	for _, id := range unique(ids) {
		e := s.entry(id)
		if e == nil {
			return nil, errors.New("there is no such message: it may have been deleted already")
		}
		if err := s.checkDeletable(e); err != nil {
			return nil, err
		}
		entries = append(entries, copiesOf(c.history, e)...)
	}
	for _, e := range entries {
		c.outbox.Cancel(e, outbox.ErrDeleted)
		if e.Letter != "" {
			c.outbox.EraseLater(e.Letter)
			c.profileChanged()
		}
	}
	return entries, nil
}

// deleteOwn replaces a local seat's entry with its deletion, and returns that, or nil if no other chat needs
// one. It queues the deletion of a whisper even if that was waiting, because only the response may have been lost.
func (c *Chat) deleteOwn(ctx context.Context, e *entry) *entry {
	c.mu.Lock()
	if e.Incoming || e.State == Sent || !c.canSignDeletion(e) {
		c.erase(e)
		c.mu.Unlock()
		return nil
	}
	r := record{Room: e.Room, To: e.To, From: e.From, Order: e.Order, Ephemeral: e.Ephemeral, Deletes: e.ID}
	r.Sign(c.signer)
	deletion := c.history.NewEntry(r, 0)
	deletion.Outgoing = true
	deletion.Receiver = e.Receiver
	if e.Room == Whispers {
		deletion.State = Waiting
	}
	life := retention.Wait(retention.Deletion, true)
	c.mu.Unlock()
	if e.Room == Whispers {
		c.postLetter(ctx, deletion, life)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.applyDeletion(deletion) && e.Room == Whispers {
		c.trackWhisper(deletion, life)
	}
	return deletion
}

// applyDeletion stores a verified deletion, erases its message, and reports whether the deletion is new. The
// caller must hold mu.
func (c *Chat) applyDeletion(deletion *entry) bool {
	if c.room(deletion.Room).Get(deletion.ID) != nil {
		return false
	}
	if e := c.history.MatchDeletion(deletion); e != nil {
		c.erase(e)
	}
	c.addEntry(deletion)
	return true
}

// erase removes a message, and schedules its removal from the disk. The caller must hold mu.
func (c *Chat) erase(e *entry) {
	if !c.history.Holds(e) {
		return
	}
	c.emitMessage(Deleted, e)
	c.history.Erase(e)
	c.dropAttachment(e)
}

// Latest returns the latest message by an author at this chat that contains all the words in its text or file
// name, ignoring case but not accents, and preferring whole words. Without words, it returns the author's latest
// message if that is a waiting whisper, and otherwise the latest one in a room. There are several
// results if one command has sent them: a whisper to each machine of a member or, without words, a batch.
// A Reference in place of the words selects that message, with its batch.
func (s *Seat) Latest(author Address, room, words string) (found []Message) {
	entries := s.writtenBy(author)
	wanted := strings.Fields(model.Fold(words))
	last := referredTo(entries, words)
	switch {
	case last != nil:
		wanted = nil
	case len(wanted) > 0:
		entries = withWords(entries, wanted)
	case !s.endsWithWaiting(entries):
		entries = slices.DeleteFunc(entries, func(e *entry) bool { return room == Whispers || e.Room != room })
	}
	if len(entries) == 0 {
		return nil
	}
	last = cmp.Or(last, slices.MaxFunc(entries, history.CompareAcrossRooms))
	batch := last.Batch().ID
	for _, e := range entries {
		isInBatch := len(wanted) == 0 && batch != "" && e.Batch().ID == batch
		if e == last || isInBatch || isForOtherMachine(e, last) {
			found = s.appendIfShown(found, e)
		}
	}
	return found
}

// referenceDigits is the length of the part of an ID in a Reference.
const referenceDigits = 8

// Reference returns a short name for a message, which Latest accepts.
func (m Message) Reference() string { return "#" + m.ID[:referenceDigits] }

// referredTo returns the one of a local author's entries that has a Reference, or nil.
func referredTo(entries []*entry, reference string) *entry {
	digits, ok := strings.CutPrefix(reference, "#")
	if !ok || !model.IsHex(digits, referenceDigits) {
		return nil
	}
	for _, e := range entries {
		if strings.HasPrefix(e.ID.String(), digits) {
			return e
		}
	}
	return nil
}

// WhisperAfter returns the latest whisper or note of an author at this chat, if it is newer than a room's message.
func (s *Seat) WhisperAfter(author Address, m Message) (_ Message, ok bool) {
	whispers := slices.DeleteFunc(s.writtenBy(author), func(e *entry) bool { return e.Room != Whispers })
	if len(whispers) == 0 || m.Room == Whispers {
		return Message{}, false
	}
	last := slices.MaxFunc(whispers, history.CompareAcrossRooms)
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	if e := s.entry(m.ID); e != nil && history.CompareAcrossRooms(last, e) < 0 {
		return Message{}, false
	}
	return s.view(last), true
}

// writtenBy returns the messages of an author at this chat that the seat sees.
func (s *Seat) writtenBy(author Address) []*entry {
	return slices.DeleteFunc(slices.Concat(s.searchable()...), func(e *entry) bool {
		return !e.Outgoing || e.From.Guest != author.Guest || e.IsDeletion()
	})
}

// endsWithWaiting reports whether the latest of the entries is a whisper that is waiting for a recipient.
func (s *Seat) endsWithWaiting(entries []*entry) bool {
	if len(entries) == 0 {
		return false
	}
	last := slices.MaxFunc(entries, history.CompareAcrossRooms)
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	isWaiting := func(e *entry) bool { return e.State == Waiting || e.State == Held }
	isWaitingElsewhere := func(e *entry) bool { return isWaiting(e) && isForOtherMachine(e, last) }
	return slices.ContainsFunc(copiesOf(s.chat.history, last), isWaiting) || slices.ContainsFunc(entries, isWaitingElsewhere)
}

// withWords returns the entries that contain all the folded words or, if none does, those that contain them
// inside longer words.
func withWords(entries []*entry, words []string) []*entry {
	var whole, partial []*entry
	wanted := splitWords(strings.Join(words, " "))
	for _, e := range entries {
		text := model.Fold(cmp.Or(e.File.Name, e.Text)) // the caption of a batch is not the user's text
		if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) }) {
			continue
		}
		present := splitWords(text)
		if slices.ContainsFunc(wanted, func(word string) bool { return !slices.Contains(present, word) }) {
			partial = append(partial, e)
		} else {
			whole = append(whole, e)
		}
	}
	if len(whole) == 0 {
		return partial
	}
	return whole
}

func splitWords(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) })
}

// isForOtherMachine reports whether e is the same whisper as later, sent to another node of the same member.
func isForOtherMachine(e, later *entry) bool {
	isToMember := func(e *entry) bool { return e.With == nil && e.To.Guest == "" && e.Receiver.Member != "" }
	isSameMember := isToMember(e) && isToMember(later) && e.Receiver.Member == later.Receiver.Member
	isSameContent := e.Text == later.Text && e.File == later.File
	return isSameMember && isSameContent && e.To != later.To && later.LocalTime-e.LocalTime < history.ClockTolerance.Milliseconds()
}
