package talk

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// A room message carries only the offer of a file. A chat without a state directory erases the file when it closes,
// so it needs to know whether another chat has a copy by then.

// A copyState is what a chat knows about other copies of one offer.
type copyState struct {
	isConfirmed bool      // a peer has acknowledged a verified copy
	sentTo      []zyre.ID // the peers that were sent all of it; an inbox and a person who asks do not acknowledge that
	pieces      int64     // the number of the furthest piece that was read for a peer, from 1
}

// maxSentTo limits copyState.sentTo.
const maxSentTo = 8

func (s copyState) isOnlyCopy() bool { return !s.isConfirmed && len(s.sentTo) == 0 }

// covers reports whether a peer reads within the file of the offer, or at its end.
func (o *offer) covers(sum string, offset int64, caller *peer) bool {
	return o.Record.File.SHA256 == sum && offset <= o.Record.File.Size && caller.rooms[o.Record.Room]
}

// noteProgress counts a read in servedPieces if it is the furthest so far in an only copy. It compares whole pieces,
// so that a peer cannot prolong AwaitCopies byte by byte.
func (c *Chat) noteProgress(sum string, offset int64, caller *peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	piece := offset/filePiece + 1
	for i := range c.offers {
		if o := &c.offers[i]; o.copies.isOnlyCopy() && piece > o.copies.pieces && o.covers(sum, offset, caller) {
			o.copies.pieces = piece
			c.servedPieces.Add(1)
		}
	}
}

// noteCopy records that a request has reached the end of its file. The caller must hold mu.
func (c *Chat) noteCopy(request fileRequest, caller *peer) {
	for i := range c.offers {
		switch o := &c.offers[i]; {
		case !o.covers(request.SHA256, request.Offset, caller):
		case request.Offset == o.Record.File.Size:
			o.copies.isConfirmed = true
		case len(o.copies.sentTo) < maxSentTo:
			o.copies.sentTo = append(o.copies.sentTo, caller.ID)
		}
	}
}

// doubtCopies forgets the unconfirmed copies of the peers whose sessions have lost messages, which may include the
// end of a file. The caller must hold mu.
func (c *Chat) doubtCopies(hasLost func(zyre.ID) bool) {
	for i := range c.offers {
		copies := &c.offers[i].copies
		copies.sentTo = slices.DeleteFunc(copies.sentTo, hasLost)
	}
}

// OnlyCopies returns the number of files that were sent to rooms in this run, and that no other chat has.
func (c *Chat) OnlyCopies() int {
	count, _ := c.onlyCopies()
	return count
}

// onlyCopies also reports whether an online chat could fetch one of those files.
func (c *Chat) onlyCopies() (count int, hasReceiver bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	rooms := map[string]bool{}
	for i := range c.offers {
		if o := &c.offers[i]; o.copies.isOnlyCopy() {
			count++
			rooms[o.Record.Room] = true
		}
	}
	for room := range rooms {
		hasReceiver = hasReceiver || c.hasChatIn(room)
	}
	return count, hasReceiver
}

func (c *Chat) hasChatIn(room string) bool {
	return slices.ContainsFunc(c.node.PeersByGroup(room), func(p zyre.Peer) bool { return c.isChat(p.Headers) })
}

// AwaitCopies waits for the online chats to fetch the files that OnlyCopies counts: up to timeout for each download
// to begin, and then for as long as it makes progress, or until ctx ends.
func (c *Chat) AwaitCopies(ctx context.Context, timeout time.Duration) {
	pieces := c.servedPieces.Load()
	progressed := time.Now()
	for ctx.Err() == nil {
		if now := c.servedPieces.Load(); now != pieces {
			pieces = now
			progressed = time.Now()
		}
		limit := timeout
		if c.IsSendingFile() {
			limit = idleTimeout
		}
		_, hasReceiver := c.onlyCopies()
		if !hasReceiver || time.Since(progressed) >= limit || !c.pause(drainInterval) {
			return
		}
	}
}
