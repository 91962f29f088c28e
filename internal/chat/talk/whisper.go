package talk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/service"
)

// maxRecentWhispers limits Chat.recentWhispers.
const maxRecentWhispers = 1000

var errGuestLeft = errors.New("the guest has left")

// An envelope is the body of the call that delivers a whisper, or the deletion of one.
type envelope struct {
	model.Record
	With  []participant `json:"with,omitempty"`
	After []reference   `json:"after,omitempty"`
	// Deletion replaces the other fields.
	Deletion *record `json:"deletion,omitempty"`
}

// envelopeOf returns the encoded envelope of an outgoing entry.
func (c *Chat) envelopeOf(e *entry) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.IsDeletion() {
		return model.Encode(map[string]record{"deletion": e.Record})
	}
	return model.Encode(envelope{Record: e.Record, With: e.With, After: e.After})
}

// Whisper sends a private message to the person with to's Address, and Member or else key. It does not wait for
// delivery: events report the State of the whisper. A whisper to Self is a note, which never leaves this chat.
func (s *Seat) Whisper(ctx context.Context, to Who, text string) error {
	return s.Write(ctx, Conversation{With: to}, text)
}

// WhisperRaw is like Whisper for piped input. Text that is too long for a message, or is not UTF-8, is
// sent as plain text, and only to a host who is online. raw reports that case.
func (c *Chat) WhisperRaw(ctx context.Context, to Who, text string) (raw bool, err error) {
	if err := checkText(text); err == nil || to.Guest != "" {
		return false, c.host.Whisper(ctx, to, text)
	}
	if _, err := c.host.receiver(to); err != nil {
		return true, err
	}
	c.onSend(to.Node, false)
	return true, c.node.Whisper(ctx, to.Node, []byte(text))
}

// receiver looks up a person. It fails if another key has taken over their ID, or if the seat may not write
// to them.
func (s *Seat) receiver(to Who) (Person, error) {
	people := append(s.People(), Person{Who: s.Self(), Here: true})
	i := slices.IndexFunc(people, func(p Person) bool { return p.Address == to.Address })
	switch {
	case i < 0:
		return Person{}, errors.New("that person has left, and cannot come back under the same ID, or was not seen for 30 days")
	case to.Node != s.chat.node.ID() && !s.chat.is(to, people[i].Member, people[i].key):
		return Person{}, fmt.Errorf("%s has left, and someone with another key is now using their ID", cmp.Or(to.Member, QuoteName(to.Name)))
	case people[i].Plain && !s.ReachesPrograms():
		return Person{}, ErrProgram
	}
	return people[i], nil
}

// is reports whether a node with the ID of a person, and with an authenticated name and key, is theirs.
func (c *Chat) is(who Who, member string, key curve.Key) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.people.Is(who, member, key)
}

func (s *Seat) whisper(ctx context.Context, to Who, r record) (*entry, error) {
	p, err := s.receiver(to)
	if err != nil {
		return nil, err
	}
	r.To = p.Address
	e, err := s.compose(r)
	if err != nil {
		return nil, err
	}
	e.Receiver = p.Who
	if err := s.chat.route(ctx, e, p); err != nil {
		return nil, err
	}
	return e, nil
}

// route passes a new whisper to a local seat, another chat or a program.
func (c *Chat) route(ctx context.Context, e *entry, p Person) error {
	switch {
	case p.Node == c.node.ID():
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.deliverLocally(e)
	case !p.Plain:
		return c.postWhisper(ctx, e, p.isPersistent)
	}
	c.onSend(p.Node, false)
	if err := c.node.Whisper(ctx, p.Node, plainText(&e.Record)); err != nil {
		return err
	}
	e.State = Sent
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addWhisper(e)
	return nil
}

// addWhisper stores and emits a whisper, and reports whether it was kept. The caller must hold mu.
func (c *Chat) addWhisper(e *entry) bool {
	c.expectFile(e)
	kept := c.room(Whispers).Get(e.ID) != nil || c.addEntry(e)
	c.emitMessage(Said, e)
	return kept
}

// deliverLocally delivers a whisper to a local seat, or holds it for an offline guest. The caller must hold
// mu.
func (c *Chat) deliverLocally(e *entry) error {
	seat := c.seatOf(e.To.Guest)
	if seat == nil {
		return errGuestLeft
	}
	e.Incoming = true
	e.Receiver = seat.who()
	e.State = Delivered
	if len(seat.watchers) == 0 && !e.IsNote() {
		e.State = Held
	}
	if !c.addWhisper(e) && e.State == Held {
		return errors.New("the guest is offline, and their host cannot store any more whispers")
	}
	return nil
}

// acceptWhisper delivers a peer's whisper. For a repeated delivery, it only returns the state. The caller
// must hold mu.
func (c *Chat) acceptWhisper(in envelope, author Who, plain bool) (State, error) {
	e := c.history.NewEntry(in.Record, 0)
	if e.IsDeletion() {
		c.applyDeletion(e)
		c.fillGaps(e)
		return Delivered, nil
	}
	e.SetParty(in.With)
	if known := c.room(Whispers).Get(e.ID); known != nil && known.State == Failed {
		return Failed, errGuestLeft
	} else if known != nil {
		return known.State, nil
	}
	if slices.Contains(c.recentWhispers, e.ID) || c.room(Whispers).DeletionOf(&e.Record) != nil {
		return Delivered, nil
	}
	e.SetAuthor(author)
	e.Plain = plain
	e.After = c.unresolved(e, in.After)
	if err := c.deliverLocally(e); err != nil {
		return Failed, err
	}
	c.fillGaps(e)
	if !plain && c.historyDir() == "" {
		c.recentWhispers = append(c.recentWhispers[max(0, len(c.recentWhispers)+1-maxRecentWhispers):], e.ID)
		c.profileChanged()
	}
	return e.State, nil
}

// serveWhisper receives a whisper from a letter or a call, and responds with its state.
func (c *Chat) serveWhisper(ctx context.Context, call *service.Request) ([]byte, error) {
	r, ok := c.parseWhisper(call)
	if !ok {
		return nil, service.Fail(400, "malformed or misaddressed whisper")
	}
	// The caller's ID may have passed to another key since the call was made.
	member := c.memberName(call.Caller, call.CallerKey)
	if !c.events.awaitCapacity(ctx) || c.ctx.Err() != nil {
		return nil, service.ErrBusy
	}
	c.mu.Lock()
	state, err := c.acceptWhisper(r, Who{Member: member, KeyTag: c.people.KeyTag(call.Caller, call.CallerKey)}, false)
	c.mu.Unlock()
	if err != nil {
		return nil, service.Fail(410, err.Error())
	}
	// Save before acknowledging. If that fails, the user is notified and still sees the whisper.
	if c.Save() != nil && r.IsDeletion() {
		return nil, service.ErrBusy // a restart would bring the message back, so the sender must retry
	}
	return []byte(state), nil
}

// parseWhisper returns the envelope in a call, and reports whether it is a valid whisper from the caller
// to this node.
func (c *Chat) parseWhisper(call *service.Request) (r envelope, ok bool) {
	if len(call.Body) > maxPacket || json.Unmarshal(call.Body, &r) != nil {
		return envelope{}, false
	}
	if r.Deletion != nil {
		r = envelope{Record: *r.Deletion}
	}
	author, isParty := model.FindParticipant(r.With, r.From)
	isImpostor := isParty && author.Key != call.CallerKey
	if r.Check() != nil || !model.IsValidParty(r.With, &r.Record) || isImpostor {
		return envelope{}, false
	}
	isFromCaller := r.From.Node == call.Caller
	isForThisNode := r.To.Node == c.node.ID()
	return r, isFromCaller && isForThisNode
}

// releaseHeld settles all whispers that are held for a guest, as Delivered or Failed. The caller must hold
// mu.
func (c *Chat) releaseHeld(guest *Seat, state State) {
	for _, e := range c.room(Whispers).Entries() {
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

// receiveReceipt settles a whisper to a guest of p. Only the receiver's node may do that. The caller must
// hold mu.
func (c *Chat) receiveReceipt(p *peer, r *receipt) {
	if e := c.room(Whispers).Get(r.ID); e != nil && e.Outgoing && e.To.Node == p.ID {
		c.endHolding(e, r.State)
	}
}

// settle updates the state of a whisper, unless that is already final. The caller must hold mu.
func (c *Chat) settle(e *entry, state State, reason string) {
	if e.State != Waiting && e.State != Held {
		return // a receipt has overtaken the answer
	}
	before, _ := deliveryOf(c.history, e)
	e.State = state
	e.Reason = usertext.Truncate(reason, maxReasonBytes)
	c.history.Update(e)
	if state == Failed && e.Outgoing {
		for _, one := range copiesOf(c.history, e) {
			one.FailedAt = c.now().UnixMilli()
			c.history.Update(one)
		}
	}
	if combined, _ := deliveryOf(c.history, e); combined != before || state == Failed || e.With == nil {
		c.emitMessage(Changed, e)
	}
}

// maxReasonBytes limits the reason for a failure, which a peer may supply.
const maxReasonBytes = 255
