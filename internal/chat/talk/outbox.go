package talk

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// retryDelay is the delay before a failed call is retried.
const retryDelay = time.Second

// openBox opens the letter box, if the chat has a state directory. Whispers that the box has lost are sent
// again from the history.
func (c *Chat) openBox() error {
	if c.state == nil {
		return nil
	}
	c.withdrawLetters()
	path := filepath.Join(c.state.dir, boxFile)
	wasDamaged, err := c.outbox.OpenBox(c.mesh, path)
	c.mu.Lock()
	defer c.mu.Unlock()
	if wasDamaged {
		c.notice("%s was damaged, and is kept as %s%s*. Undelivered whispers are still sent.", path, boxFile, disk.AsideSuffix)
	}
	if err != nil {
		c.notice("Cannot store undelivered whispers: %v.", err)
	}
	return err
}

// withdrawLetters replaces the letters that release 0.5.0 has posted for keys without a name with calls.
func (c *Chat) withdrawLetters() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.room(Whispers).Entries() {
		if e.State == Waiting && e.Letter != "" && c.needsCall(e) {
			c.outbox.EraseLater(e.Letter)
			e.Letter = ""
			c.history.Update(e)
			c.profileChanged()
		}
	}
}

// postWhisper queues a whisper to another chat. isPersistent means that the receiver keeps its ID across
// restarts.
func (c *Chat) postWhisper(ctx context.Context, e *entry, isPersistent bool) error {
	if err := c.checkOutbox(e.From, e.Receiver, 1); err != nil {
		return err
	}
	life := retention.Wait(e.Kind(), isPersistent)
	c.postLetter(ctx, e, life)
	defer c.saveCalls(e)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addWhisper(e)
	c.trackWhisper(e, life)
	return nil
}

// postLetter marks a new entry as waiting, and stores a letter for it if the chat has a box.
func (c *Chat) postLetter(ctx context.Context, e *entry, life time.Duration) {
	e.State = Waiting
	if !c.outbox.HasBox() || c.needsCall(e) {
		return
	}
	letter := letters.Letter{To: e.To.Node, Member: e.Receiver.Member, Service: c.serviceName, Body: c.envelopeOf(e)}
	if life < retention.Window { // the default of the box
		letter.Expires = c.now().Add(life)
	}
	var err error
	e.Letter, err = c.outbox.Post(ctx, letter)
	if err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.noticeOnce("box", "Cannot store a whisper: %v. It is sent anyway, but may be lost if you quit before it is delivered.", err)
	}
}

// needsCall reports whether a whisper is for a key without a name. A letter would go to any key with the receiver's ID,
// so only the history stores such a whisper. A chat without history has to use a letter anyway.
func (c *Chat) needsCall(e *entry) bool {
	return c.isEncrypted && e.Receiver.Member == "" && c.hasHistory()
}

// saveCalls flushes new whispers that have no letter, as posting one would have. The user is notified of a failure.
func (c *Chat) saveCalls(entries ...*entry) {
	if slices.ContainsFunc(entries, c.needsCall) {
		_ = c.Save()
	}
}

// resumeWhispers tracks the whispers that an earlier run left undelivered. It also retries failed deletions, because
// their receiver may accept them now, and a stored history may have given up on some. The caller must hold mu.
func (c *Chat) resumeWhispers() {
	for _, e := range c.room(Whispers).Entries() {
		if e.IsDeletion() && e.State == Failed && e.Reason != outbox.ErrGone.Error() {
			e.State = Waiting
			e.Letter = ""
		}
		if e.State == Waiting {
			waited := max(0, c.now().Sub(time.UnixMilli(e.LocalTime)))
			c.trackWhisper(e, retention.Wait(e.Kind(), true)-waited)
		}
	}
}

// trackWhisper waits in the background until a whisper is delivered or fails. The caller must hold mu.
func (c *Chat) trackWhisper(e *entry, life time.Duration) {
	if c.ctx.Err() != nil {
		return
	}
	d := c.outbox.Begin(c.ctx, e)
	c.running.Go(func() {
		answer, err := d.AwaitLetter()
		outlivesLetter := life > retention.Window && errors.Is(err, letters.ErrExpired)
		if errors.Is(err, letters.ErrUnknown) || outlivesLetter {
			answer, err = c.callUntilAnswered(d, e, life)
		}
		c.mu.Lock()
		c.finishWhisper(e, State(answer), err)
		c.mu.Unlock()
		if errors.Is(err, outbox.ErrDeleted) || errors.Is(err, outbox.ErrWithdrawn) {
			d.AwaitTurn(context.Background()) // the next whisper must not overtake the previous one
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		d.End()
	})
}

// finishWhisper records the outcome of a whisper. The caller must hold mu.
func (c *Chat) finishWhisper(e *entry, answer State, err error) {
	switch {
	case err != nil && c.ctx.Err() != nil:
		return // the chat is closing; the next run resumes the whisper
	case errors.Is(err, outbox.ErrDeleted): // Delete removes the entry
	case err != nil:
		c.settle(e, Failed, err.Error())
	case answer == Held:
		c.settle(e, Held, "")
	default:
		c.settle(e, Delivered, "")
	}
	c.outbox.Settle(e)
}

// callUntilAnswered delivers a whisper without a letter. It first waits for its turn, so that whispers
// arrive in order.
func (c *Chat) callUntilAnswered(d *outbox.Delivery, e *entry, life time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(d.Context(), life, errors.New("the receiver did not reconnect in time"))
	defer cancel()
	d.AwaitTurn(ctx)
	isHere := func() bool {
		p, ok := c.node.Peer(e.To.Node)
		identity, _ := c.node.Identity(e.To.Node)
		hasRightKey := c.is(e.Receiver, identity.Name, identity.Key)
		if to, isParty := model.FindParticipant(e.With, e.To); isParty {
			hasRightKey = identity.Key == to.Key
		}
		return ok && c.isChat(p.Headers) && hasRightKey
	}
	for ctx.Err() == nil && c.node.WaitFor(ctx, isHere) == nil {
		// NoWait keeps the call from waiting for a later session, whose key isHere has not checked.
		answer, err := c.mesh.Call(ctx, c.serviceName, c.envelopeOf(e), service.To(e.To.Node), service.NoWait(), service.Patience(idleTimeout))
		if err == nil || isRefusal(err) {
			return answer, err
		}
		c.pause(retryDelay)
	}
	if ctx.Err() == nil {
		return nil, zyre.ErrClosed
	}
	return nil, context.Cause(ctx)
}

// isReceiverOnline reports whether a whisper's receiver is connected, and not just their ID. The caller must hold mu.
func (c *Chat) isReceiverOnline(e *entry) bool {
	_, isOnline := c.node.Peer(e.To.Node)
	identity, _ := c.node.Identity(e.To.Node)
	return isOnline && c.people.Is(e.Receiver, identity.Name, identity.Key)
}

// AwaitWhispers waits until the host's whispers to online people are settled, or until ctx ends. It
// returns the number of the host's whispers that are still undelivered.
func (c *Chat) AwaitWhispers(ctx context.Context) int { return c.awaitWhispers(ctx, 0) }

// AwaitOutbox waits until the host's whispers to online people leave room for more, or until ctx ends.
func (c *Chat) AwaitOutbox(ctx context.Context) { c.awaitWhispers(ctx, outbox.MaxWaiting/10) }

// awaitWhispers is like AwaitWhispers, but returns once at most that many are on their way.
func (c *Chat) awaitWhispers(ctx context.Context, most int) int {
	for {
		c.mu.Lock()
		waiting := c.outbox.Count(func(e *entry) bool { return c.host.wrote(e) && !e.IsDeletion() })
		inFlight := c.outbox.Count(func(e *entry) bool { return c.host.wrote(e) && c.isReceiverOnline(e) })
		settled := c.outbox.Settled()
		c.mu.Unlock()
		if inFlight <= most || ctx.Err() != nil || c.ctx.Err() != nil {
			return waiting
		}
		select {
		case <-settled:
		case <-time.After(retryDelay): // the receiver may have left
		case <-ctx.Done():
		}
	}
}
