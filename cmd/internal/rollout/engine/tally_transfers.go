package engine

import (
	"cmp"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// clientRetention is how long the record of a client is kept while it is not a connected peer. A
// client can subscribe to files before its node has entered the mesh.
const clientRetention = 10 * time.Second

// client is what the publisher's file servers have seen of a peer.
type client struct {
	lastSeen  time.Time
	peer      *Peer // as it was when it subscribed; nil if it had not entered yet
	uncounted *File // the first file that it was sent before it was tracked
}

// fileName identifies a file in any version.
type fileName struct{ group, name string }

func nameOf(f File) fileName { return fileName{f.Group, f.Name} }

// client returns the record of a client, or nil.
func (e *Tally) client(id Identity) *client { return e.clients[id.ID][id.Key] }

// touch returns the record of a client, which it creates if necessary, and marks it as active.
func (e *Tally) touch(now time.Time, id Identity) *client {
	if e.clients[id.ID] == nil {
		e.clients[id.ID] = map[curve.Key]*client{}
	}
	c := e.client(id)
	if c == nil {
		c = &client{}
		e.clients[id.ID][id.Key] = c
	}
	c.lastSeen = now
	return c
}

func (e *Tally) pruneClients(now time.Time) {
	for id, byKey := range e.clients { // in any order
		for key, c := range byKey { // in any order
			if e.connected[Identity{ID: id, Key: key}] == nil && now.Sub(c.lastSeen) > clientRetention {
				delete(byKey, key)
			}
		}
		if len(byKey) == 0 {
			delete(e.clients, id)
		}
	}
}

// HasDeclined reports whether a connected peer has answered that it wants none of its files.
func (e *Tally) HasDeclined(id Identity) bool {
	r := e.online[id]
	return r != nil && len(r.files) > 0 && !r.acceptsFiles()
}

// LacksDevice reports whether the roll-out still needs an expected device that has never connected.
func (e *Tally) LacksDevice() bool {
	for _, d := range e.devices.all {
		hasHadTurn := e.isBatched() && !e.progress.Turns[d.id].isUntouched()
		if !hasHadTurn && e.bestReceiver(d) == nil {
			return !e.progress.Stopped
		}
	}
	return false
}

// Subscribed records that a client has subscribed to files. p is the connected peer with the client's ID, or nil.
func (e *Tally) Subscribed(now time.Time, id Identity, p *Peer) {
	c := e.touch(now, id)
	if p != nil && p.Key == id.Key {
		c.peer = p
	}
}

// Unsubscribed records that a client has disconnected. key is zero if it is no longer known.
func (e *Tally) Unsubscribed(peer zre.ID, key curve.Key) {
	if r := e.online[Identity{ID: peer, Key: key}]; r != nil {
		e.index.setCopy(r, false) // it may restart before the next Look
	}
}

// TransferFailed records that a client could not store a file.
func (e *Tally) TransferFailed(id Identity, file File) {
	for _, r := range e.index.withID(id.ID) {
		if r.peer.Identity == id && r.isCounted && r.results[file].State != Waiting {
			e.checkInstall(r, file, Result{State: Refused})
		}
	}
}

// Sent records that a client has downloaded a file.
func (e *Tally) Sent(now time.Time, id Identity, file File) {
	c := e.touch(now, id)
	if c.peer != nil {
		e.discover(now, c.peer) // its command may shut it down before the next Look
	}
	c.uncounted = cmp.Or(c.uncounted, &file)
	for _, r := range e.index.withID(id.ID) {
		if r.peer.Identity != id {
			continue
		}
		c.uncounted = nil
		e.countInstall(now, r, file)
		r.isInvolved = true
		r.hasWorked = true
		r.retryNow(now) // The transfer began just before its turn ended, so its command may be about to run.
		if r.poll != nil {
			e.effects.Wake = append(e.effects.Wake, r.poll)
		}
	}
}

// updateLegacy obtains the results of a receiver that answers no queries.
func (e *Tally) updateLegacy(now time.Time, r *receiver) {
	idle := min(now.Sub(e.lastProgress), now.Sub(r.discovered))
	if e.view.Behind > 0 || idle < e.cfg.QuietTime+e.view.ConnectTime {
		return // an offer would compete with the transfer, whose failure may also be in flight
	}
	// An offer cannot refer to a file of a group.
	if r.peer.TakesOffers && r.files[0].Group == "" {
		e.startPoll(r)
		return
	}
	for _, file := range r.files {
		e.set(now, r, file, e.cfg.Transfer(r.peer.Identity, file))
	}
}
