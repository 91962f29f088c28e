package talk

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/zyre"
)

// Chats do not acknowledge room messages. A message counts as received once it was sent to somebody who was
// connected, unless each of those sessions then ended without acknowledging it. Closing the node reports the
// sessions that are still open.

// The reach of one receiver, which is another chat or anybody else.
var (
	oneChat   = history.Reach{Members: 1, Chats: 1}
	oneMember = history.Reach{Members: 1}
)

// reachOf returns what sending a room message to a member adds to its reach. The caller must hold mu.
func (c *Chat) reachOf(e *entry, member zyre.Peer) history.Reach {
	switch {
	case member.Headers[commandHeader] != "":
		return history.Reach{}
	case c.isChat(member.Headers):
		return oneChat
	case e.IsFromDevice(), c.isEmbedded && !c.hasPlainCopy(e): // only zyre chat offers its files to programs
		return history.Reach{}
	}
	return oneMember
}

// localReach returns who gets a room message without the network. The caller must hold mu.
func (c *Chat) localReach(e *entry) history.Reach {
	if e.From.Guest != "" {
		return oneMember // the host
	}
	for _, guest := range c.guests {
		if len(guest.watchers) > 0 {
			return oneMember
		}
	}
	return history.Reach{}
}

// expectedReach returns who would get a room message if it were sent now. The caller must hold mu.
func (c *Chat) expectedReach(e *entry) history.Reach {
	reach := c.localReach(e)
	for _, p := range c.node.PeersByGroup(e.Room) {
		reach = reach.Plus(c.reachOf(e, p))
	}
	return reach
}

// setMarks marks a room message of a local seat according to a reach. Without history, only an inbox fetches a file
// later, and that would not clear the marks. The caller must hold mu.
func (c *Chat) setMarks(e *entry, reach history.Reach) {
	canClearMarks := c.hasHistory() || e.File == File{}
	e.Unreceived = reach.Members == 0 && canClearMarks
	e.Unreplicated = reach.Chats == 0 && canClearMarks
}

// addReach changes the reach of a room message, stores its marks, and reports whether Unreceived has changed. A
// program gets an event, whereas a user interface reads the room again. The caller must hold mu.
func (c *Chat) addReach(e *entry, change history.Reach) bool {
	wasUnreceived := e.Unreceived
	wasUnreplicated := e.Unreplicated
	e.Reach = e.Reach.Plus(change)
	c.setMarks(e, e.Reach)
	hasChanged := e.Unreceived != wasUnreceived || e.Unreplicated != wasUnreplicated
	if !hasChanged || !c.history.Holds(e) {
		return false
	}
	c.history.Update(e)
	if c.isEmbedded && (wasUnreceived || wasUnreplicated) != e.Unreplicated {
		c.emitMessage(Changed, e)
	}
	return e.Unreceived != wasUnreceived
}

// markReceived records that somebody has some entries of one room. The caller must hold mu.
func (c *Chat) markReceived(entries []*entry, by history.Reach) {
	hasChanged := false
	for _, e := range entries {
		if e.Outgoing && c.addReach(e, by) {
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
	c.markReceived(slices.DeleteFunc(slices.Clone(recent), isWithheld), oneChat) // the digest omits those
}

// noteSent records that a room message has just been sent. members are those of its room before that, because
// a later one may have missed it. The caller must hold mu.
func (c *Chat) noteSent(e *entry, members []zyre.Peer) {
	reach := c.localReach(e)
	message := &sentMessage{room: e.Room, id: e.ID}
	for _, p := range members {
		if _, isConnected := c.node.Peer(p.ID); isConnected { // otherwise its exit may have been handled already
			added := c.reachOf(e, p)
			c.sent.add(p.ID, sentCopy{sentMessage: message, reach: added}, c.hasPlainCopy(e))
			reach = reach.Plus(added)
		}
	}
	if c.addReach(e, reach) {
		c.emit(Event{Kind: Merged, Room: e.Room})
	}
}

// markLost removes a peer whose session has ended from the reach of the messages that it has not acknowledged.
// count is like zyre.Event.Lost. The caller must hold mu.
func (c *Chat) markLost(p *peer, count int) {
	if isClosing := c.ctx.Err() != nil; isClosing && count > 0 && !p.hasHistory {
		c.NeedEveryPeer()
	}
	changed := map[string]bool{}
	for _, m := range c.sent.takeLost(p.ID, count) {
		lost := history.Reach{Members: -m.reach.Members, Chats: -m.reach.Chats}
		if e := c.room(m.room).Get(m.id); e != nil && c.addReach(e, lost) {
			changed[m.room] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		c.emit(Event{Kind: Merged, Room: name})
	}
}

// NodeClosed handles the last events, and the losses in err, which closing the node has returned. It returns err,
// unless all those peers can fetch what they have missed.
func (c *Chat) NodeClosed(err error) error {
	c.receiving.Wait()
	var unconfirmed interface{ Lost(zyre.ID) int }
	if !errors.As(err, &unconfirmed) {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(c.peers), zyre.ID.Compare) {
		c.markLost(c.peers[id], unconfirmed.Lost(id))
	}
	c.doubtCopies(func(id zyre.ID) bool { return unconfirmed.Lost(id) > 0 })
	if c.needsEveryPeer.Load() {
		return err
	}
	return nil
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
// history. After timeout, it also sends them to any other members, who will not pass them on. It returns when none
// are left in the joined rooms, when ctx ends, or after timeout, which evidence of another peer extends.
func (c *Chat) AwaitMembers(ctx context.Context, timeout time.Duration, evidence func() peerwait.Evidence) {
	limits := peerwait.Limits{Base: timeout, IfConnecting: peerwait.Overtime(timeout)}
	if deadline, ok := ctx.Deadline(); ok { // The other half is for the acknowledgment.
		limits.IfConnecting = min(limits.IfConnecting, time.Until(deadline)/2-timeout)
	}
	for began := time.Now(); ctx.Err() == nil; {
		elapsed := time.Since(began)
		answer := peerwait.Decide(elapsed, limits, evidence())
		due, waiting := c.dueAgain(elapsed >= timeout)
		for _, e := range due {
			if c.sendAgain(ctx, e) != nil {
				return // the member is not reading
			}
		}
		if waiting > 0 && answer == peerwait.Unknown {
			c.node.Logger().Warn("a member of a room may have been missed: the node is still connecting to peers")
		}
		interval := memberInterval
		if elapsed < timeout {
			interval = min(interval, timeout-elapsed)
		}
		if waiting == 0 || answer != peerwait.Wait || !c.pause(interval) {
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
		case hasHistory || (acceptsAnyMember && c.expectedReach(e).Members > 0):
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
	members := c.node.PeersByGroup(e.Room)
	if err := c.shoutPlainCopy(ctx, e, nil); err != nil {
		return err
	}
	if err := c.pushRecord(ctx, &e.Record, nil); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noteSent(e, members)
	return nil
}
