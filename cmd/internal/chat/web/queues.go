package web

import (
	"context"
	"errors"
	"slices"
)

// A queueView counts the whispers and files that are waiting for somebody who is offline.
type queueView struct {
	To    whoView `json:"to"`
	Count int     `json:"count"`
}

// changedQueues returns the seat's queues, or nil if the page already has them. The caller must hold writing.
func (c *socket) changedQueues() []queueView {
	queues := []queueView{}
	for _, q := range c.guest.seat.Queues() {
		if !q.Here {
			queues = append(queues, queueView{viewWho(q.To), q.Count})
		}
	}
	if c.queues != nil && slices.Equal(queues, c.queues) {
		return nil
	}
	c.queues = queues
	return queues
}

// cancelQueue cancels everything that is waiting for the person of a conversation.
func (g *guest) cancelQueue(ctx context.Context, with conversation) error {
	if !g.messages.Allow() {
		return retryLater("you are canceling too fast: try again in a moment")
	}
	for _, q := range g.seat.Queues() {
		if conversationWith(q.To) == with {
			_, err := g.seat.CancelQueue(ctx, q.To.Address)
			return err
		}
	}
	return errors.New("nothing is waiting for that person any more")
}
