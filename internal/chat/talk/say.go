package talk

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// Errors of sending.
var (
	// ErrAlone means that nobody would ever see a message: nobody else is in the room, and this chat
	// has no history.
	ErrAlone = errors.New("nobody else is in the room")
	// ErrTooLong means that a text has more than MaxText bytes.
	ErrTooLong = fmt.Errorf("messages are limited to %d bytes: send a longer text as a file", MaxText)
)

// Say sends a message to a room. It blocks only while a peer's queue is full.
func (s *Seat) Say(ctx context.Context, room, text string) error {
	if err := checkText(text); err != nil {
		return err
	}
	return errorOf(s.say(ctx, record{Room: room, Text: text}))
}

func errorOf(_ *entry, err error) error { return err }

func checkText(text string) error {
	switch {
	case len(text) > MaxText:
		return ErrTooLong
	case !utf8.ValidString(text):
		return errors.New("the text is not UTF-8")
	}
	return nil
}

// SayRaw is like Say for piped input. Text that is too long for a message, or is not UTF-8, is shouted to
// the online peers as plain text and is not stored. raw reports that case.
func (c *Chat) SayRaw(ctx context.Context, room, text string) (raw bool, err error) {
	if hasRecord([]byte(text)) {
		return false, errorOf(c.host.say(ctx, record{Room: room, Text: text}))
	}
	if len(c.node.PeersByGroup(room)) == 0 {
		return true, ErrAlone
	}
	return true, c.sender().Send(ctx, room, len(text), func(ctx context.Context, to Selection) error {
		c.addressRoom(room, to)
		return c.sender().Shout(ctx, to, room, []byte(text))
	})
}

// addressRoom reports the selected members of a room to Options.OnSend.
func (c *Chat) addressRoom(room string, to Selection) {
	for _, p := range c.sender().Members(room, to) {
		c.onSend(p.ID, c.isChat(p.Headers))
	}
}

// say sends a record to its room. It returns the entry if the room has it, even if a peer has missed it.
func (s *Seat) say(ctx context.Context, r record) (*entry, error) {
	c := s.chat
	e, err := s.compose(r)
	if err != nil {
		return nil, err
	}
	if !s.ReachesPrograms() {
		c.noticeWithheld(r.Room)
	}
	var added *entry // set by the first call of the function; further calls are for late members
	err = c.sender().Send(ctx, e.Room, entrySize+len(r.Text), func(ctx context.Context, to Selection) error {
		if added != nil && c.isDeleted(e) {
			return nil
		}
		members := c.sender().Members(e.Room, to)
		if err := c.shoutPlainCopy(ctx, e, to); err != nil {
			return err
		}
		if added == nil {
			c.addOwn(e)
			added = e
		}
		err := c.pushRecord(ctx, &e.Record, to)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.noteSent(e, members)
		return err
	})
	return added, err
}

// isDeleted reports whether a room message has been deleted.
func (c *Chat) isDeleted(e *entry) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.room(e.Room).DeletionOf(&e.Record) != nil
}

// addOwn stores and emits a local seat's room message.
func (c *Chat) addOwn(e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.room(e.Room).Get(e.ID) == nil {
		c.addEntry(e)
	}
	if e.File != (File{}) {
		c.addOffer(e.Record)
	}
	c.emitMessage(Said, e)
}

// hasPlainCopy reports whether a local seat's room message is also shouted, for programs.
func (c *Chat) hasPlainCopy(e *entry) bool {
	author := Seat{chat: c, guest: e.From.Guest, isDevice: e.IsFromDevice()}
	isHostsFile := e.File != File{} && e.From.Guest == "" // programs get those from package content
	return author.ReachesPrograms() && !isHostsFile
}

// shoutPlainCopy begins to send a room message, which pushRecord completes.
func (c *Chat) shoutPlainCopy(ctx context.Context, e *entry, to Selection) error {
	c.addressRoom(e.Room, to)
	if !c.hasPlainCopy(e) {
		return nil
	}
	return c.sender().Shout(ctx, to, e.Room, plainText(&e.Record))
}

// compose fills in the author, times and signature of a record, and returns its entry.
func (s *Seat) compose(r record) (*entry, error) {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := s.checkSeated(); err != nil {
		return nil, err
	}
	if r.To == (Address{}) {
		if err := c.checkAudience(&r); err != nil {
			return nil, err
		}
		r.Ephemeral = c.mode == Private
	}
	self := s.who()
	r.From = self.Address
	r.Name = self.Name
	r.Host = self.Host
	if s.isDevice {
		r.Host = self.Name // see IsFromDevice
	}
	r.Time = cmp.Or(r.Time, c.now().UnixMilli()) // already set for the records of a batch
	r.Order = c.room(r.Room).TakeOrder(c.now())
	r.Sign(c.signer)
	e := c.history.NewEntry(r, 0)
	if r.Room == Whispers {
		e.SortKey = r.Order
	}
	e.SetAuthor(self)
	e.Outgoing = true
	e.Deletable = true
	if r.Room != Whispers {
		c.setMarks(e, c.expectedReach(e))
	}
	return e, nil
}

// checkAudience returns an error if nobody could ever see a record in its room. An inbox that joins later still
// gets a file. The caller must hold mu.
func (c *Chat) checkAudience(r *record) error {
	if err := c.checkJoined(r.Room); err != nil {
		return err
	}
	reachesLatecomers := c.hasHistory() || r.File != File{}
	if !reachesLatecomers && len(c.guests) == 0 && len(c.node.PeersByGroup(r.Room)) == 0 {
		return ErrAlone
	}
	return nil
}

// checkJoined returns an error unless the chat is in a room. The caller must hold mu.
func (c *Chat) checkJoined(room string) error {
	if !slices.Contains(c.joined, room) {
		return fmt.Errorf("this chat is not in the room %s", room)
	}
	return nil
}

// pushRecord sends a record to the selected chats in its room. It is not an error if a chat has announced a
// limit that the record exceeds, because that chat could otherwise cut every batch short for the whole room.
func (c *Chat) pushRecord(ctx context.Context, r *record, to Selection) error {
	frames := packet{Record: r}.frames()
	var errs []error
	for _, p := range c.sender().Members(r.Room, to) {
		if !c.isChat(p.Headers) {
			continue
		}
		switch err := c.send(ctx, p.ID, frames); {
		case errors.Is(err, zyre.ErrTooLarge):
			c.noticeTooLarge(p)
		case err != nil:
			errs = append(errs, fmt.Errorf("sent to the others, but not to %s: %w", p.Name, err))
		}
	}
	return errors.Join(errs...)
}

func (c *Chat) noticeTooLarge(p zyre.Peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noticeOnce(p.ID.String(), "%s misses messages, because their node's limit on the message size is too low.", QuoteName(model.ValidName(p.Name)))
}

// receiveRecord handles a live record. A chat may send its own messages and its records of plain text.
// Anything else must arrive through a sync, which marks it as relayed. The caller must hold mu.
func (c *Chat) receiveRecord(p *peer, r record) {
	isFromAuthor := r.IsWrittenBy(p.ID)
	isPlainRecord := r.Occurrence > 0 && c.hasHistory()
	isAllowed := isFromAuthor || isPlainRecord
	if !isAllowed || r.Check() != nil || !slices.Contains(c.joined, r.Room) {
		return
	}
	e, isNew := c.merge(p, r, 0)
	isUnseen := isNew || e.Unannounced // a running sync may have overtaken the packet
	switch {
	case isFromAuthor && isUnseen:
		e.Unannounced = false
		c.emitMessage(Said, e)
	case isNew:
		c.emitRecalled(r.Room, []*entry{e})
		c.emit(Event{Kind: Merged, Room: r.Room})
	}
}

// merge adds a record from p to its room, and reports whether it is new to the seats. It also returns
// an entry if the limits reject the record. The caller must hold mu.
func (c *Chat) merge(p *peer, r record, age time.Duration) (e *entry, isNew bool) {
	isFromAuthor := r.IsWrittenBy(p.ID)
	e = c.history.NewEntry(r, age)
	if r.IsDeletion() {
		c.applyDeletion(e)
		return e, false
	}
	if deletion := c.room(r.Room).DeletionOf(&r); deletion != nil {
		deletion.Matched = true
		return e, false
	}
	if known := c.room(r.Room).Get(e.ID); known != nil {
		if known.Provisional {
			known.Provisional = false // both chats received the shout in the same millisecond
			c.history.Update(known)
		}
		if isFromAuthor {
			c.confirm(known, p.Who())
		}
		return known, false
	}
	if isFromAuthor {
		e.SetAuthor(p.Who())
	}
	c.recognizeOwn(e)
	wasSeen := c.history.AdoptDuplicate(e)
	c.expectKeptFile(e)
	c.addEntry(e)
	// If the author was already connected when it shouted, this chat will receive the shout too.
	author := c.peers[r.From.Node]
	isShoutInFlight := r.Occurrence > 0 && author != nil && author.enteredAt <= e.LocalTime
	switch {
	case wasSeen:
		c.emit(Event{Kind: Merged, Room: r.Room})
	case isShoutInFlight:
		c.room(r.Room).ExpectShout(e)
	}
	return e, !wasSeen
}

// recognizeOwn marks a fetched message that has this chat's ID and signature as written here. That happens after
// a backup was restored. The caller must hold mu.
func (c *Chat) recognizeOwn(e *entry) {
	isClaimed := c.signer != nil && e.IsWrittenBy(c.node.ID()) && ed25519.PublicKey(e.Signer).Equal(c.signer.Public())
	if isClaimed && e.HasValidSignature() {
		e.SetAuthor(c.host.who())
		e.Outgoing = true
		e.Deletable = true
		e.Unread = e.From.Guest != ""
	}
}

// confirm records that a relayed entry has now also arrived from its author. The caller must hold mu.
func (c *Chat) confirm(e *entry, author Who) {
	if e.FromAuthor {
		return
	}
	e.SetAuthor(author)
	c.history.Update(e)
	c.emitMessage(Changed, e)
}
