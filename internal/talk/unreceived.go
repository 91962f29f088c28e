package talk

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/history"
	"github.com/zyremesh/go-zyre/zyre"
)

// Chats do not acknowledge room messages. A message counts as received once it was sent to somebody who was
// connected, unless that connection then timed out without acknowledging it.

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

// noteSilence records when a peer that has stopped responding last sent anything. The caller must hold mu.
func (c *Chat) noteSilence(p *peer) {
	if now, ok := c.node.Peer(p.ID); ok {
		p.silentSince = c.now().Add(-time.Since(now.LastSeen)).UnixMilli()
	}
}

// markLost marks what the host has written since a peer fell silent, in the rooms that its exit has left empty.
// The caller must hold mu.
func (c *Chat) markLost(p *peer, exit *zyre.Event) {
	hasTimedOut := exit.Reason == zyre.ReasonExpired || exit.Reason == zyre.ReasonClosed
	if !hasTimedOut || exit.Lost == 0 || p.silentSince == 0 {
		return
	}
	for _, name := range c.joined {
		if !p.rooms[name] {
			continue
		}
		for _, e := range slices.Backward(c.room(name).Entries()) {
			if e.LocalTime <= p.silentSince || !e.Outgoing || !c.staysUnreceived(e) {
				break
			}
			e.Unreceived = true
			c.history.Update(e)
			c.emit(Event{Kind: Merged, Room: name})
		}
	}
}
