package talk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxContacts limits the contacts. See forgetContact.
	maxContacts = 1000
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
	Guests []guestInfo      `json:"guests,omitempty"`
	Rooms  map[string]int64 `json:"rooms,omitempty"` // the current time of each room
}

type guestInfo struct {
	ID   string    `json:"id"`
	Name string    `json:"name"`
	Here bool      `json:"here,omitempty"`
	Seen time.Time `json:"seen,omitzero"` // only in the profile of the guest's host
}

// A peer is a connected node.
type peer struct {
	id        zyre.ID
	key       curve.Key
	name      string   // the node's name
	nick      string   // the name in its presence, if that is acceptable
	member    string   // the authenticated name of its key
	command   string   // see commandHeader
	flags     []string // those of flagDelete, flagParties, flagGaps and flagClones that it announces
	rooms     map[string]bool
	guests    []guestInfo
	enteredAt int64 // Unix milliseconds, by the local clock
	// silentSince is like enteredAt for its last message before it last stopped responding, or zero.
	silentSince int64
	isLeaf      bool

	inCluster, isChat, isPersistent, hasHistory bool

	hasPresence bool                        // it has been sent this chat's current presence
	fetched     map[string]map[int64]digest // by room and day: its digest at the last complete fetch

	otherRun      *runClaim // the reply to its last claim
	needsOtherRun bool      // that reply has not been sent yet
}

func (p *peer) who() Who {
	return Who{Address: Address{Node: p.id}, Name: cmp.Or(p.nick, p.name), Member: p.member}
}

// A contact is a chat with a persistent ID that has been online before, so that whispers can wait for it.
type contact struct {
	Who
	Key    curve.Key   `json:"key,omitzero"`
	Guests []guestInfo `json:"guests,omitempty"`
	Seen   time.Time   `json:"seen"`
	Flags  []string    `json:"flags,omitempty"` // see peer.flags
}

// lacks reports whether a node is known not to announce one of peer.flags. The caller must hold mu.
func (c *Chat) lacks(id zyre.ID, flag string) bool {
	if p, isOnline := c.node.Peer(id); isOnline {
		return !hasFlag(p.Headers, flag)
	}
	return c.contacts[id] != nil && !slices.Contains(c.contacts[id].Flags, flag)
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
	case c.peers[a.Node] != nil || c.contacts[a.Node] == nil:
		return errors.New("only people who are listed as offline can be removed")
	default:
		delete(c.contacts, a.Node)
		c.profileChanged()
		c.emit(Event{Kind: PeopleChanged})
	}
	return nil
}

// entered records a peer. The caller must hold mu.
func (c *Chat) entered(ev *zyre.Event) *peer {
	p := &peer{
		id: ev.Peer, name: model.ValidName(ev.Name), command: model.ValidName(ev.Headers[commandHeader]), enteredAt: c.now().UnixMilli(),
		rooms: map[string]bool{}, fetched: map[string]map[int64]digest{},
		inCluster: ev.Headers[clusterHeader] == c.cluster, isChat: c.isChat(ev.Headers),
	}
	p.isLeaf = ev.Headers[naming.LeafHeader] != ""
	p.isPersistent = p.isChat && hasFlag(ev.Headers, flagPersistent)
	p.hasHistory = p.isChat && hasFlag(ev.Headers, flagHistory)
	p.flags = slices.DeleteFunc([]string{flagDelete, flagParties, flagGaps, flagClones}, func(flag string) bool { return !hasFlag(ev.Headers, flag) })
	// Another key may have taken over the ID while the event was queued.
	if identity, ok := c.node.Identity(p.id); ok && identity.Key.String() == ev.Headers[zre.KeyHeader] {
		p.key = identity.Key
		p.member = identity.Name
	}
	c.hasAuthenticatedNames = c.hasAuthenticatedNames || p.member != ""
	c.peers[p.id] = p
	c.resumeWhispered(p.id)
	c.lookalikes.stalePeers[p.id] = true
	c.remember(p)
	c.presenceDue.raise()
	return p
}

// exited forgets a peer. The caller must hold mu.
func (c *Chat) exited(p *peer, reason string) {
	c.remember(p)
	delete(c.peers, p.id)
	c.lookalikes.removePeer(p.id)
	// After a timeout the process may still be running, and can reconnect with the same ID.
	hasTerminated := reason == zyre.ReasonGoodbye || reason == zyre.ReasonRefused
	if hasTerminated && !p.isPersistent {
		c.outbox.CancelFor(p.id)
	}
}

// remember updates the contact for a peer with a persistent ID. The caller must hold mu.
func (c *Chat) remember(p *peer) {
	if !p.isPersistent {
		return
	}
	c.contacts[p.id] = &contact{Who: p.who(), Key: p.key, Guests: p.guests, Seen: c.now(), Flags: p.flags}
	if len(c.contacts) > maxContacts {
		c.forgetContact()
	}
	c.profileChanged()
}

// forgetContact forgets the least recently seen contact of the key that has the most, so that a member who
// keeps changing IDs displaces only their own. The caller must hold mu.
func (c *Chat) forgetContact() {
	all := slices.Collect(maps.Values(c.contacts))
	perKey := map[curve.Key]int{}
	for _, a := range all {
		perKey[a.Key]++
	}
	first := slices.MinFunc(all, func(a, b *contact) int {
		return cmp.Or(cmp.Compare(perKey[b.Key], perKey[a.Key]), a.Seen.Compare(b.Seen))
	})
	delete(c.contacts, first.Node)
}

// receivePresence applies a peer's presence. It ignores invalid names and guests, and never lets a peer
// rename a member or take a member's name. The caller must hold mu.
func (c *Chat) receivePresence(p *peer, in *presence) {
	before := p.who().Name
	p.nick = ""
	if name, err := model.CleanName(in.Name); err == nil && p.member == "" && !c.isReserved(name) {
		p.nick = name
	}
	if now := p.who().Name; model.Fold(now) != model.Fold(before) {
		c.notice("%s is now called %s.", QuoteName(before), QuoteName(now))
	}
	p.guests = nil
	for _, guest := range in.Guests[:min(len(in.Guests), MaxGuests)] {
		isRepeated := slices.ContainsFunc(p.guests, func(other guestInfo) bool { return other.ID == guest.ID })
		if name, err := model.CleanName(guest.Name); err == nil && model.IsHex(guest.ID, model.GuestDigits) && !isRepeated {
			p.guests = append(p.guests, guestInfo{ID: guest.ID, Name: name, Here: guest.Here})
		}
	}
	if theirs := time.UnixMilli(in.Time); theirs.Sub(c.now()).Abs() > clockWarningSkew {
		const layout = "2006-01-02 15:04"
		c.noticeOnce("clock "+p.id.String(), "The clock of %s shows %s, but yours shows %s. Times are shown according to your clock.",
			QuoteName(p.who().Name), theirs.Format(layout), c.now().Format(layout))
	}
	for _, name := range c.joined {
		c.room(name).LearnTime(in.Rooms[name], c.now())
	}
	c.lookalikes.stalePeers[p.id] = true
	c.remember(p)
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
		own.Guests = append(own.Guests, guestInfo{ID: s.guest, Name: s.name, Here: len(s.watchers) > 0})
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
