package talk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// A Party is a private conversation of three or more people, as one seat sees it.
type Party struct {
	ID     string // the same for all participants; derived from them, so they cannot change
	Others []Who  // everybody except the seat's user

	all []participant
}

// copiesOf returns all entries of a local seat's message. They share a SortKey. The caller must hold mu.
func copiesOf(h *history.Store, e *entry) []*entry {
	copies := []*entry{e}
	if e.With == nil {
		return copies
	}
	for _, other := range slices.Concat(h.Between(Whispers, e.SortKey, e.SortKey+1)) {
		if other != e && other.FirstID == e.FirstID {
			copies = append(copies, other)
		}
	}
	return copies
}

// progress lists the states of a whisper to a chat, from the least to the most advanced.
var progress = []State{Failed, Waiting, Offered, Held, Delivered}

// deliveryOf returns the least advanced state among the copies of a message, and the reasons for any
// failures. A skipped copy makes the message fail only if all are skipped. The caller must hold mu.
func deliveryOf(h *history.Store, e *entry) (State, string) {
	switch {
	case e.IsNote():
		return "", ""
	case e.With == nil:
		return e.ShownState(), e.Reason
	}
	var ranks []int
	var failures, notes []string
	for _, one := range copiesOf(h, e) {
		if note := skipNote(one); note != "" {
			notes = append(notes, note)
			continue
		}
		ranks = append(ranks, max(0, slices.Index(progress, one.ShownState())))
		if one.State == Failed {
			failures = append(failures, "not delivered to "+QuoteName(one.Receiver.Name)+": "+one.Reason)
		}
	}
	slices.Sort(notes) // the order of the copies differs between messages
	reason := strings.Join(append(failures, notes...), "; ")
	if len(ranks) == 0 {
		return Failed, reason
	}
	return progress[slices.Min(ranks)], reason
}

// skipNote explains a copy that failed because its receiver has left for good, or because its author canceled it.
// It returns "" for any other copy.
func skipNote(e *entry) string {
	// The refusal of a guest's host is known only by its text.
	hasGuestLeft := e.To.Guest != "" && strings.HasPrefix(e.Reason, errGuestLeft.Error())
	switch {
	case e.State != Failed:
		return ""
	case isWithdrawn(e):
		return "canceled for " + QuoteName(e.Receiver.Name)
	case hasGuestLeft, e.Reason == outbox.ErrGone.Error():
		return QuoteName(e.Receiver.Name) + " has left"
	}
	return ""
}

// identify returns what this chat itself knows about a participant's node, or else the author's claim. The
// caller must hold mu.
func (c *Chat) identify(p participant) (_ Who, isKnown bool) {
	host, isKnown := c.people.Host(p.Node, p.Key)
	if p.Node == c.node.ID() {
		host = c.host.who()
		isKnown = true
	}
	switch {
	case !isKnown:
		return Who{Address: p.Address, Name: p.Name, Host: p.Host, KeyTag: c.people.KeyTag(p.Node, p.Key)}, false
	case p.Guest == "":
		return host, true
	}
	return host.GuestNamed(p.Guest, p.Name), true
}

// viewParty returns a private conversation as one participant sees it. The caller must hold mu.
func (c *Chat) viewParty(all []participant, self Address, display func(Who) Who) *Party {
	party := &Party{ID: model.PartyID(all), all: all}
	folded := map[Address]string{}
	for _, p := range all {
		if p.Address != self {
			who, _ := c.identify(p)
			who = display(who)
			folded[who.Address] = model.Fold(who.Name)
			party.Others = append(party.Others, who)
		}
	}
	slices.SortStableFunc(party.Others, func(a, b Who) int { return cmp.Compare(folded[a.Address], folded[b.Address]) })
	return party
}

// NewParty returns the private conversation of the seat's user and the given people. It sends nothing.
func (s *Seat) NewParty(to []Who) (*Party, error) {
	c := s.chat
	errCount := fmt.Errorf("a private conversation needs 2 to %d other people", MaxRecipients)
	if len(to) > MaxRecipients {
		return nil, errCount
	}
	self := s.Self()
	own, _ := c.node.Identity(self.Node)
	all := []participant{{Address: self.Address, Name: self.Name, Host: self.Host, Key: own.Key, IsPersistent: c.state != nil}}
	for _, who := range to {
		p, err := s.receiver(who)
		if err != nil {
			return nil, err
		}
		if p.Plain {
			return nil, fmt.Errorf("%s is a program, and cannot join a private conversation: whisper to it separately", QuoteName(p.Name))
		}
		if _, isListed := model.FindParticipant(all, p.Address); !isListed {
			all = append(all, participant{Address: p.Address, Name: p.Name, Host: p.Host, Key: p.key, IsPersistent: p.isPersistent})
		}
	}
	if len(all) <= 2 {
		return nil, errCount
	}
	slices.SortFunc(all, participant.Compare)
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.viewParty(all, self.Address, c.forDisplay), nil
}

// Parties returns the seat's private conversations that have messages, the most recently used first.
func (s *Seat) Parties() (parties []*Party) {
	for _, m := range s.LastWhispers() {
		if m.Party != nil {
			parties = append(parties, m.Party)
		}
	}
	return parties
}

// Party returns the one of Parties with the given ID.
func (s *Seat) Party(id string) (*Party, error) {
	if last := s.Page(Conversation{Party: &Party{ID: id}}, nil, 1); len(last) > 0 {
		return last[0].Party, nil
	}
	return nil, errors.New("there is no such private conversation")
}

// checkParty returns an error unless the seat may send count messages to a private conversation.
func (s *Seat) checkParty(party *Party, count int) error {
	if _, isListed := model.FindParticipant(party.all, s.address()); !isListed {
		return errors.New("you are not part of this private conversation")
	}
	if most := outbox.MaxWaiting / (len(party.all) - 1); count > most {
		return fmt.Errorf("send at most %d files at a time to this many people", most)
	}
	// One full queue fails only that member's copy.
	var err error
	for _, p := range party.all {
		if p.Address == s.address() {
			continue
		}
		err = s.chat.checkOutbox(s.address(), Who{Address: p.Address, Name: p.Name}, count)
		if err == nil {
			break
		}
	}
	return err
}

// whisperParty sends a copy of a record to each participant, and returns the one that the author sees.
func (s *Seat) whisperParty(ctx context.Context, all []participant, r record) (*entry, error) {
	c := s.chat
	r.To = s.address() // each copy replaces it
	original, err := s.compose(r)
	if err != nil {
		return nil, err
	}
	answered := s.answered(all)
	var copies []*entry
	for _, p := range slices.Backward(all) { // the copy that the author sees comes last, when the others have a state
		if p.Address != original.From {
			copies = append(copies, c.postCopy(ctx, *original, all, p, answered))
		}
	}
	defer c.saveCalls(copies...)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range copies {
		if e.To.Node != c.node.ID() {
			p, _ := model.FindParticipant(all, e.To)
			c.addWhisper(e)
			if e.State == Waiting {
				c.trackWhisper(e, retention.Wait(e.Kind(), p.IsPersistent))
			}
		} else if err := c.deliverLocally(e); err != nil {
			e.State = Failed
			e.Reason = err.Error()
			c.addWhisper(e)
		}
	}
	return copies[len(copies)-1], nil
}

// postCopy returns the copy of a whisper for one participant, and posts its letter if it can have one.
func (c *Chat) postCopy(ctx context.Context, e entry, all []participant, to participant, answered []*entry) *entry {
	e.To = to.Address
	e.Sign(c.signer)
	e.ID = e.Record.ID()
	e.State = Waiting
	e.SetParty(all)
	var isKnown bool
	c.mu.Lock()
	e.Receiver, isKnown = c.identify(to)
	c.mu.Unlock()
	if to.Node == c.node.ID() {
		return &e
	}
	if err := c.checkOutbox(e.From, e.Receiver, 1); err != nil {
		e.State = Failed
		e.Reason = usertext.Truncate(err.Error(), maxReasonBytes)
		return &e
	}
	e.After = referencesFor(&e, answered)
	// A letter can require a member's name, but only a call can wait for a key that this chat has not met.
	if isKnown {
		c.postLetter(ctx, &e, retention.Wait(e.Kind(), to.IsPersistent))
	}
	return &e
}
