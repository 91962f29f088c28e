package talk

import (
	"context"
	"errors"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// clockWarningSkew is the difference between two clocks above which the user is warned.
	clockWarningSkew = 10 * time.Minute
	// minPresenceInterval is the minimum interval between presence updates.
	minPresenceInterval = 100 * time.Millisecond
)

// A presence lists the people at a chat. It is sent when a peer connects, when the peer joins a shared
// room, and after every change.
type presence struct {
	Name   string           `json:"name"`
	Time   int64            `json:"time"` // Unix milliseconds
	Guests []people.Guest   `json:"guests,omitempty"`
	Rooms  map[string]int64 `json:"rooms,omitempty"` // the current time of each room
}

// A peer is the state of the chat's protocols for a connected node.
type peer struct {
	*people.Peer
	rooms     map[string]bool
	enteredAt int64 // Unix milliseconds, by the local clock

	isLeaf, inCluster, isChat, hasHistory bool

	hasPresence bool                        // it has been sent this chat's current presence
	fetched     map[string]map[int64]digest // by room and day: its digest at the last complete fetch

	otherRun      *runClaim // the reply to its last claim
	needsOtherRun bool      // that reply has not been sent yet
}

// Forget removes an offline person from People: another chat's host together with their guests, or a guest of
// this chat. Their messages remain, and a host is listed again when they reconnect.
func (c *Chat) Forget(a Address) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	guest := c.guests[a.Guest]
	switch {
	case a.Node == c.node.ID() && guest != nil && len(guest.watchers) == 0:
		c.dismiss(guest)
	case a.Node != c.node.ID() && a.Guest != "":
		return errors.New("the guest of another chat can be removed only by or together with their host")
	case !c.people.Forget(a.Node):
		return errors.New("only people who are listed as offline can be removed")
	default:
		c.profileChanged()
		c.emit(Event{Kind: PeopleChanged})
	}
	return nil
}

// entered records a peer. The caller must hold mu.
func (c *Chat) entered(ev *zyre.Event) *peer {
	p := &peer{
		Peer:  &people.Peer{ID: ev.Peer, NodeName: model.ValidName(ev.Name), Command: model.ValidName(ev.Headers[commandHeader])},
		rooms: map[string]bool{}, fetched: map[string]map[int64]digest{}, enteredAt: c.now().UnixMilli(),
		inCluster: ev.Headers[clusterHeader] == c.cluster, isChat: c.isChat(ev.Headers),
	}
	p.isLeaf = ev.Headers[naming.LeafHeader] != ""
	p.IsPersistent = p.isChat && hasFlag(ev.Headers, flagPersistent)
	p.hasHistory = p.isChat && hasFlag(ev.Headers, flagHistory)
	if c.isEncrypted {
		p.Key, _ = curve.ParseKey(ev.Headers[zre.KeyHeader]) // the node has compared it with the authenticated key
	}
	// Another key may have taken over the ID while the event was queued.
	p.Member = c.memberName(p.ID, p.Key)
	c.people.Enter(p.Peer)
	c.peers[p.ID] = p
	c.resumeWhispered(p.ID)
	c.contactChanged(p)
	c.presenceDue.raise()
	return p
}

// memberName returns the authenticated name of a node, or "" if that name belongs to another key.
func (c *Chat) memberName(id zyre.ID, key curve.Key) string {
	if identity, ok := c.node.Identity(id); ok && identity.Key == key {
		return identity.Name
	}
	return ""
}

// exited forgets a peer. The caller must hold mu.
func (c *Chat) exited(p *peer, reason string) {
	c.people.Exit(p.Peer)
	c.contactChanged(p)
	delete(c.peers, p.ID)
	// After a timeout the process may still be running, and can reconnect with the same ID.
	hasTerminated := reason == zyre.ReasonGoodbye || reason == zyre.ReasonRefused
	if hasTerminated && !p.IsPersistent {
		c.outbox.CancelFor(p.ID)
	}
}

// contactChanged saves the contact of a peer, if it has one. The caller must hold mu.
func (c *Chat) contactChanged(p *peer) {
	if p.IsPersistent {
		c.profileChanged()
	}
}

// receivePresence applies a peer's presence. The caller must hold mu.
func (c *Chat) receivePresence(p *peer, in *presence) {
	before := p.Who().Name
	c.people.SetPresence(p.Peer, in.Name, in.Guests)
	if now := p.Who().Name; model.Fold(now) != model.Fold(before) {
		c.emitToHost(Event{Kind: Notice, Text: QuoteName(before) + " is now called " + QuoteName(now) + ".", IsRoutine: true})
	}
	if theirs := time.UnixMilli(in.Time); theirs.Sub(c.now()).Abs() > clockWarningSkew {
		const layout = "2006-01-02 15:04"
		c.noticeOnce("clock "+p.ID.String(), "The clock of %s shows %s, but yours shows %s. Times are shown according to your clock.",
			QuoteName(p.Who().Name), theirs.Format(layout), c.now().Format(layout))
	}
	for _, name := range c.joined {
		c.room(name).LearnTime(in.Rooms[name], c.now())
	}
	c.contactChanged(p)
	c.emit(Event{Kind: PeopleChanged})
}

// presenceChanged tells seats and peers that a name or a guest has changed. The caller must hold mu.
func (c *Chat) presenceChanged() {
	for _, p := range c.peers {
		p.hasPresence = false
	}
	c.presenceDue.raise()
	c.profileChanged()
	c.emit(Event{Kind: PeopleChanged})
}

// presenceLoop sends presences and receipts, until the chat closes.
func (c *Chat) presenceLoop() {
	for c.presenceDue.wait(c.ctx) {
		for id, packets := range c.takeDuePackets() {
			ctx, cancel := context.WithTimeout(c.ctx, sendTimeout)
			for _, p := range packets {
				_ = c.send(ctx, id, p.frames()) // a stalled peer is disconnected, and gets the presence again when it reconnects
			}
			cancel()
		}
		c.pause(minPresenceInterval)
	}
}

// takeDuePackets returns the presences and receipts to send, by peer, and marks them as sent.
func (c *Chat) takeDuePackets() map[zyre.ID][]packet {
	c.mu.Lock()
	defer c.mu.Unlock()
	own := &presence{Name: c.host.name, Time: c.now().UnixMilli(), Rooms: map[string]int64{}}
	for _, name := range c.joined {
		if r := c.room(name); r.HasTime() {
			own.Rooms[name] = r.NextOrder(c.now())
		}
	}
	for _, s := range c.guests {
		own.Guests = append(own.Guests, people.Guest{ID: s.guest, Name: s.name, Here: len(s.watchers) > 0})
	}
	due := map[zyre.ID][]packet{}
	for id, p := range c.peers {
		if p.isChat && !p.hasPresence {
			due[id] = append(due[id], packet{Presence: own})
		}
		if claims := c.takeDueClaims(p); len(claims) > 0 {
			due[id] = append(due[id], claims...)
		}
		p.hasPresence = true
	}
	for _, e := range c.room(Whispers).Entries() {
		if sender := e.From.Node; e.OwesReceipt && c.peers[sender] != nil {
			due[sender] = append(due[sender], packet{Receipt: &receipt{e.ID, e.State}})
			e.OwesReceipt = false
			c.history.Update(e)
		}
	}
	return due
}
