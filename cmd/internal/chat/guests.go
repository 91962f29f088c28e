package chat

import (
	"context"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// startPage serves the page for guests, if the user wants one.
func (c *Session) startPage(ctx context.Context) error {
	if c.opt.Web.Address == "" {
		return nil
	}
	return c.servePage(ctx, c.opt.Web.Address)
}

// servePage serves the page for guests at an address.
func (c *Session) servePage(ctx context.Context, address string) (err error) {
	opt := c.opt.Web
	opt.Address = address
	opt.Notice = c.notify
	c.server, err = web.Start(ctx, c.talk, opt)
	if c.controls != nil {
		c.controls.page.Store(c.server)
	}
	return err
}

// closePage stops the page for guests, which later runs then do not resume.
func (c *Session) closePage(ctx context.Context) error {
	page := c.server
	c.server = nil
	if c.window != nil {
		c.controls.page.Store(nil)
		port, _ := c.window.GuestPort()
		c.window.SetGuestPort(port, false)
		c.window.Refresh()
	}
	ctx, cancel := context.WithTimeout(ctx, lifecycle.CloseTimeout)
	defer cancel()
	return page.Close(ctx)
}

// showLink shows what guests need, and what their host should know.
func (c *Session) showLink() {
	urls := c.server.URLs()
	c.linkWatch.shown = urls[0]
	c.seat.Refresh() // the host's window shows the link too
	for _, warning := range c.server.Warnings() {
		c.note("%s", console.Escape(warning))
	}
	c.display.Link(urls, web.QR(urls[0], c.style.On))
}

func (c *Session) link(argument string) {
	switch {
	case c.server == nil:
		c.note("This chat has no page for guests. Start it with --web :8080.")
	case argument == "":
		c.showLink()
	case !strings.EqualFold(argument, "new"):
		c.note("Enter /link to see the link, or /link new to replace it.")
	default:
		if err := c.server.RenewLink(); err != nil {
			c.note("The new link could not be saved: %s", console.Escape(err.Error()))
		} else {
			c.note("The old link no longer works. Current guests keep their access; use /kick to remove a guest.")
		}
		c.showLink()
	}
}

// kick dismisses a guest of this chat. It ignores people with the same name at other chats.
func (c *Session) kick(name string) {
	name = unquoted(name)
	if name == "" {
		c.note("Which guest? /kick GUEST")
		return
	}
	guests := slices.DeleteFunc(c.seat.People(), func(p talk.Person) bool {
		isCalled := strings.EqualFold(p.Name, name) || lookup.SameName(p.Name, name)
		hasID := len(name) >= lookup.MinPrefix && strings.HasPrefix(p.Guest, strings.ToLower(name))
		isMatch := isCalled || hasID
		return p.Node != c.node.ID() || !isMatch
	})
	if len(guests) != 1 || !c.talk.Dismiss(guests[0].Guest) {
		c.note("“%s” is not the name or ID of one of your guests. /peers lists them.", console.Escape(name))
		return
	}
	c.note("%s was removed from the chat. They can rejoin with the link until you replace it with /link new.", console.Escape(guests[0].Name))
}
