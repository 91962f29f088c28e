package chat

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// linkInterval is how often the chat checks whether the link for guests has changed.
const linkInterval = 2 * time.Second

// A linkWatch decides when to show the link again.
type linkWatch struct {
	shown, previous string // the link that the user saw last, and the one at the previous check
}

// isNew reports whether a link differs from the one that was shown. It must be the same in two consecutive
// checks, so that the moment between losing one address and getting the next is not reported.
func (w *linkWatch) isNew(link string) bool {
	isStable := link == w.previous
	w.previous = link
	return isStable && link != w.shown
}

// watchLink shows the link whenever this host's address changes, and stops the page when its link has ended.
func (c *Session) watchLink() {
	c.after(linkInterval, func() {
		c.checkLink()
		c.watchLink()
	})
}

func (c *Session) checkLink() {
	if c.server != nil && c.restart == nil && c.talk.HasEndedLinks() {
		c.server.AnnounceSwitch()
		c.notify("Another chat of yours has switched to a different passphrase, so the page for guests has stopped. " +
			"Your guests and devices need a new link.")
		_ = c.closePage(context.Background()) // it only waits for requests, whose connections are closed
	}
	if c.server == nil || !c.linkWatch.isNew(c.server.URLs()[0]) {
		return
	}
	c.notify("This machine's address has changed, so guests need the new link. With --web-host NAME, the link stays the same.")
	c.showLink()
}

// warnOfGuests tells the user that guests can read a room that the user has just joined.
func (c *Session) warnOfGuests(room string) {
	isOwnGuest := func(p talk.Person) bool { return p.Guest != "" && p.Node == c.node.ID() }
	switch {
	case c.server != nil:
		c.note("Your guests, and anyone who has the link, can now read %s and its history. To revoke their access, /leave the room.", console.Escape(room))
	case slices.ContainsFunc(c.seat.People(), isOwnGuest):
		c.note("Your guests can read %s and its history when you next use --web. Use /kick to remove a guest.", console.Escape(room))
	}
}
