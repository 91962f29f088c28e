package talk

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// A Conversation is a room, a private conversation, or the whispers between a seat and one person. Exactly
// one exported field is set.
type Conversation struct {
	Room  string
	Party *Party
	With  Who // the seat's own user for notes

	isEarlier bool // these are whispers of an EarlierHistory
}

// Conversation returns the conversation that the message belongs to.
func (m Message) Conversation() Conversation {
	isEarlier := m.Earlier != ""
	switch {
	case m.Room != Whispers:
		return Conversation{Room: m.Room}
	case m.Party != nil:
		return Conversation{Party: m.Party, isEarlier: isEarlier}
	case m.Own:
		return Conversation{With: m.To, isEarlier: isEarlier}
	}
	return Conversation{With: m.From, isEarlier: isEarlier}
}

// Prefixes of a Conversation.ID.
const (
	roomPrefix    = "#"
	earlierPrefix = "~" // nobody in the present mesh can continue such a conversation, whatever ID they claim
)

// ID identifies the conversation, even after a restart.
func (v Conversation) ID() string {
	switch {
	case v.Room != Whispers:
		return roomPrefix + v.Room
	case v.isEarlier:
		return earlierPrefix + Conversation{Party: v.Party, With: v.With}.ID()
	case v.Party != nil:
		return model.ConversationOfParty(v.Party.ID)
	}
	return model.ConversationWith(v.With)
}

// Page returns the last n messages of a conversation that sort before end, oldest first. A nil end selects the
// latest messages, and a negative n selects all.
func (s *Seat) Page(v Conversation, end *Message, n int) (page []Message) {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	in := scopeOf(v.ID())
	if end == nil {
		page = s.before(in, model.MaxOrder+1, n)
	} else {
		ties := slices.DeleteFunc(s.newestBetween(in, end.Order, end.Order+1, -1), func(m Message) bool { return m.Compare(*end) >= 0 })
		page = append(s.before(in, end.Order, n), ties...)
	}
	if n < 0 {
		return page
	}
	return page[max(0, len(page)-n):]
}

// LastWhispers returns the last message of each of the seat's private conversations, the most recently used first.
func (s *Seat) LastWhispers() (last []Message) {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	for _, thread := range s.chat.history.Threads(s.guest) {
		found := s.newestBetween(scopeOf(thread.ID), 0, model.MaxOrder+1, 1)
		last = append(last, found[max(0, len(found)-1):]...)
	}
	slices.SortFunc(last, func(a, b Message) int { return b.Compare(a) })
	return last
}

// After returns the messages of a conversation whose Order is greater than order, oldest first.
func (s *Seat) After(v Conversation, order int64) []Message {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	return s.newestBetween(scopeOf(v.ID()), min(order, model.MaxOrder)+1, model.MaxOrder+1, -1)
}

// Write sends a message to a conversation, like Say or Whisper.
func (s *Seat) Write(ctx context.Context, v Conversation, text string) error {
	if err := checkText(text); err != nil {
		return err
	}
	return errorOf(s.sendTo(ctx, v, record{Text: text}))
}

// Post is like Write, but also saves the message and returns it. If it returns both a
// message and an error, the message is in the conversation, but is not saved or has missed a peer.
func (s *Seat) Post(ctx context.Context, v Conversation, text string) (Message, error) {
	if err := checkText(text); err != nil {
		return Message{}, err
	}
	return s.post(ctx, v, record{Text: text})
}

// PostFile is like Post for a complete upload.
func (s *Seat) PostFile(ctx context.Context, v Conversation, u *Upload) (m Message, err error) {
	err = s.sendBatch(ctx, v, []*Upload{u}, func(r record) (err error) {
		m, err = s.post(ctx, v, r)
		return err
	})
	return m, err
}

func (s *Seat) post(ctx context.Context, v Conversation, r record) (Message, error) {
	e, err := s.sendTo(ctx, v, r)
	if e == nil {
		return Message{}, err
	}
	if saveErr := s.chat.Save(); saveErr != nil {
		err = fmt.Errorf("the message is in the conversation, but is not saved: %w", saveErr)
	}
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	return s.view(e), err
}

func (s *Seat) sendTo(ctx context.Context, v Conversation, r record) (*entry, error) {
	switch {
	case v.Room != Whispers:
		r.Room = v.Room
		return s.say(ctx, r)
	case v.Party == nil:
		return s.whisper(ctx, v.With, r)
	}
	if err := s.checkParty(v.Party, 1); err != nil {
		return nil, err
	}
	return s.whisperParty(ctx, v.Party.all, r)
}

// IsClosed reports whether Close has been called.
func (c *Chat) IsClosed() bool { return c.ctx.Err() != nil }

const (
	// drainTimeout is the idle timeout of Drain.
	drainTimeout = 3 * time.Second
	// drainInterval is how often Drain checks for progress.
	drainInterval = 20 * time.Millisecond
)

// Drain waits until the online people have received this chat's whispers and whispered files, until that stops
// making progress, or until ctx ends. It returns the number of those that are still undelivered.
func (c *Chat) Drain(ctx context.Context) int {
	last := 0
	var progressed time.Time
	for {
		undelivered, inFlight := c.countUndelivered()
		if inFlight != last || c.IsSendingFile() {
			last = inFlight
			progressed = time.Now()
		}
		isStalled := time.Since(progressed) > drainTimeout
		if inFlight == 0 || isStalled || ctx.Err() != nil || !c.pause(drainInterval) {
			return undelivered
		}
	}
}

// countUndelivered returns the number of undelivered whispers, and of whispers and deletions for online people.
func (c *Chat) countUndelivered() (undelivered, inFlight int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.room(Whispers).Entries() {
		if state := e.ShownState(); state != Waiting && state != Offered {
			continue
		}
		if e.Outgoing && !e.IsDeletion() {
			undelivered++
		}
		if e.Outgoing && c.isReceiverOnline(e) {
			inFlight++
		}
	}
	return undelivered, inFlight
}
