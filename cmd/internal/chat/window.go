package chat

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

var errEnded = errors.New("the chat has ended")

// startWindow serves the user's own window. A chat with a state directory does so even without --open, so
// that a later zyre chat --open can attach to it.
func (c *Session) startWindow(ctx context.Context) (err error) {
	if !c.opt.Open && c.talk.Dir() == "" && c.opt.Handover == nil {
		return nil
	}
	c.controls = &controls{session: c, ctx: ctx, secretNames: c.opt.currentSecrets().Names()}
	c.window, err = web.StartWindow(ctx, c.talk, c.controls, c.opt.Handover, func(text string) { c.display.Note(console.Escape(text)) })
	if err != nil && !c.opt.Open {
		c.note("zyre chat --open will not find this chat: %s", console.Escape(err.Error()))
		return nil
	}
	return err
}

// openWindow resumes a guest page that was started from the window, and shows the window to the user.
func (c *Session) openWindow() {
	if _, wasOn := c.window.GuestPort(); wasOn && c.server == nil {
		if err := c.controls.startGuestPage(); err != nil {
			c.notify("The page for guests is not running: " + err.Error() + ".")
		}
	}
	if c.opt.Background || c.opt.Handover != nil {
		return
	}
	links := c.window.Links()
	if c.out.JSON {
		printWindow(c.out, links.Private)
		_ = c.out.Flush() // a closed pipe ends the process by signal
		return
	}
	c.note("Opening your window in the browser. To open it again, run zyre chat --open.")
	c.browse(links)
}

// browse opens the window in the user's browser.
func (c *Session) browse(links web.Links) {
	c.running.Go(func() {
		select {
		case err := <-startBrowser(links.Browser):
			if err != nil {
				c.display.Note(browserFailure(links, c.opt, err))
			}
		case <-c.ended:
		}
	})
}

// notify shows a notice both in the terminal and in the window. Any goroutine may call it.
func (c *Session) notify(text string) {
	c.display.Note(console.Escape(text))
	if c.window != nil {
		c.window.Notify(text)
	}
}

// onNotice shows a notice from the conversation.
func (c *Session) onNotice(ev *talk.Event) {
	if !ev.IsRoutine || c.window == nil {
		c.notify(ev.Text)
		return
	}
	c.display.Note(console.Escape(ev.Text))
	c.window.NotifyRoutine(ev.Text)
}

// controls implements web.Controls. It runs each change on the session's event loop.
type controls struct {
	session     *Session
	ctx         context.Context
	secretNames []string
	page        atomic.Pointer[web.Server] // a copy of session.server for other goroutines
}

// call runs f on the event loop, and returns its error.
func (w *controls) call(f func() error) error {
	result := make(chan error, 1)
	select {
	case w.session.calls <- func() { result <- f() }:
		return <-result
	case <-w.session.ended:
		return errEnded
	}
}

// Join leaves the terminal's current room alone, so that the next line there goes where the user expects.
func (w *controls) Join(room string) (string, error) {
	c := w.session
	err := w.call(func() error {
		room = c.knownRoom(strings.TrimSpace(room))
		room = spellingIn(append(c.talk.Rooms(), w.OtherRooms()...), room) // the window ignores case even with piped input
		if c.hasRoom(room) {
			return nil
		}
		if err := c.talk.AddRoom(room); err != nil {
			return err
		}
		if c.room == "" && !c.isPiped {
			c.setRoom(room)
		}
		c.note("You joined %s in your window.", console.Escape(room))
		c.warnOfGuests(room) // the window has warned before the user joined
		return nil
	})
	return room, err
}

func (w *controls) Leave(room string) error {
	c := w.session
	return w.call(func() error {
		if !c.hasRoom(room) {
			return fmt.Errorf("you are not in %s", room)
		}
		if err := c.talk.Leave(room); err != nil {
			return err
		}
		for _, v := range c.announced {
			v.forget(room)
		}
		c.note("You left %s in your window.", console.Escape(room))
		if c.room == room {
			c.setRoom("") // a line that is being typed must not go to another room
		}
		return nil
	})
}

// maxOtherRooms limits the rooms that the window suggests.
const maxOtherRooms = 100

func (w *controls) OtherRooms() []string {
	own := w.session.talk.Rooms()
	rooms := slices.DeleteFunc(console.TalkGroups(w.session.node.PeerGroups()), func(room string) bool { return slices.Contains(own, room) })
	slices.Sort(rooms)
	return rooms[:min(len(rooms), maxOtherRooms)]
}

func (w *controls) SecretNames() []string { return w.secretNames }

func (w *controls) GuestPage() *web.Server { return w.page.Load() }

func (w *controls) SetGuestPage(on bool) error {
	return w.call(func() error {
		isOn := w.session.server != nil
		switch {
		case on == isOn:
			return nil
		case on:
			return w.startGuestPage()
		}
		return w.stopGuestPage()
	})
}

func (w *controls) RenewLink() error {
	c := w.session
	return w.call(func() error {
		if c.server == nil {
			return web.ErrNoGuestPage
		}
		defer c.showLink()
		return c.server.RenewLink()
	})
}

// startGuestPage serves the page for guests at the address of --web, or else on the port of its last run.
func (w *controls) startGuestPage() error {
	c := w.session
	port, _ := c.window.GuestPort()
	hasAddress := c.opt.Web.Address != ""
	address := c.opt.Web.Address
	if !hasAddress {
		address = net.JoinHostPort(c.opt.GuestHost, strconv.Itoa(port))
	}
	err := c.servePage(w.ctx, address)
	if err != nil && !hasAddress && port != 0 {
		if err = c.servePage(w.ctx, net.JoinHostPort(c.opt.GuestHost, "0")); err == nil {
			c.notify(fmt.Sprintf("Port %d is not available, so your guests and devices need a new link.", port))
		}
	}
	if err != nil {
		return err
	}
	if !hasAddress {
		c.window.SetGuestPort(c.server.Port(), true)
	}
	c.showLink()
	return nil
}

func (w *controls) stopGuestPage() error {
	w.session.note("You stopped the page for guests in your window.")
	return w.session.closePage(w.ctx)
}

func (w *controls) Quit() { w.session.post(func() { w.session.stop() }) }
