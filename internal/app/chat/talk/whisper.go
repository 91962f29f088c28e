package talk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/service"
)

// maxRecentWhispers is how many whispers a chat without a history file recognizes after a restart.
const maxRecentWhispers = 1000

var errGuestLeft = errors.New("the guest has left")

// Whisper says something to one person, of whom only Address and Member count. It does not wait for
// them: events report the State of the whisper.
func (s *Seat) Whisper(ctx context.Context, to Who, text string) error {
	if err := checkText(text); err != nil {
		return err
	}
	return s.whisper(ctx, to, record{Text: text})
}

// WhisperRaw is like Whisper for the lines of a script. What is too long for a message, or is not UTF-8,
// goes as plain text to a person who is here. It reports whether that has happened.
func (c *Chat) WhisperRaw(ctx context.Context, to Who, text string) (raw bool, err error) {
	if err := checkText(text); err == nil || to.Guest != "" {
		return false, c.host.Whisper(ctx, to, text)
	}
	if _, err := c.host.receiver(to); err != nil {
		return true, err
	}
	return true, c.node.Whisper(ctx, to.Node, []byte(text))
}

// receiver returns the person that to means now.
func (s *Seat) receiver(to Who) (Person, error) {
	people := s.People()
	i := slices.IndexFunc(people, func(p Person) bool { return p.Address == to.Address })
	switch {
	case i < 0:
		return Person{}, errors.New("that person has left, and cannot come back under the same ID")
	case to.Member != "" && people[i].Member != to.Member:
		return Person{}, fmt.Errorf("%s has left, and another key has their ID", to.Member)
	}
	return people[i], nil
}

func (s *Seat) whisper(ctx context.Context, to Who, r record) error {
	c := s.chat
	p, err := s.receiver(to)
	if err != nil {
		return err
	}
	r.To = p.Address
	e, err := s.compose(r)
	if err != nil {
		return err
	}
	e.Receiver = p.Who
	switch {
	case p.Node == c.node.ID():
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.deliverHere(e)
	case !p.Plain:
		return c.postWhisper(ctx, e, p.isPersistent)
	}
	if err := c.node.Whisper(ctx, p.Node, plainText(&e.record)); err != nil {
		return err
	}
	e.State = Sent
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addWhisper(e)
	return nil
}

// addWhisper shows a whisper, and reports whether it is kept. The caller must hold mu.
func (c *Chat) addWhisper(e *entry) bool {
	kept := c.room(Whispers).byID[e.ID] != nil || c.addEntry(e)
	c.emitMessage(Said, e)
	return kept
}

// deliverHere gives a whisper to a seat of this chat. The caller must hold mu.
func (c *Chat) deliverHere(e *entry) error {
	seat := c.host
	if e.To.Guest != "" {
		seat = c.guests[e.To.Guest]
	}
	if seat == nil {
		return errGuestLeft
	}
	e.Incoming = true
	e.Receiver = seat.who()
	e.State = Delivered
	if len(seat.watchers) == 0 {
		e.State = Held
	}
	if !c.addWhisper(e) && e.State == Held {
		return errors.New("the guest is away, and their host has no room for more whispers")
	}
	return nil
}

// acceptWhisper delivers a whisper of a peer, unless it has arrived before. The caller must hold mu.
func (c *Chat) acceptWhisper(r record, member string, plain bool) (State, error) {
	e := c.newEntry(r, 0)
	if known := c.room(Whispers).byID[e.ID]; known != nil && known.State == Failed {
		return Failed, errGuestLeft
	} else if known != nil {
		return known.State, nil
	}
	if slices.Contains(c.recentWhispers, e.ID) {
		return Delivered, nil
	}
	e.FromAuthor = true
	e.Member = member
	e.Plain = plain
	if err := c.deliverHere(e); err != nil {
		return Failed, err
	}
	if !plain && c.historyDir() == "" {
		c.recentWhispers = append(c.recentWhispers[max(0, len(c.recentWhispers)+1-maxRecentWhispers):], e.ID)
		c.profileChanged()
	}
	return e.State, nil
}

// serveWhisper takes a whisper from a letter or a call, and answers with its state.
func (c *Chat) serveWhisper(ctx context.Context, call *service.Request) ([]byte, error) {
	var r record
	if len(call.Body) > maxPacket || json.Unmarshal(call.Body, &r) != nil || r.check() != nil ||
		r.From.Node != call.Caller || r.To.Node != c.node.ID() {
		return nil, service.Fail(400, "that is no whisper for this chat")
	}
	var member string
	if proved, ok := c.node.Identity(call.Caller); ok && proved.Key == call.CallerKey {
		member = proved.Name
	}
	if !c.events.awaitCapacity(ctx) || c.ctx.Err() != nil {
		return nil, service.ErrBusy
	}
	c.mu.Lock()
	state, err := c.acceptWhisper(r, member, false)
	c.mu.Unlock()
	if err != nil {
		return nil, service.Fail(410, err.Error())
	}
	_ = c.save() // save tells the user, who has the whisper on the screen
	return []byte(state), nil
}

// releaseHeld ends the holding of a guest's whispers, with Delivered or Failed. The caller must hold mu.
func (c *Chat) releaseHeld(guest *Seat, state State) {
	for _, e := range c.room(Whispers).entries {
		if e.Incoming && e.To.Guest == guest.guest && e.State == Held {
			e.OwesReceipt = !e.Outgoing
			c.endHolding(e, state)
		}
	}
}

func (c *Chat) endHolding(e *entry, state State) {
	if state == Delivered {
		c.settle(e, Delivered, "")
	} else {
		c.settle(e, Failed, errGuestLeft.Error())
	}
}

// receiveReceipt settles a whisper to a guest of p. The caller must hold mu.
func (c *Chat) receiveReceipt(p *peer, r *receipt) {
	if e := c.room(Whispers).byID[r.ID]; e != nil && e.Outgoing && e.To.Node == p.id {
		c.endHolding(e, r.State)
	}
}

// settle changes the state of a whisper. The caller must hold mu.
func (c *Chat) settle(e *entry, state State, reason string) {
	if e.State != Waiting && e.State != Held {
		return // a receipt has overtaken the answer
	}
	e.State = state
	e.Reason = truncate(reason, maxNameBytes)
	c.store(e)
	c.emitMessage(Changed, e)
}
