package talk

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/history"
	"github.com/zyremesh/go-zyre/zyre"
)

// Chats do not acknowledge room messages. A message counts as received once it was sent to somebody who was
// connected, unless that session then ended without acknowledging it. Closing the node reports the sessions that
// are still open.

// hasAudience reports whether somebody other than its author gets a room message as it is sent. The caller must
// hold mu.
func (c *Chat) hasAudience(e *entry) bool {
	if e.From.Guest != "" {
		return true // the host
	}
	for _, guest := range c.guests {
		if len(guest.watchers) > 0 {
			return true
		}
	}
	for _, p := range c.node.PeersByGroup(e.Room) {
		isReached := c.isChat(p.Headers) || !e.IsFromDevice()
		if isReached && p.Headers[commandHeader] == "" {
			return true
		}
	}
	return false
}

// staysUnreceived reports whether a room message of a local seat should be marked as Unreceived. Without history,
// only an inbox fetches a file later, and that would not clear the mark. The caller must hold mu.
func (c *Chat) staysUnreceived(e *entry) bool {
	canClearMark := c.hasHistory() || e.File == File{}
	return !c.hasAudience(e) && canClearMark
}

// markReceived clears the marks of some entries of one room. The caller must hold mu.
func (c *Chat) markReceived(entries []*entry) {
	hasChanged := false
	for _, e := range entries {
		if e.Unreceived {
			e.Unreceived = false
			c.history.Update(e)
			c.reportMark(e)
			hasChanged = true
		}
	}
	if hasChanged {
		c.emit(Event{Kind: Merged, Room: entries[0].Room})
	}
}

// markDayReceived is like markReceived for a day that a peer has in full. The caller must hold mu.
func (c *Chat) markDayReceived(name string, day int64) {
	_, recent := c.history.Between(name, day*history.DayLength, (day+1)*history.DayLength)
	c.markReceived(recent)
}

// markUnreceived marks a message that has been sent, unless somebody who is still connected has it. The caller must
// hold mu.
func (c *Chat) markUnreceived(e *entry) {
	if e.Unreceived || !c.history.Holds(e) || !c.staysUnreceived(e) {
		return
	}
	e.Unreceived = true
	c.history.Update(e)
	c.reportMark(e)
	c.emit(Event{Kind: Merged, Room: e.Room})
}

// reportMark tells a program that the mark of a message has changed. A user interface reads the room again instead.
// The caller must hold mu.
func (c *Chat) reportMark(e *entry) {
	if c.isEmbedded {
		c.emitMessage(Changed, e)
	}
}

// noteSent records to whom a room message has just been sent. The caller must hold mu.
func (c *Chat) noteSent(e *entry) {
	for _, p := range c.node.PeersByGroup(e.Room) {
		c.sent.add(p.ID, e, c.hasPlainCopy(e))
	}
	c.markUnreceived(e) // its receivers may have left while it was being sent
}

// markLost marks the messages that a peer has not acknowledged, in the rooms that its exit has left empty. The
// caller must hold mu.
func (c *Chat) markLost(exit *zyre.Event) {
	for _, m := range c.sent.takeLost(exit) {
		if e := c.room(m.room).Get(m.id); e != nil {
			c.markUnreceived(e)
		}
	}
}

const (
	// MemberTimeout is how long a chat that is about to stop waits for somebody to receive its room messages.
	MemberTimeout = 3 * time.Second
	// memberInterval is how often AwaitMembers looks for a receiver.
	memberInterval = 50 * time.Millisecond
)

// Unreceived returns the number of room messages that the host has written in this run, and that nobody else has.
func (c *Chat) Unreceived() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.history.UnreceivedInThisRun())
}

// AwaitMembers sends the messages that Unreceived counts to the first chat that joins their room and stores its
// history. It returns when none are left in the joined rooms, when ctx ends, or after timeout. In the last case,
// it first sends them to any other members, who will not pass them on.
func (c *Chat) AwaitMembers(ctx context.Context, timeout time.Duration) {
	for end := time.Now().Add(timeout); ctx.Err() == nil; {
		isLast := !time.Now().Before(end)
		due, waiting := c.dueAgain(isLast)
		for _, e := range due {
			if c.sendAgain(ctx, e) != nil {
				return // the member is not reading
			}
		}
		if waiting == 0 || isLast || !c.pause(min(memberInterval, time.Until(end))) {
			return
		}
	}
}

// dueAgain returns the unreceived messages of this run that have a receiver now, and counts those that may get one.
func (c *Chat) dueAgain(acceptsAnyMember bool) (due []*entry, waiting int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	hasHistoryAt := map[string]bool{}
	for _, name := range c.joined {
		hasHistoryAt[name] = slices.ContainsFunc(c.node.PeersByGroup(name), func(p zyre.Peer) bool {
			return c.isChat(p.Headers) && hasFlag(p.Headers, flagHistory)
		})
	}
	for _, e := range c.history.UnreceivedInThisRun() {
		switch hasHistory, isJoined := hasHistoryAt[e.Room]; {
		case !isJoined:
		case hasHistory || (acceptsAnyMember && c.hasAudience(e)):
			due = append(due, e)
		default:
			waiting++
		}
	}
	return due, waiting
}

// sendAgain sends a room message to the present members. A chat that has fetched it meanwhile ignores it.
func (c *Chat) sendAgain(ctx context.Context, e *entry) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	if err := c.shoutPlainCopy(ctx, e); err != nil {
		return err
	}
	if err := c.pushRecord(ctx, &e.Record); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.markReceived([]*entry{e})
	c.noteSent(e)
	return nil
}
