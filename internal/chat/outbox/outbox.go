// Package outbox tracks the chat's undelivered whispers. It owns their limits, their order, and the letter box that
// carries them across restarts. Without a box, or if its disk is full, the chat delivers a whisper with a call.
//
// One lock of its owner guards an Outbox, except in the methods that say that they need none.
package outbox

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// MaxWaiting limits a seat's undelivered whispers to one person.
	MaxWaiting = 1000
	// MaxWaitingTotal limits them for all people together. Those who are online can exceed it by MaxWaiting.
	MaxWaitingTotal = 5 * MaxWaiting
)

// The causes with which a delivery is canceled. Their texts are stored as the reason of a failed whisper.
var (
	ErrGone      = errors.New("the receiver has left permanently")
	ErrWithdrawn = errors.New("canceled") // its author has canceled the queue, but the message remains
	ErrDeleted   = errors.New("the whisper was canceled")
)

// An Outbox contains the whispers and deletions that are on their way.
type Outbox struct {
	box     *letters.Box // nil if whispers cannot wait on disk
	boxPath string
	erasing []string // the keys of the letters that are still to be erased

	waiting  map[*history.Entry]context.CancelCauseFunc
	lastCall map[lane]chan struct{} // closed when the latest delivery in that lane has ended; keeps calls in order
	settled  clock.Signal           // broadcast whenever a whisper is settled
}

// New returns an empty outbox without a letter box.
func New() *Outbox {
	return &Outbox{waiting: map[*history.Entry]context.CancelCauseFunc{}, lastCall: map[lane]chan struct{}{}}
}

// CheckLimits returns an error unless a seat may queue count more whispers for a person.
func (o *Outbox) CheckLimits(from model.Address, to model.Who, count int, isOnline bool) error {
	var total, waiting int
	for e := range o.waiting {
		// A guest's deletions count too, or whispering and deleting in turn would fill the box.
		isCounted := from.Guest != "" || !e.IsDeletion()
		if e.From != from || !isCounted {
			continue
		}
		total++
		if e.To == to.Address {
			waiting++
		}
	}
	totalLimit := MaxWaitingTotal
	if isOnline {
		totalLimit += MaxWaiting
	}
	const advice = "wait until some have arrived, or cancel them"
	switch {
	case waiting+count > MaxWaiting:
		return fmt.Errorf("%d of your whispers to %s are undelivered, and the limit is %d: %s", waiting, model.QuoteName(to.Name), MaxWaiting, advice)
	case total+count > totalLimit:
		return fmt.Errorf("%d of your whispers are undelivered, and the limit is %d: %s", total, totalLimit, advice)
	}
	return nil
}

// Waiting yields the unsettled entries, in any order.
func (o *Outbox) Waiting() iter.Seq[*history.Entry] { return maps.Keys(o.waiting) }

// IsWaiting reports whether an entry is unsettled.
func (o *Outbox) IsWaiting(e *history.Entry) bool { return o.waiting[e] != nil }

// Count returns how many of the unsettled entries match.
func (o *Outbox) Count(matches func(*history.Entry) bool) (n int) {
	for e := range o.waiting {
		if matches(e) {
			n++
		}
	}
	return n
}

// Cancel stops the delivery of an entry, if it is unsettled.
func (o *Outbox) Cancel(e *history.Entry, cause error) {
	if cancel := o.waiting[e]; cancel != nil {
		cancel(cause)
	}
}

// CancelFor stops all deliveries to a node with ErrGone.
func (o *Outbox) CancelFor(id zyre.ID) {
	for e, cancel := range o.waiting {
		if e.To.Node == id {
			cancel(ErrGone)
		}
	}
}

// Settle removes an entry whose outcome is known.
func (o *Outbox) Settle(e *history.Entry) {
	delete(o.waiting, e)
	o.settled.Broadcast()
}

// Settled returns a channel that the next Settle closes.
func (o *Outbox) Settled() <-chan struct{} { return o.settled.Next() }
