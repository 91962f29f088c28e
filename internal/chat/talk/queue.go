package talk

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
)

// IsCanceled reports whether CancelQueue has stopped the delivery of a whisper to its only recipient.
func (m Message) IsCanceled() bool {
	return m.State == Failed && m.Reason == outbox.ErrWithdrawn.Error()
}

// checkOutbox returns an error unless a seat may queue count more whispers for a person.
func (c *Chat) checkOutbox(from Address, to Who, count int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.outbox.CheckLimits(from, to, count, c.peers[to.Node] != nil)
}

// A Queue counts the whispers and files of a seat that are waiting for one person, including those in private
// conversations.
type Queue struct {
	To    Who
	Count int
	Here  bool // their chat is online, so the queue is being delivered
}

// isQueued reports whether a waiting entry is a message of the seat that has not been deleted. The caller must
// hold mu.
func (s *Seat) isQueued(e *entry) bool {
	return s.wrote(e) && !e.IsDeletion() && s.chat.room(Whispers).Get(model.DeletionID(e.Signer, e.ID)) == nil
}

// Queues returns the seat's queues that are not empty, sorted by name.
func (s *Seat) Queues() (queues []Queue) {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	latest := map[Address]*entry{}
	counts := map[Address]int{}
	for e := range c.outbox.Waiting() {
		if !s.isQueued(e) {
			continue
		}
		counts[e.To]++
		if latest[e.To] == nil || e.Compare(latest[e.To]) > 0 {
			latest[e.To] = e
		}
	}
	for to, e := range latest {
		queues = append(queues, Queue{To: c.forDisplay(e.Receiver), Count: counts[to], Here: c.peers[to.Node] != nil})
	}
	slices.SortFunc(queues, func(a, b Queue) int {
		return cmp.Or(cmp.Compare(model.Fold(a.To.Name), model.Fold(b.To.Name)), cmp.Compare(a.To.ID(), b.To.ID()))
	})
	return queues
}

// CancelQueue stops the delivery of everything in the seat's queue for a person, and returns the number of
// canceled whispers. They stay in the history as Failed. One that was sent, but not acknowledged, may have arrived.
func (s *Seat) CancelQueue(ctx context.Context, to Address) (canceled int, _ error) {
	c := s.chat
	entries, err := s.withdraw(to)
	if err != nil {
		return 0, err
	}
	for {
		c.mu.Lock()
		for len(entries) > 0 && !c.outbox.IsWaiting(entries[0]) {
			if isWithdrawn(entries[0]) {
				canceled++
			}
			entries = entries[1:]
		}
		settled := c.outbox.Settled()
		c.mu.Unlock()
		if len(entries) == 0 {
			break
		}
		select {
		case <-settled:
		case <-ctx.Done():
			return canceled, ctx.Err()
		case <-c.ctx.Done():
			return canceled, errors.New("the chat has ended")
		}
	}
	if c.Save() != nil { // the host has a notice with the cause, whose paths guests must not see
		return canceled, errors.New("the cancellation is not saved, so the whispers may be sent after a restart")
	}
	return canceled, nil
}

// withdraw starts to cancel the seat's queue for a person, and returns its entries.
func (s *Seat) withdraw(to Address) (entries []*entry, _ error) {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	if err := s.checkSeated(); err != nil {
		return nil, err
	}
	for e := range s.chat.outbox.Waiting() {
		if e.To == to && s.isQueued(e) {
			s.chat.outbox.Cancel(e, outbox.ErrWithdrawn)
			entries = append(entries, e)
		}
	}
	return entries, nil
}

func isWithdrawn(e *entry) bool { return e.State == Failed && e.Reason == outbox.ErrWithdrawn.Error() }
